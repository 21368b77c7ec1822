using System.Globalization;
using ClusterRas.Fabric;
using ClusterRas.Schedulers;

namespace ClusterRas.Ctl.Schedulers;

/// <summary>What rasd has passed to a handler or channel in its environment. The timer passes nothing.</summary>
internal sealed class HandlerEvent(Func<string, string?> environment)
{
    public string Victim => this["VICTIM"];

    public bool IsDrill => this["DRILL"] == "1";

    /// <summary>A condition has been set. Handlers and channels spell the kind differently.</summary>
    public bool IsNewCondition =>
        this["KIND"] == "Condition" || (this["KIND"], this["MOMENT"]) == ("condition", "opened");

    /// <summary>A channel's first notification, after which nothing is to be released.</summary>
    public bool IsOpening => this["MOMENT"] == "opened" && this["UPDATE"] != "escalated";

    /// <summary>A failure has ended, so its node should be back.</summary>
    public bool IsReturn =>
        Victim.Length > 0 && this["MOMENT"] != "opened" && this["KIND"] != "condition" && this["INCIDENT"] != "0";

    private string this[string name] => environment($"CLUSTERRAS_{name}") ?? "";

    /// <summary>A run for an event does slow work only for that event's nodes. The timer does it for all.</summary>
    public bool Concerns(string node) =>
        Victim.Length == 0 || node == Victim || this["NODES"].Split(' ').Contains(node);

    /// <summary>Null: the node survives this kind, or its power-off can still be vetoed.</summary>
    /// <exception cref="SchedulerException">This is not a handler's environment.</exception>
    public Failure? ToFailure()
    {
        if (this["MOMENT"].Length > 0)
        {
            throw Usage("a notification channel must run release, not mark");
        }

        var isNumber = ulong.TryParse(this["INCIDENT"], NumberStyles.None, CultureInfo.InvariantCulture, out var id);
        if (!DnsLabel.IsValid(Victim) || !isNumber || id == 0)
        {
            throw Usage(
                "mark needs a node name in CLUSTERRAS_VICTIM and a number in CLUSTERRAS_INCIDENT; run it as a handler"
            );
        }

        FailureKind? kind = this["KIND"] switch
        {
            "Panic" => FailureKind.Panic,
            "KernelReboot" => FailureKind.Reboot,
            "Silent" => FailureKind.Unresponsive,
            "" => throw Usage("mark needs CLUSTERRAS_KIND; run it as a handler"),
            _ => null,
        };
        if (kind is not { } known)
        {
            return null;
        }

        var cause = this["CAUSE"].Length > 0 ? this["CAUSE"] : this["MESSAGE"];
        var text = Failure.Describe(known, cause, this["SIGNATURE"], this["DUMPING"] == "1");
        return new(id, known, text, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds());
    }

    private static SchedulerException Usage(string message) => new(message, Trouble.Settings);
}
