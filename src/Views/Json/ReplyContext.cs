using System.Text.Json.Serialization;

namespace ClusterRas.Views.Json;

/// <summary>Has the compiler generate a writer for each <see cref="IReply"/> of this project. It generates no readers.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    GenerationMode = JsonSourceGenerationMode.Serialization
)]
[JsonSerializable(typeof(ActiveTopologyJson))]
[JsonSerializable(typeof(AuditJson))]
[JsonSerializable(typeof(ChangedNodesJson))]
[JsonSerializable(typeof(CommandJson))]
[JsonSerializable(typeof(CrashListJson))]
[JsonSerializable(typeof(DrainJson))]
[JsonSerializable(typeof(EndedMuteJson))]
[JsonSerializable(typeof(ErrorJson))]
[JsonSerializable(typeof(FramesJson))]
[JsonSerializable(typeof(HealthJson))]
[JsonSerializable(typeof(HeatMapJson))]
[JsonSerializable(typeof(IncidentJson))]
[JsonSerializable(typeof(IncidentListJson))]
[JsonSerializable(typeof(KnownIssueJson))]
[JsonSerializable(typeof(KnownIssueListJson))]
[JsonSerializable(typeof(MuteJson))]
[JsonSerializable(typeof(MuteListJson))]
[JsonSerializable(typeof(NodeConfigurationJson))]
[JsonSerializable(typeof(NodeHistoryJson))]
[JsonSerializable(typeof(NodeListJson))]
[JsonSerializable(typeof(OutageListJson))]
[JsonSerializable(typeof(PowerJson))]
[JsonSerializable(typeof(ReadinessJson))]
[JsonSerializable(typeof(RefusedJoinListJson))]
[JsonSerializable(typeof(ReleasedIncidentsJson))]
[JsonSerializable(typeof(SchedulerJson))]
[JsonSerializable(typeof(SentryMonitorJson))]
[JsonSerializable(typeof(SentrySettingsJson))]
[JsonSerializable(typeof(SerialOutputJson))]
[JsonSerializable(typeof(SessionJson))]
[JsonSerializable(typeof(StatsJson))]
[JsonSerializable(typeof(StatusJson))]
[JsonSerializable(typeof(TicketJson))]
internal sealed partial class ReplyContext : JsonSerializerContext;
