using ClusterRas.Fabric;

namespace ClusterRas.Options;

/// <summary>The members of the notifications file, and the values that they accept.</summary>
internal static class NotificationForms
{
    public static readonly JsonMemberForm FileVersion = new("version", "the number 1", "1");
    public static readonly JsonMemberForm Channels = new(
        "channels",
        "a list of objects with name, and webhook or command",
        "[ { \"name\": \"pager\", \"webhook\": \"https://pager.example/hook\" } ]"
    );

    public static readonly JsonMemberForm Name = new("name", DnsLabel.Form, "\"pager\"");
    public static readonly JsonMemberForm Events = new(
        "events",
        $"a list of some of {string.Join(", ", NotificationFile.EventWords)}",
        "[\"panic\", \"silent\"]",
        Required: false
    );

    public static readonly JsonMemberForm MinSeverity = new(
        "min_severity",
        $"one of {string.Join(", ", ConditionRule.Severities)}",
        "\"critical\"",
        Required: false
    );

    public static readonly JsonMemberForm Webhook = new(
        "webhook",
        "an absolute http or https address",
        "\"https://pager.example/hook\"",
        Required: false
    );

    public static readonly JsonMemberForm Format = new(
        "format",
        $"one of {string.Join(", ", NotificationFile.Formats)}",
        "\"plain\"",
        Required: false
    );

    public static readonly JsonMemberForm TokenFile = new(
        "token_file",
        "the path of a file with a bearer token",
        "\"/etc/clusterras/pager.token\"",
        Required: false
    );

    public static readonly JsonMemberForm Command = new(
        "command",
        "a list of the program's path and its arguments",
        "[\"/usr/bin/siren\", \"on\"]",
        Required: false
    );

    public static readonly JsonMemberForm End = new("end", "true or false", "true", Required: false);
    public static readonly JsonMemberForm TimeoutMs = new(
        "timeout_ms",
        FormattableString.Invariant($"a whole number, 1 to {NotificationFile.MsMax} ms"),
        "5000",
        Required: false
    );

    public static readonly JsonMemberForm GiveUpMs = new(
        "give_up_ms",
        FormattableString.Invariant($"a whole number, 1 to {NotificationFile.MsMax} ms"),
        "600000",
        Required: false
    );

    public static readonly JsonMemberForm ResendMs = TimeoutMs with { Name = "resend_ms", Example = "30000" };
    public static readonly JsonMemberForm MinFiringMs = TimeoutMs with { Name = "min_firing_ms", Example = "315000" };
    public static readonly JsonMemberForm Group = End with { Name = "group" };
    public static readonly JsonMemberForm Updates = End with { Name = "updates" };
    public static readonly JsonMemberForm KernelLog = End with { Name = "kernel_log" };
    public static readonly JsonMemberForm GroupWaitMs = new(
        "group_wait_ms",
        FormattableString.Invariant($"a whole number, 1 to {NotificationFile.GroupWaitMsMax} ms"),
        "2000",
        Required: false
    );

    public static readonly JsonMemberForm RebootTimeoutMs = TimeoutMs with
    {
        Name = "reboot_timeout_ms",
        Example = "900000",
    };
    public static readonly JsonMemberForm ConsoleUrl = new(
        "console_url",
        "an http or https URL without a password, query or fragment",
        "\"https://ras.example:7400\"",
        Required: false
    );

    public static readonly JsonMemberForm[] WebhookForms =
    [
        Format,
        TokenFile,
        GiveUpMs,
        .. NotificationHttpOption.All.Select(option => option.Form),
    ];

    public static readonly JsonMemberForm[] ChannelForms =
    [
        Name,
        Events,
        Webhook,
        Command,
        End,
        TimeoutMs,
        .. WebhookForms,
        ResendMs,
        MinFiringMs,
        Group,
        GroupWaitMs,
        Updates,
        KernelLog,
        MinSeverity,
    ];

    public static int ReadMilliseconds(
        JsonMembers one,
        ProblemList problems,
        JsonMemberForm form,
        int without,
        int max = NotificationFile.MsMax
    )
    {
        var value = one.GetNumber(form, max, TopologyProblemCode.Option);
        if (value == 0 && one.Get<JsonTree.Number>(form) is { } number)
        {
            problems.Add(
                number.Offset,
                TopologyProblemCode.Option,
                $"{one.Owner}: {form.Name} is 0",
                form.Expected,
                $"write {form.Example}"
            );
        }

        return value ?? without;
    }
}
