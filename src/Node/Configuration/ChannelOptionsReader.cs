using System.Collections.Immutable;
using ClusterRas.Fabric;
using ClusterRas.Local;
using ClusterRas.Master.Notifications;
using ClusterRas.Options;
using ClusterRas.Protocol;

namespace ClusterRas.Node;

/// <summary>Looks whether what the file of <c>--notifications</c> names is on this machine.</summary>
internal static class ChannelOptionsReader
{
    /// <summary>Adds every mistake to <paramref name="problems"/>.</summary>
    public static ImmutableArray<ChannelOptions> Read(NotificationFile file, List<string> problems) =>
        [.. file.Channels.Select(channel => Of(channel, problems) with { Policy = PolicyOf(file, channel) })];

    private static ChannelOptions Of(ChannelSetting channel, List<string> problems)
    {
        var folder = Path.GetDirectoryName(Path.GetFullPath(channel.Name.At.Text.Path)) ?? "/";
        string[] command = [.. channel.Command.Select(word => word.Value)];
        if (command.Length > 0)
        {
            command[0] = Path.Combine(folder, command[0]);
            if (!File.Exists(command[0]))
            {
                problems.Add(
                    Describe(
                        channel,
                        channel.Command[0],
                        $"no program {command[0]}; expected the path of an executable file"
                    )
                );
            }
        }

        WebhookOptions? webhook = null;
        try
        {
            webhook = command.Length == 0 ? WebhookOptionsReader.Read(channel, folder) : null;
        }
        catch (HttpRequestException error)
        {
            problems.Add(Describe(channel, channel.Name, error.Message));
        }

        return new ChannelOptions(
            channel.Name.Value,
            [.. channel.Events.Select(KindOf)],
            channel.TellsEnd,
            webhook,
            [.. command],
            TimeSpan.FromMilliseconds(channel.TimeoutMs)
        );
    }

    private static ChannelPolicy PolicyOf(NotificationFile file, ChannelSetting channel) =>
        new()
        {
            GroupWait = channel.Groups ? Span(channel.GroupWaitMs) ?? ChannelPolicy.DefaultGroupWait : null,
            MinSeverity = Enum.Parse<ConditionSeverity>(channel.MinSeverity, ignoreCase: true),
            MinConditionSeverity = Enum.Parse<ConditionSeverity>(channel.MinConditionSeverity, ignoreCase: true),
            SendsOrderlyReboots = channel.SendsOrderlyReboots,
            SendsAudit = channel.SendsAudit,
            GiveUpAfter = Span(channel.GiveUpMs),
            SendsUpdates = channel.SendsUpdates,
            SendsKernelLog = channel.SendsKernelLog != false,
            RebootTimeout = Span(file.RebootTimeoutMs) ?? ChannelPolicy.DefaultRebootTimeout,
            ConsoleUrl = file.ConsoleUrl?.GetLeftPart(UriPartial.Path).TrimEnd('/') ?? "",
        };

    private static TimeSpan? Span(int? ms) => ms is { } value ? TimeSpan.FromMilliseconds(value) : null;

    public static EventKind KindOf(string word) =>
        EventKindNames.TryParseIncidentKind(word, out var kind)
            ? kind
            : throw new System.Diagnostics.UnreachableException();

    private static string Describe(ChannelSetting channel, Located<string> at, string problem) =>
        FormattableString.Invariant($"{at.At.Text.Path}:{at.At.Line}: channel {channel.Name.Value}: {problem}");
}
