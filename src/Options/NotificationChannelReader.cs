using System.Collections.Immutable;
using ClusterRas.Fabric;
using static ClusterRas.Options.NotificationForms;

namespace ClusterRas.Options;

/// <summary>Reads the channels of one notifications file.</summary>
internal sealed class NotificationChannelReader(ProblemList problems)
{
    private const int TimeoutMsDefault = 5000;
    private const int GiveUpMsDefault = 600_000;

    private readonly Dictionary<string, Place> names = new(StringComparer.Ordinal);

    public ChannelSetting? Read(JsonTree.Object tree)
    {
        var named = tree.Members.Find(member => member.Name == Name.Name)?.Value as JsonTree.Text;
        var owner = named is null ? "a channel" : $"channel {named.Shown}";
        var one = new JsonMembers(tree, owner, ChannelForms, problems);
        var name = one.GetLabel(Name);
        var isFirst = name is null || IsFirst(new Said<string>(name, problems.At(named!.Offset)));
        var events = ReadEvents(one);
        var webhook = ReadWebhook(one);
        var command = ReadCommand(one);
        CheckTarget(tree, owner);
        var format = ReadChoice(one, Format, NotificationFile.Formats);
        var minSeverity = ReadChoice(one, MinSeverity, ConditionRule.Severities);
        var token = one.Get<JsonTree.Text>(TokenFile) is { Value.Length: > 0 } text
            ? new Said<string>(text.Value, problems.At(text.Offset))
            : null;
        var end = ReadFlag(one, End) ?? true;
        var groups = ReadChatFlag(one, Group, format);
        var groupWait = ReadGroupWait(one, groups);
        var updates = ReadChatFlag(one, Updates, format);
        var kernelLog = ReadFlag(one, KernelLog);
        var timeout = ReadMilliseconds(one, problems, TimeoutMs, TimeoutMsDefault);
        var giveUp = ReadMilliseconds(one, problems, GiveUpMs, GiveUpMsDefault);
        var http = new NotificationHttpReader(one, problems).Read(token);
        var resend = AlertInterval(one, ResendMs);
        var minFiring = AlertInterval(one, MinFiringMs);
        return
            name is null || !isFirst || (webhook is null && command.IsEmpty && !http.Values.ContainsKey("webhook_file"))
            ? null
            : new ChannelSetting(
                new Said<string>(name, problems.At(named!.Offset)),
                events,
                end,
                webhook,
                format,
                token,
                command,
                timeout,
                giveUp
            )
            {
                Http = http,
                MinSeverity = minSeverity,
                ResendMs = resend,
                MinFiringMs = minFiring,
                Groups = groups,
                GroupWaitMs = groupWait,
                SendsUpdates = updates,
                SendsKernelLog = kernelLog,
            };
    }

    private void CheckTarget(JsonTree.Object tree, string owner)
    {
        string[] targets = [Webhook.Name, "webhook_file", Command.Name];
        switch (Array.FindAll(targets, name => tree.Members.Exists(member => member.Name == name)))
        {
            case []:
                Refuse(
                    tree.Offset,
                    $"{owner} has neither webhook nor command",
                    "one of the two",
                    $"add \"webhook\": {Webhook.Example}"
                );
                break;
            case [var first, var second, ..]:
                Refuse(
                    tree.Offset,
                    $"{owner} has both {first} and {second}",
                    "one of the two",
                    "split it into two channels"
                );
                break;
            case ["command"]:
                foreach (var member in tree.Members.Where(member => WebhookForms.Any(form => form.Name == member.Name)))
                {
                    Refuse(
                        member.Offset,
                        $"{owner}: {member.Name} does not apply to a command",
                        $"{member.Name} only in a webhook channel",
                        "remove it"
                    );
                }

                break;
            default:
                break;
        }
    }

    private int? AlertInterval(JsonMembers one, JsonMemberForm form)
    {
        if (one.Get<JsonTree.Number>(form) is not { } number)
        {
            return null;
        }

        if (one.Get<JsonTree.Text>(Format)?.Value is null or "plain" or "slack")
        {
            Refuse(
                number.Offset,
                $"{one.Owner}: {form.Name} applies only to Alertmanager",
                "\"format\": \"alertmanager\"",
                "remove it or set the format"
            );
        }

        return ReadMilliseconds(one, problems, form, 0);
    }

    private bool IsFirst(Said<string> name)
    {
        if (names.TryAdd(name.Value, name.At))
        {
            return true;
        }

        Refuse(
            name.At.Offset,
            $"channel {Spelling.Shown(name.Value)} is defined twice, first on {names[name.Value].SeenFrom(name.At)}",
            "unique channel names",
            "remove one of the two"
        );
        return false;
    }

