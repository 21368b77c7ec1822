using System.CommandLine;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Text;
using ClusterRas.Security;

namespace ClusterRas.Ctl.Setup;

/// <summary>Prints the results of init, pki and token as text or JSON.</summary>
internal sealed class SetupOutput(AskingOptions asking, Surroundings surroundings)
{
    /// <summary>Prints a message, or with --json one field.</summary>
    public void Done(ParseResult parsed, string field, string value, string message) =>
        surroundings.Out.WriteLine(asking.IsJson(parsed) ? OneMemberJson.Of(field, value).ToJson() : message);

    public void List(ParseResult parsed, IEnumerable<Issued> issued, HashSet<string> revoked)
    {
        var rows = issued.Select(one => Row(one, revoked)).ToList();
        if (!asking.IsJson(parsed))
        {
            var sheet = new Sheet("NAME", "ROLE", "KIND", "SERIAL", "EXPIRES", "STATE");
            foreach (var (name, role, kind, serial, expires, state) in rows)
            {
                sheet.Add(Printable.Of(name), role, Printable.Of(kind), Printable.Of(serial), expires, state);
            }

            Page.On(surroundings).Table(sheet);
            return;
        }

        surroundings.Out.WriteLine(new CredentialListJson(rows).ToJson());
    }

    private static CredentialJson Row(Issued issued, HashSet<string> revoked)
    {
        var (kind, credential, _) = issued;
        var left = credential.Expires - DateTimeOffset.UtcNow;
        var state =
            revoked.Contains(credential.Serial) ? "revoked"
            : left < TimeSpan.Zero ? "expired"
            : left < issued.WarnBefore() ? "expiring"
            : "valid";
        return new(
            credential.Name,
            credential.Role.Name(),
            kind,
            credential.Serial,
            $"{credential.Expires.UtcDateTime:s}Z",
            state
        );
    }
}
