using System.Text.Json.Serialization;

namespace ClusterRas.Ctl.Json;

/// <summary>A reply that only rasctl prints. Those that the HTTP API has too are in src/Views/Json.</summary>
internal interface ICtlReply : IReply
{
    JsonSerializerContext IReply.Context => CtlReplyContext.Default;
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    GenerationMode = JsonSourceGenerationMode.Serialization
)]
[JsonSerializable(typeof(AddedNodesJson))]
[JsonSerializable(typeof(AgentHealthJson))]
[JsonSerializable(typeof(AgentStatusJson))]
[JsonSerializable(typeof(AppliedJson))]
[JsonSerializable(typeof(AttachmentTextJson))]
[JsonSerializable(typeof(ChannelTestJson))]
[JsonSerializable(typeof(ClassifiedCrashJson))]
[JsonSerializable(typeof(ConditionEventJson))]
[JsonSerializable(typeof(ConfigCheckJson))]
[JsonSerializable(typeof(ConsoleCheckJson))]
[JsonSerializable(typeof(ConsolePlanJson))]
[JsonSerializable(typeof(CredentialListJson))]
[JsonSerializable(typeof(DiffJson))]
[JsonSerializable(typeof(DrillJson))]
[JsonSerializable(typeof(EndedMaintenanceJson))]
[JsonSerializable(typeof(ExportJson))]
[JsonSerializable(typeof(JudgedListJson))]
[JsonSerializable(typeof(KdumpSetupJson))]
[JsonSerializable(typeof(KdumpStageJson))]
[JsonSerializable(typeof(LedgerJson))]
[JsonSerializable(typeof(LogNamesJson))]
[JsonSerializable(typeof(MigratedJson))]
[JsonSerializable(typeof(NewClusterJson))]
[JsonSerializable(typeof(OneMemberJson))]
[JsonSerializable(typeof(OptionListJson))]
[JsonSerializable(typeof(ProbeJson))]
[JsonSerializable(typeof(ProfileJson))]
[JsonSerializable(typeof(RecoveredJson))]
[JsonSerializable(typeof(RecoveryPlanJson))]
[JsonSerializable(typeof(ReportedJson))]
[JsonSerializable(typeof(RestoredJson))]
[JsonSerializable(typeof(RevokedJson))]
[JsonSerializable(typeof(SelfTestJson))]
[JsonSerializable(typeof(ShownNodeJson))]
[JsonSerializable(typeof(SysRqJson))]
[JsonSerializable(typeof(TopologyCheckJson))]
[JsonSerializable(typeof(TopologyJson))]
[JsonSerializable(typeof(TransferJson))]
[JsonSerializable(typeof(VouchJson))]
[JsonSerializable(typeof(WatchJson))]
internal sealed partial class CtlReplyContext : JsonSerializerContext;
