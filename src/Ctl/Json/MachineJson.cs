using System.Text.Json.Serialization;
using static System.Text.Json.Serialization.JsonIgnoreCondition;

namespace ClusterRas.Ctl.Json;

internal sealed record ProfileJson(string? Profile, string? Text, string? Installed) : ICtlReply;

internal sealed record SelfTestJson(bool Passed, IEnumerable<TargetJson> Targets) : ICtlReply;

internal sealed record TargetJson(string Peer, string Interface, bool Passed, string Result);

internal sealed record KdumpSetupJson(
    bool Applied,
    IEnumerable<string> Files,
    string Diff,
    IEnumerable<string> Notes,
    [property: JsonIgnore(Condition = WhenWritingNull)] IEnumerable<string>? Commands,
    [property: JsonIgnore(Condition = WhenWritingNull)] bool? RebootRequired,
    [property: JsonIgnore(Condition = WhenWritingNull)] IEnumerable<string>? ManualParameters
) : ICtlReply;

internal sealed record KdumpStageJson(string Stage, bool Ok, long ElapsedMs, string Detail) : ICtlReply;
