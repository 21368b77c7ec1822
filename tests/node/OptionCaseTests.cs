using System.CommandLine;
using System.Net;
using System.Runtime.CompilerServices;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using ClusterRas.Agent;
using ClusterRas.Local;
using ClusterRas.Options;
using ClusterRas.Security;

namespace ClusterRas.Node.Tests;

/// <summary>What <c>rasd --check</c> says about each of the option cases. ConfigTests gives the same cases to rasctl.</summary>
public sealed class OptionCaseTests : IDisposable
{
    private readonly string folder = Directory.CreateTempSubdirectory("options").FullName;

    public void Dispose() => Directory.Delete(folder, recursive: true);

    [Fact]
    public void EveryOption_HasAGoodAndABadCase()
    {
        var missing =
            from option in NodeOption.All.Union(AgentFile.Options)
            let isAgent = !NodeOption.All.Contains(option)
            let verdicts = OptionCase
                .All.Where(one => one.IsAgent == isAgent && one.Option == option.Name && one.Flags == "")
                .Select(one => one.Verdict)
            where !verdicts.Contains("good") || !verdicts.Contains("bad")
            select option.Name;

        missing.ShouldBeEmpty("add lines to tests/vectors/option-cases.txt");
    }

    [Fact]
    public void Check_GivesEachCaseItsVerdictAndMessages()
    {
        OptionCase.Prepare(folder);
        WriteCertificates();
        var results = OptionCase.All.Select(one => (Case: one, Problems: Check(one))).ToList();

        results
            .Where(one => (one.Case.Verdict == "good") != (one.Problems.Count == 0))
            .Select(one => $"{one.Case.Line}: {string.Join('\n', one.Problems)}")
            .ShouldBeEmpty();
        var text = new StringBuilder();
        foreach (var (one, problems) in results.Where(one => one.Problems.Count > 0))
        {
            problems.ShouldAllBe(problem => !problem.Contains("secret"));
            text.AppendJoin("\n    ", [one.Line, .. problems.Select(WithoutMemberList)]).Append('\n');
        }

        Verify(text.Replace(folder, "@").Replace($"\"{Dns.GetHostName()}\"", "HOST").ToString());
    }

    // The list would change with every new option.
    private static string WithoutMemberList(string problem) => problem.Split("; expected only version, ")[0];

    private static void Verify(string text, [CallerFilePath] string source = "")
    {
        var path = Path.Combine(Path.GetDirectoryName(source)!, "goldens", "rasd-check.txt");
        if (Environment.GetEnvironmentVariable("CLUSTERRAS_REWRITE_GOLDENS") is { Length: > 0 })
        {
            File.WriteAllText(path, text);
        }

        text.ShouldBe(File.ReadAllText(path), "run CLUSTERRAS_REWRITE_GOLDENS=1 ./x test node");
    }

    private List<string> Check(OptionCase one)
    {
        var root = new RootCommand();
        var commandLine = new NodeCommandLine(root, one.IsAgent);
        var parsed = root.Parse(["--config", one.Write(folder), .. one.Arguments(folder)]);
        parsed.Errors.ShouldBeEmpty(one.Line);
        List<string> problems = [];
        if (one.IsAgent)
        {
            _ = AgentOptions.Read(commandLine.Read(parsed), problems);
        }
        else
        {
            problems.AddRange(NodeOptionsReader.Read(commandLine.Read(parsed), isCheck: true).Problems);
        }

        return problems;
    }

    private void WriteCertificates()
    {
        var tls = Directory.CreateDirectory(Path.Combine(folder, "tls")).FullName;
        var root = CertificateAuthority.CreateRoot("lab");
        using var issuer = X509Certificate2.CreateFromPem(root.Certificate, root.Key);
        var authority = new CertificateAuthority(issuer, "lab");
        var node = authority.SignCertificate(authority.NewCredential(AccessRole.Node, "n1", TimeSpan.FromDays(1)), []);
        Write(PemFiles.Authorities, root.Certificate);
        Write(PemFiles.Revocations, authority.SignRevocations([]));
        Write(NodeCertificate.CertificateFile, node.Certificate);
        Write(NodeCertificate.KeyFile, node.Key);

        void Write(string name, string text)
        {
            File.WriteAllText(Path.Combine(tls, name), text);
            if (!OperatingSystem.IsWindows())
            {
                File.SetUnixFileMode(Path.Combine(tls, name), UnixFileMode.UserRead);
            }
        }
    }
}
