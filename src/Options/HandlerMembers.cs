using System.Collections.Immutable;
using ClusterRas.Fabric;
using static ClusterRas.Options.JsonTypes;

namespace ClusterRas.Options;

/// <summary>The members of a handler.</summary>
internal static class HandlerMembers
{
    private static readonly JsonMember<string> Name = new(
        "name",
        "a unique name: a lower-case DNS label",
        Label("fence"),
        isRequired: true
    );

    private static readonly JsonMember<ImmutableArray<string>> Events = new(
        "events",
        "event kinds to handle",
        EventKinds(),
        isRequired: true
    );

    private static readonly JsonMember<int> DeadlineMs = new(
        "deadline_ms",
        "the time after which it is killed",
        Number(1, NodeOption.DeadlineMsMax, example: 5000, "ms"),
        isRequired: true
    );

    private static readonly JsonMember<ImmutableArray<Located<string>>> Program = new(
        "command",
        "the program's path and its arguments; no shell",
        Command(NonEmptyText, """["/usr/bin/fence", "now"]"""),
        isRequired: true
    );

    private static readonly JsonMember<bool> Required = new("required", "delay the ack until it finishes", Flag);
    private static readonly JsonMember<bool> Idempotent = new(
        "idempotent",
        "allow it to run again for the same incident",
        Flag
    );
    private static readonly JsonMember<bool> Silence = new(
        "silence",
        "run it only once the node has stopped responding",
        Flag
    );

    public static JsonType<ImmutableArray<Located<object>>> Handlers { get; } =
        ListOf(ObjectOf("handler", [Name, Events, DeadlineMs, Required, Idempotent, Silence, Program]))
            .Unique("handler", handler => handler.Value.Find(Name))
            .Build(handler => new HandlerSetting(
                handler.Find(Name)!,
                [.. handler.Get(Events).Distinct()],
                handler.Find(DeadlineMs)!,
                handler.Get(Required),
                handler.Get(Idempotent),
                handler.Get(Silence),
                handler.Get(Program)
            ));
}