    private ImmutableArray<string> ReadEvents(JsonMembers one)
    {
        if (one.Get<JsonTree.Array>(Events) is not { } list)
        {
            return NotificationFile.EventsDefault;
        }

        var words = ImmutableArray.CreateBuilder<string>();
        foreach (var item in list.Items.TakeWhile(_ => !problems.IsFull))
        {
            if (item is JsonTree.Text known && NotificationFile.EventWords.Contains(known.Value))
            {
                words.Add(known.Value);
                continue;
            }

            var guess = item is JsonTree.Text word ? Spelling.Closest(word.Value, NotificationFile.EventWords) : null;
            Refuse(
                item.Offset,
                $"{one.Owner}: events has {item.Shown}",
                Events.Expected,
                guess is null ? "write one of these" : $"did you mean \"{guess}\"?"
            );
        }

        if (list.Items.Count == 0)
        {
            Refuse(list.Offset, $"{one.Owner} has no events", Events.Expected, "name at least one kind");
        }

        return words.ToImmutable();
    }

    private Uri? ReadWebhook(JsonMembers one)
    {
        if (one.Get<JsonTree.Text>(Webhook) is not { } text)
        {
            return null;
        }

        if (
            Uri.TryCreate(text.Value, UriKind.Absolute, out var address)
            && address.Scheme is "http" or "https"
            && address.Host.Length > 0
        )
        {
            return address;
        }

        // Not quoted: its password, path or query may be a secret.
        Refuse(
            text.Offset,
            $"{one.Owner}: webhook is not a valid URL",
            Webhook.Expected,
            $"write it like {Webhook.Example}, and percent-encode any password"
        );
        return null;
    }

    private ImmutableArray<Said<string>> ReadCommand(JsonMembers one)
    {
        if (one.Get<JsonTree.Array>(Command) is not { } list)
        {
            return [];
        }

        var words = ImmutableArray.CreateBuilder<Said<string>>();
        foreach (var item in list.Items.TakeWhile(_ => !problems.IsFull))
        {
            if (one.As<JsonTree.Text>(item, "a member of command", Command) is not { } text)
            {
                continue;
            }

            if (text.Value.Length == 0 || text.Value.Contains('\0', StringComparison.Ordinal))
            {
                Refuse(
                    text.Offset,
                    $"{one.Owner}: command has {text.Shown}",
                    "non-empty strings without NUL",
                    $"write {Command.Example}"
                );
                continue;
            }

            words.Add(new Said<string>(text.Value, problems.At(text.Offset)));
        }

        if (list.Items.Count == 0)
        {
            Refuse(list.Offset, $"{one.Owner}: command is empty", Command.Expected, "name the program");
        }

        return words.ToImmutable();
    }

    /// <param name="choices">The first is the default.</param>
    private string ReadChoice(JsonMembers one, JsonMemberForm form, ImmutableArray<string> choices)
    {
        if (one.Get<JsonTree.Text>(form) is not { } text)
        {
            return choices[0];
        }

        if (!choices.Contains(text.Value))
        {
            var guess = Spelling.Closest(text.Value, choices);
            Refuse(
                text.Offset,
                $"{one.Owner}: {form.Name} is {text.Shown}",
                form.Expected,
                guess is null ? "write one of these" : $"did you mean \"{guess}\"?"
            );
            return choices[0];
        }

        return text.Value;
    }

    private bool? ReadFlag(JsonMembers one, JsonMemberForm form)
    {
        if (one.Get<JsonTree.Literal>(form) is not { } literal)
        {
            return null;
        }

        if (literal.Raw is not ("true" or "false"))
        {
            Refuse(literal.Offset, $"{one.Owner}: {form.Name} is {literal.Raw}", form.Expected, "write true or false");
        }

        return literal.Raw == "true";
    }

    /// <summary>A flag that is on by default for chat, and that Alertmanager has no use for.</summary>
    private bool ReadChatFlag(JsonMembers one, JsonMemberForm form, string format)
    {
        var flag = ReadFlag(one, form);
        if (flag == true && format == "alertmanager")
        {
            Refuse(
                one.Get<JsonTree.Literal>(form)!.Offset,
                $"{one.Owner}: {form.Name} does not apply to Alertmanager",
                $"{form.Name} only in a plain, slack or command channel",
                "remove it; Alertmanager groups alerts itself, and always receives the diagnosis"
            );
        }

        return flag ?? format == "slack";
    }

    private int? ReadGroupWait(JsonMembers one, bool groups)
    {
        if (one.Get<JsonTree.Number>(GroupWaitMs) is not { } number)
        {
            return null;
        }

        if (!groups)
        {
            Refuse(
                number.Offset,
                $"{one.Owner}: group_wait_ms is set, but the channel does not group",
                "\"group\": true",
                "remove it or enable grouping"
            );
        }

        return ReadMilliseconds(one, problems, GroupWaitMs, 0, NotificationFile.GroupWaitMsMax);
    }

    private void Refuse(int offset, string found, string expected, string advice) =>
        problems.Add(offset, TopologyProblemCode.Option, found, expected, advice);
}
