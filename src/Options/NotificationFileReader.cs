using System.Collections.Immutable;
using ClusterRas.Fabric;
using static ClusterRas.Options.NotificationForms;

namespace ClusterRas.Options;

/// <summary>Reads the file of notification channels: JSON with comments and trailing commas, every problem at once.</summary>
public sealed class NotificationFileReader
{
    private readonly ProblemList problems;

    private NotificationFileReader(ProblemList problems) => this.problems = problems;

    /// <summary>True: it looks like such a file.</summary>
    public static bool IsNotificationFile(ReadOnlySpan<byte> utf8) =>
        JsonTree.TryParse(new SourceText("", utf8), out var root, out _)
        && root is JsonTree.Object file
        && file.Members.Exists(member => member.Name == Channels.Name);

    /// <summary>Reads a file's bytes. Never throws on what they hold.</summary>
    /// <returns>The file without what is wrong with it; and every problem.</returns>
    public static (NotificationFile File, ImmutableArray<TopologyProblem> Problems) Read(
        ReadOnlySpan<byte> utf8,
        string path
    )
    {
        var text = new SourceText(path, utf8);
        var problems = new ProblemList(text);
        var file = new NotificationFile([]);
        if (!JsonTree.TryParse(text, out var root, out var broken))
        {
            problems.Add(broken);
        }
        else if (root is JsonTree.Object tree)
        {
            file = new NotificationFileReader(problems).Read(tree);
        }
        else
        {
            problems.Add(
                root.Offset,
                TopologyProblemCode.WrongType,
                $"the file is {root.Shown}",
                "an object with version and channels",
                "put braces around the members"
            );
        }

        return (file, problems.InOrderOfText());
    }

    private NotificationFile Read(JsonTree.Object tree)
    {
        var file = new JsonMembers(
            JsonMembers.WithoutSchema(tree, problems),
            "file",
            [FileVersion, Channels, ConsoleUrl, RebootTimeoutMs],
            problems
        );
        if (
            file.Get<JsonTree.Number>(FileVersion) is { } number
            && !(number.TryGetInt(out var version) && version == NotificationFile.FormatVersion)
        )
        {
            problems.Add(
                number.Offset,
                TopologyProblemCode.Version,
                $"version {number.Shown} of the format is unknown",
                FileVersion.Expected,
                "write 1"
            );
        }

        var reader = new NotificationChannelReader(problems);
        var channels = ImmutableArray.CreateBuilder<ChannelSetting>();
        foreach (var item in file.Get<JsonTree.Array>(Channels)?.Items ?? [])
        {
            if (
                file.As<JsonTree.Object>(item, "a member of channels", Channels) is { } one
                && reader.Read(one) is { } channel
            )
            {
                channels.Add(channel);
            }
        }

        return new NotificationFile(channels.ToImmutable())
        {
            ConsoleUrl = ReadConsoleUrl(file),
            RebootTimeoutMs = ReadMilliseconds(file, problems, RebootTimeoutMs, 0) is > 0 and var timeout
                ? timeout
                : null,
        };
    }

    private Uri? ReadConsoleUrl(JsonMembers file)
    {
        if (file.Get<JsonTree.Text>(ConsoleUrl) is not { } text)
        {
            return null;
        }

        if (
            Uri.TryCreate(text.Value, UriKind.Absolute, out var url)
            && url is { Scheme: "http" or "https", Host.Length: > 0, UserInfo: "", Query: "", Fragment: "" or "#/" }
        )
        {
            return url;
        }

        problems.Add(
            text.Offset,
            TopologyProblemCode.Option,
            "console_url is not valid",
            ConsoleUrl.Expected,
            $"write it like {ConsoleUrl.Example}"
        );
        return null;
    }
}
