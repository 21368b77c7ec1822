using System.CommandLine;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Commands;
using ClusterRas.Evidence.SysRq;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Serial;

/// <summary>The options, confirmation and call of a command that sends a SysRq key.</summary>
internal sealed class SysRqOptions(Surroundings surroundings)
{
    private readonly Signing signing = new();
    private readonly Option<bool> yes = new("--yes") { Description = "Do not ask for confirmation" };
    private readonly Option<string> via = new Option<string>("--via")
    {
        Description = "How to reach the console. Default: conman if it has the console, else IPMI",
    }.AcceptOnlyFromAmong("conman", "ipmi");

    public void AddTo(Command command)
    {
        command.Add(via);
        command.Add(yes);
        signing.AddTo(command);
    }

    public async Task ConfirmAsync(ParseResult parsed, string node, SysRqKey key, CancellationToken stop)
    {
        if (!key.IsDestructive || parsed.GetValue(yes))
        {
            return;
        }

        var warning = $"SysRq {key.Key} on {node} will {key.Effect}";
        if (System.Console.IsInputRedirected)
        {
            throw RefusedException.Usage($"{warning}; confirm with --yes");
        }

        surroundings.Error.Write($"{warning}. Type the node's name to continue: ");
        if ((await Task.Run(System.Console.ReadLine, stop).WaitAsync(stop))?.Trim() != node)
        {
            throw RefusedException.No("not confirmed; nothing was sent");
        }
    }

    public Task<SysRqReply> SendAsync(
        ParseResult parsed,
        ReachedNode asked,
        string node,
        SysRqKey key,
        CancellationToken stop
    )
    {
        var request = new SysRqRequest
        {
            NodeName = node,
            Key = $"{key.Key}",
            Via = parsed.GetValue(via) ?? "",
            By = signing.By(parsed),
            Why = signing.Why(parsed),
        };
        var client = asked.SerialConsoles;
        var advice = "check rasctl audit and rasctl status before you try again";
        return key.IsDestructive
            ? asked.ChangeAsync(client.SendDestructiveSysRqAsync, request, advice, stop, TimeSpan.FromMinutes(5))
            : asked.ChangeAsync(client.SendSysRqAsync, request, SerialCalls.Advice, stop, TimeSpan.FromMinutes(15));
    }
}
