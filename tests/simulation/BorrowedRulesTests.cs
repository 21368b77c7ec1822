using System.Reflection;
using System.Reflection.Metadata;
using System.Reflection.Metadata.Ecma335;
using System.Reflection.PortableExecutable;
using System.Runtime.CompilerServices;
using ClusterRas.Protocol;
using ClusterRas.Simulator;

namespace ClusterRas.Simulation.Tests;

/// <summary>Where the simulator asks the core what is right, it shares the core's slips, and no life shows them (ADR 68).</summary>
public sealed class BorrowedRulesTests
{
    // Numbers, collections, and the machine that is played.
    private static readonly string[] WithoutRules =
    [
        nameof(ClusterId),
        nameof(EquatableArray),
        nameof(IncidentId),
        nameof(Instant),
        nameof(LogIndex),
        nameof(NodeMachine),
        nameof(Prng),
        nameof(Term),
        nameof(Ticket),
    ];

    // Whoever adds one says who would see a slip in it.
    private static readonly (string Rule, string SeenBy)[] Borrowed =
    [
        ("EntrySize.AreSmall", "FirstEntries, which judges small batches whatever this says"),
        ("EventKindRules.IsFatal", "TrueKinds"),
        ("EventKindRules.IsOnlyNoted", "TrueKinds"),
        ("Freshness.DecidedAt", "FreshDecisions, which has its own"),
        ("GroupChanged.get_IsAddition", "the log, which refuses a change that is not one step"),
        ("GroupChanged.IsOneStepFrom", "nobody, as long as no master makes a wider step"),
        ("Incident.get_IsDrill", "the ledger's tables, in lives on real ledgers"),
        ("Incident.get_IsOpen", "ToldIncidents"),
        ("Incident.get_IsTold", "GroupRules"),
        ("IncidentBook.Apply", "ToldIncidents, which reads the log by itself"),
        ("IncidentBook.IsYetToReturn", "AwaitedReturns"),
        ("NoticeRecord.get_IsFinal", "OneSender"),
        ("NoticeRules.Find", "ToldRules"),
        ("NoticeRules.IndexOf", "ToldRules"),
        ("ProtocolOptions.get_RailSilentAfter", "TrueTuning"),
        ("ProtocolOptions.get_SilentAfter", "TrueTuning"),
        ("ProtocolOptions.get_SuspectAfter", "TrueTuning"),
        ("RecoveryPlan.Draw", "OrderedRecovery and OwedRecovery"),
        ("Report.get_Id", "everybody"),
        ("Report.get_WindowOverAt", "AckInTime and EndedWindows"),
        ("ReportId.ForDevice", "DistinctNames"),
        ("ReportId.ForNonce", "DistinctNames, where two words get one id"),
        ("TunedProtocol.Of", "TrueTuning"),
        ("Words.get_IsDrill", "TrueKinds"),
        ("Words.get_Kind", "TrueKinds"),
    ];

    [Fact]
    public void Rule_ThatTheSimulatorTakesFromTheCore_IsAccountedFor() =>
        CalledInTheCore().ShouldBe(Borrowed.Select(static one => one.Rule), ignoreOrder: true);

    private static HashSet<string> CalledInTheCore()
    {
        var simulator = typeof(Chronicle).Module;
        using var file = new PEReader(File.OpenRead(simulator.FullyQualifiedName));
        var metadata = file.GetMetadataReader();
        return
        [
            .. metadata
                // The others are of generic types.
                .MemberReferences.Where(called =>
                    metadata.GetMemberReference(called).Parent.Kind == HandleKind.TypeReference
                )
                .Select(called => simulator.ResolveMember(MetadataTokens.GetToken(called)))
                .OfType<MethodInfo>()
                .Where(static method =>
                    method.Module == typeof(NodeMachine).Module
                    && !method.IsDefined(typeof(CompilerGeneratedAttribute))
                    && !WithoutRules.Contains(method.DeclaringType!.Name)
                )
                .Select(static method => $"{method.DeclaringType!.Name}.{method.Name}"),
        ];
    }
}
