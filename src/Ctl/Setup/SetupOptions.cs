using System.CommandLine;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.TopologyFiles;
using ClusterRas.Security;

namespace ClusterRas.Ctl.Setup;

/// <summary>The options and arguments that init, pki and token share. One instance per command.</summary>
internal sealed class SetupOptions
{
    private const string CaDefault = $"{Bundles.DirectoryDefault}/{Bundles.CaName}";

    private static readonly TimeSpan LongLifetime = TimeSpan.FromDays(825);
    private static readonly TimeSpan PersonsLifetime = TimeSpan.FromDays(7);

    private readonly bool isForToken;

    public SetupOptions(bool isForToken = false)
    {
        this.isForToken = isForToken;
        var shortest = isForToken ? TimeSpan.FromSeconds(1) : TimeSpan.FromMinutes(1);
        Lifetime = SpanArgument.Option("--lifetime", shortest, TimeSpan.FromDays(3650), ("--days", "d"));
        Lifetime.Description = isForToken
            ? $"Time until it expires. Default: {PersonsLifetime.Days}d; {LongLifetime.Days}d for metrics, reporter and join"
            : $"Time until it expires, such as 12h or 90d. Default: {LongLifetime.Days}d";
        string[] roles = ["metrics", "viewer", "reporter", "handler", "operator", "admin"];
        Role.AcceptOnlyFromAmong(isForToken ? [.. roles, "join"] : roles);
        Role.Description += isForToken ? "; join for agents" : "";
    }

    public Option<string?> Ca { get; } =
        new("--ca")
        {
            HelpName = "DIR",
            Description = $"The ca directory from rasctl init. Default: {CaDefault}, or the only */ca",
        };

    public Option<string?> CaCertificate { get; } =
        new("--ca-cert")
        {
            HelpName = "FILE",
            Description = "Use this existing CA: its certificate and its issuers, as PEM",
        };

    public Option<string?> CaKey { get; } =
        new("--ca-key") { HelpName = "FILE", Description = "The private key of --ca-cert" };

    public Option<TimeSpan> Lifetime { get; }

    public Option<string> Role { get; } =
        new("--role")
        {
            HelpName = "ROLE",
            Description = "metrics, viewer, reporter (or handler), operator or admin",
            Required = true,
        };

    public Argument<string> Name { get; } =
        new("NAME") { Description = "The person or program, as the audit will show it" };

    public CaDirectory OpenCa(ParseResult parsed) => new(parsed.GetValue(Ca) ?? CaSearch.Find("", CaDefault));

    /// <summary>Makes the CA go by the newest topology at hand: --topology, or the admin bundle's if that was replaced.</summary>
    public static void UseNewestTopology(CaDirectory ca, string? named, Surroundings surroundings)
    {
        if ((named ?? new Bundles(ca).NewerTopologyPath()) is not { } path)
        {
            return;
        }

        var topology = TopologyLoader.LoadToAsk(path, "save the cluster's topology with rasctl topology get -o FILE");
        if (named is null && !topology.Equals(ca.Topology))
        {
            surroundings.Note($"using {path}, which is newer than the topology in {ca.Path}");
        }

        ca.UseTopology(topology, TopologyBase.Read(path).Removed);
    }

    public TimeSpan LifetimeOf(ParseResult parsed)
    {
        if (parsed.GetValue(Lifetime) is { Ticks: > 0 } given)
        {
            return given;
        }

        var isPersons = isForToken && RoleOf(parsed) is AccessRole.Viewer or AccessRole.Operator or AccessRole.Admin;
        return isPersons ? PersonsLifetime : LongLifetime;
    }

    public AccessRole RoleOf(ParseResult parsed) => AccessRoles.Parse(parsed.GetValue(Role))!.Value;

    public string NameOf(ParseResult parsed) =>
        parsed.GetValue(Name) is { } name && Credential.IsName(name)
            ? name
            : throw RefusedException.Usage("NAME must have 1 to 64 printable characters.");

    public (string Certificate, string Key) AuthorityOf(ParseResult parsed, string cluster) =>
        CaDirectory.NewOrImported(cluster, parsed.GetValue(CaCertificate), parsed.GetValue(CaKey));
}
