using System.Collections.Immutable;
using ClusterRas.Fabric;
using static ClusterRas.Options.JsonTypes;

namespace ClusterRas.Options;

/// <summary>Reads the file of notification channels.</summary>
public static class NotificationFileReader
{
    private static readonly JsonMember<ImmutableArray<Located<MemberValues>>> Channels = new(
        "channels",
        "webhooks, and programs on the master's machine",
        ListOf(
                ChannelMembers.Channel,
                "a list of objects with name, and webhook or command",
                """[ { "name": "pager", "webhook": "https://pager.example/hook" } ]"""
            )
            .Unique("channel", channel => channel.Value.Find(ChannelMembers.Name)),
        fallback: [],
        isRequired: true
    );

    private static readonly JsonMember<Uri> ConsoleUrl = new(
        "console_url",
        "the web console that notifications link to. Default: the master's own",
        ChannelMembers
            .WebUrl("an http or https URL without a password, query or fragment", "https://ras.example:7400")
            .Where(url => url is { UserInfo: "", Query: "", Fragment: "" or "#/" }),
        isSecret: true
    );

    private static readonly JsonMember<int> RebootTimeoutMs = new(
        "reboot_timeout_ms",
        "a node that is not back from a reboot after this long is critical",
        ChannelMembers.Milliseconds(900_000)
    );

    internal static JsonFile Format { get; } = new("version and channels", Channels, ConsoleUrl, RebootTimeoutMs);

    /// <summary>True: it looks like such a file.</summary>
    public static bool IsNotificationFile(ReadOnlySpan<byte> utf8) => JsonFile.NamesIn(utf8).Contains(Channels.Name);

    /// <summary>Reads a file's bytes. Never throws on what they hold.</summary>
    /// <returns>The file without what is wrong with it; and every problem.</returns>
    public static (NotificationFile File, ImmutableArray<TopologyProblem> Problems) Read(
        ReadOnlySpan<byte> utf8,
        string path
    )
    {
        var values = Format.Read(utf8, path);
        var channels = ValuesOf(values.Get(Channels)).Select(ChannelMembers.Build).OfType<ChannelSetting>();
        var file = new NotificationFile([.. channels])
        {
            ConsoleUrl = values.Find(ConsoleUrl)?.Value,
            RebootTimeoutMs = values.Find(RebootTimeoutMs)?.Value,
        };
        return (file, values.Problems.InOrderOfText());
    }
}
