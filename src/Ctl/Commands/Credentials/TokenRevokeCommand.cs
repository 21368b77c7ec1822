using System.CommandLine;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Text;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Commands.Credentials;

/// <summary><c>rasctl token revoke</c>.</summary>
internal static class TokenRevokeCommand
{
    public static Command Create(AskingOptions asking, Surroundings surroundings)
    {
        var name = new Argument<string?>("NAME")
        {
            Description = "Revoke all tokens issued to this name so far",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var serial = new Option<string?>("--serial")
        {
            HelpName = "HEX",
            Description = "Revoke only the token with this serial number",
        };
        var signing = new Signing();
        var command = new Command("revoke", "Revoke tokens in the running cluster, without the CA's key.")
        {
            name,
            serial,
        };
        signing.AddTo(command);
        command.SetAction(
            async (parsed, stop) =>
            {
                RevokeTokensRequest request = (parsed.GetValue(name), parsed.GetValue(serial)) switch
                {
                    ({ } holder, null) => new() { Holder = holder },
                    (null, { } number) => new() { Serial = number },
                    _ => throw RefusedException.Usage("give either a NAME or --serial."),
                };
                (request.By, request.Why) = (signing.By(parsed), signing.Why(parsed));
                using var asked = await asking.ConnectAsync(parsed, surroundings, stop);
                var advice = "check the revocations so far: rasctl audit";
                var reply = await asked.CommandAsync(
                    (server, call) => server.Tokens.RevokeTokensAsync(request, call),
                    advice,
                    stop
                );
                Write(asking.IsJson(parsed), surroundings, request, reply);
                return ExitCode.Done;
            }
        );
        return command;
    }

    private static void Write(
        bool isJson,
        Surroundings surroundings,
        RevokeTokensRequest request,
        RevokeTokensReply reply
    )
    {
        if (isJson)
        {
            surroundings.Out.WriteLine(
                new RevokedJson(request.Holder.OrNull(), request.Serial.OrNull(), reply.Order > 0).ToJson()
            );
            return;
        }

        var what = Printable.Of(
            request.HasHolder ? $"the tokens of {request.Holder}" : $"the token with serial {request.Serial}"
        );
        Page.On(surroundings)
            .Line(reply.Order > 0 ? $"revoked {what} (audit entry {reply.Order})" : $"already revoked: {what}");
        surroundings.Note(
            request.HasHolder
                ? "the cluster has no list of tokens, so check the name's spelling. Certificates and newer tokens of this name stay valid"
                : "the cluster has no list of serial numbers, so check this one with rasctl pki show. A certificate stays valid until rasctl pki revoke"
        );
    }
}
