namespace ClusterRas.Architecture.Tests;

/// <summary>What runs on every machine stays apart from what only a cluster member runs.</summary>
public class RoleTests
{
    private static readonly string[] MembersOnly = ["Node", "Console", "Master", "Storage", "Etcd"];

    [Theory]
    [InlineData("Local")]
    [InlineData("Agent")]
    public void Project_ReachesNeitherServerNorConsoleNorLedger(string name)
    {
        var reached = Reachable(name);

        reached.ShouldContain("Wire", "indirect references count too");
        reached.Intersect(MembersOnly).ShouldBeEmpty();
        reached
            .SelectMany(project => Repository.Items(FileOf(project), "PackageReference"))
            .Where(package =>
                package.Contains("sqlite", StringComparison.OrdinalIgnoreCase)
                || package.EndsWith("JwtBearer", StringComparison.Ordinal)
                || package.EndsWith("OpenIdConnect", StringComparison.Ordinal)
            )
            .ShouldBeEmpty();
    }

    [Theory]
    [InlineData("Storage")]
    [InlineData("Views")]
    [InlineData("Ctl")]
    public void Project_ReachesNeitherPeerLinksNorTheMaster(string name) =>
        Reachable(name).Intersect(["Transport", "Master"]).ShouldBeEmpty();

    [Fact]
    public void Agent_ImplementsAllOfItsInterfaces()
    {
        var files = Repository.Files("src/Agent", "*.cs").ToList();

        files.ShouldNotBeEmpty();
        files
            .Where(file => Repository.Read(file).Contains(nameof(NotSupportedException), StringComparison.Ordinal))
            .ShouldBeEmpty("give local code an interface with only what an agent can do");
    }

    private static HashSet<string> Reachable(string project) =>
        [
            project,
            .. Repository.Items(FileOf(project), "ProjectReference").Select(Repository.ProjectOf).SelectMany(Reachable),
        ];

    private static string FileOf(string project) => $"src/{project}/ClusterRas.{project}.csproj";
}
