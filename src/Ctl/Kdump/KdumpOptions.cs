using System.CommandLine;
using System.Text.RegularExpressions;
using ClusterRas.Ctl.Text;
using ClusterRas.Evidence.Kdump;

namespace ClusterRas.Ctl.Kdump;

/// <summary>What to make of a machine's kdump.</summary>
/// <param name="Target">Null keeps the present one.</param>
/// <param name="Data">rasd's data directory; null: as in rasd.json.</param>
internal sealed record KdumpRequest(KdumpTarget? Target, string? SshKey, string? Data, bool WantsNotifier, bool IsUndo)
{
    /// <summary>Also set dump level 31.</summary>
    public bool FiltersPages { get; init; }

    /// <summary>Leave the notifier out where the crash kernel will have no network.</summary>
    public bool NeedsNetwork { get; init; }

    /// <summary>Leave the files that start the crash kernel's network as they are.</summary>
    public bool KeepsNetworkFiles { get; init; }
}

/// <summary>The options that <c>kdump setup</c> and <c>doctor --fix</c> share. One instance per command.</summary>
internal sealed class KdumpOptions
{
    // These values end up unquoted in kdump's shell scripts and in unit files.
    private const string PathPattern = "/[A-Za-z0-9_./+-]*";
    private const string NamePattern = "[A-Za-z0-9_][A-Za-z0-9_.-]*";
    private const string HostPattern = $@"({NamePattern}|\[[0-9A-Fa-f:.]+\])";

    private readonly Option<string?> nfs = new("--nfs")
    {
        HelpName = "HOST:/DIR",
        Description = "Save dumps in this NFS directory",
    };
    private readonly Option<string?> ssh = new("--ssh")
    {
        HelpName = "USER@HOST:/DIR",
        Description = "Save dumps over SSH",
    };
    private readonly Option<string?> local = new("--local")
    {
        HelpName = "/DIR",
        Description = "Save dumps in this local directory",
    };
    private readonly Option<string?> sshKey = new("--ssh-key")
    {
        HelpName = "/FILE",
        Description = "The private key for an SSH target",
    };
    private readonly Option<string?> data = new("--data")
    {
        HelpName = "/DIR",
        Description = "rasd's data directory (default: from rasd.json or agent.json)",
    };
    private readonly Option<bool> noNotifier = new("--no-notifier")
    {
        Description = "Leave out or remove the crash-kernel notifier",
    };
    private readonly Option<bool> undo = new("--undo")
    {
        Description = "Remove all changes that this command has made",
    };

    public Option<bool> Apply { get; } = new("--apply") { Description = "Write the changes and restart kdump" };

    public Option[] All => [nfs, ssh, local, sshKey, data, noNotifier, undo, Apply];

    public KdumpRequest Read(ParseResult parsed)
    {
        var request = new KdumpRequest(
            ReadTarget(parsed),
            Read(parsed, sshKey),
            Read(parsed, data),
            !parsed.GetValue(undo) && !parsed.GetValue(noNotifier),
            parsed.GetValue(undo)
        );
        return request.IsUndo && (request.Target is not null || request.SshKey is not null)
            ? throw RefusedException.Usage("--undo restores the previous target; it takes no other")
            : request;
    }

    private KdumpTarget? ReadTarget(ParseResult parsed) =>
        (
            Read(parsed, local),
            Read(parsed, nfs, $"{HostPattern}:"),
            Read(parsed, ssh, $"{NamePattern}@{HostPattern}:")?.Split(":/")
        ) switch
        {
            (null, null, null) => null,
            ({ } directory, null, null) => new(KdumpTargetKind.Local, "", directory),
            (null, { } export, null) => new(KdumpTargetKind.Nfs, export, "/"),
            // ssh takes an IPv6 address without brackets.
            (null, null, [var login, var path]) => new(
                KdumpTargetKind.Ssh,
                string.Concat(login.Split('[', ']')),
                $"/{path}"
            ),
            _ => throw RefusedException.Usage("give only one of --nfs, --ssh and --local"),
        };

    public static string? Read(ParseResult parsed, Option<string?> option, string prefixPattern = "") =>
        parsed.GetValue(option) is { } value ? Checked(option.Name, value, option.HelpName!, prefixPattern) : null;

    public static string Checked(string what, string value, string form = "a path", string prefixPattern = "") =>
        Regex.IsMatch(value, $@"\A{prefixPattern}{PathPattern}\z")
            ? value
            : throw RefusedException.Usage(
                $"{what} \"{Printable.Of(value)}\": expected {form}, with only letters, digits and _ . / + - in the path"
            );
}
