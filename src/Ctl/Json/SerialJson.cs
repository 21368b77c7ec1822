using System.Text.Json;
using ClusterRas.Ctl.ConmanSetup;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Json;

internal sealed record SysRqJson(string Status, string Summary, string Via, ulong? Incident, string Output) : ICtlReply
{
    public static SysRqJson Of(SysRqReply reply) =>
        new(
            JsonNamingPolicy.SnakeCaseLower.ConvertName(reply.Status.ToString()),
            reply.Summary,
            reply.Via,
            reply.HasIncident ? reply.Incident : null,
            reply.Output
        );
}

internal sealed record ConsoleCheckJson(int Consoles, IEnumerable<FindingJson> Findings) : ICtlReply
{
    public static ConsoleCheckJson Of(int consoles, IEnumerable<ConsoleFinding> findings) =>
        new(consoles, findings.Select(one => new FindingJson(one.Kind, one.Console, one.Where, one.Message)));
}

internal sealed record FindingJson(string Kind, string Console, string Where, string Message);

internal sealed record ConsolePlanJson(
    int Consoles,
    int Added,
    int Removed,
    IEnumerable<MovedConsoleJson> Moved,
    IEnumerable<ConmandJson> Daemons
) : ICtlReply;

internal sealed record MovedConsoleJson(string Console, string From, string To);

internal sealed record ConmandJson(string Name, int Port, int Consoles, string Action);
