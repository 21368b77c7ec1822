using ClusterRas.Ctl.Asking;
using ClusterRas.Storage;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Json;

/// <summary>What rasctl ledger verify and backup print.</summary>
internal sealed record LedgerJson(
    string? Node,
    string? Path,
    bool Intact,
    string? Damage,
    bool Complete,
    IEnumerable<string> Missing,
    string? Cluster,
    long? Term,
    long? CommitIndex,
    long? LastIndex,
    bool History,
    long? TextCount,
    long? MissingTextCount
) : ICtlReply
{
    public static LedgerJson Of(LedgerVerification ledger, MissingData missing, string? node, string? path)
    {
        var isIntact = ledger.Damage is null;
        return new(
            Node: node.OrNull(),
            Path: path.OrNull(),
            Intact: isIntact,
            Damage: ledger.Damage.OrNull(),
            Complete: isIntact && missing.IsEmpty,
            Missing: missing.Describe(),
            Cluster: ledger.Cluster.OrNull(),
            Term: isIntact ? ledger.Term : null,
            CommitIndex: isIntact ? ledger.CommitIndex : null,
            LastIndex: isIntact ? ledger.LastIndex : null,
            History: ledger.Contents?.HasHistory ?? false,
            TextCount: ledger.Contents?.TextCount,
            MissingTextCount: ledger.Contents?.MissingTextCount
        );
    }
}

internal sealed record MigratedJson(string? Path, string? Prefix, long LastIndex, int Incidents) : ICtlReply;

internal sealed record RestoredJson(
    string? Path,
    ulong LastIndex,
    bool DryRun,
    bool AlreadyRestored,
    IEnumerable<string> Missing
) : ICtlReply;

internal sealed record NewClusterJson(string? Cluster, string? Master) : ICtlReply;

internal sealed record RecoveredJson(ulong Epoch, string? Master, ulong Term) : ICtlReply;

internal sealed record RecoveryPlanJson(
    ulong Epoch,
    string? Chosen,
    IEnumerable<string> Lost,
    string? Confirmation,
    IEnumerable<SurvivorJson> Survivors
) : ICtlReply
{
    public static RecoveryPlanJson Of(AskedSurvivors asked, PlanRecoveryReply plan) =>
        new(
            plan.Epoch,
            plan.ChosenNodeName.OrNull(),
            plan.LostNodeNames,
            plan.Confirmation.OrNull(),
            asked.Request.Survivors.Select(SurvivorJson.Of)
        );
}

internal sealed record SurvivorJson(string? Name, ulong LastIndex, ulong LastTerm, ulong CommitIndex, bool Voter)
{
    public static SurvivorJson Of(Survivor one) =>
        new(
            one.NodeName.OrNull(),
            one.LastIndex,
            one.LastTerm,
            one.CommitIndex,
            one.Voters.Any(voter => voter.Node == one.Node)
        );
}
