using System.Security.Cryptography.X509Certificates;
using ClusterRas.Agent;
using ClusterRas.Codec;
using ClusterRas.Fabric;
using ClusterRas.Node.Sources.Tests;
using ClusterRas.Security;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterRas.Node.Tests;

public sealed class ServerTrustTests : IDisposable
{
    private readonly Scratch scratch = new();
    private readonly ServerContact contact = new();
    private readonly (string Certificate, string Key) oldCa = CertificateAuthority.CreateRoot("site");
    private readonly (string Certificate, string Key) newCa = CertificateAuthority.CreateRoot("site");

    public ServerTrustTests() => File.WriteAllText(scratch.Path("ca.crt"), oldCa.Certificate);

    private TrustStore Files => new(scratch.Path(""), "site");

    public void Dispose() => scratch.Dispose();

    [Fact]
    public void AnotherCasCertificate_IsAcceptedOnlyWhileAServerVouchesForIt()
    {
        var (trust, server) = (Open(boot: 1), Issue(newCa));
        Should.Throw<CredentialException>(() => trust.Verify(Files, server));
        Vouch(server, agoMs: 60_000);
        Should.Throw<CredentialException>(() => trust.Verify(Files, server));

        Vouch(server);

        trust.Verify(Files, server).Name.ShouldBe("s1");
        (trust.IsFileOutdated, trust.IsBehind).ShouldBe((true, true));
        Should.Throw<CredentialException>(() => trust.Verify(Files, Issue(newCa)));
        trust.Verify(Files, Issue(oldCa));
        trust.IsFileOutdated.ShouldBeFalse();
    }

    [Fact]
    public void Vouching_DoesNotExcuseARevocationOrAnotherCluster()
    {
        var (trust, revoked, foreign) = (Open(boot: 1), Issue(newCa), Issue(newCa, "other"));

        Vouch(revoked, agoMs: 1000);
        var files = Files.Revoking(new() { Serials = [Credential.Of(revoked).Serial] });
        Should.Throw<CredentialException>(() => trust.Verify(files, revoked)).Message.ShouldContain("revoked");
        Vouch(foreign);
        Should.Throw<CredentialException>(() => trust.Verify(Files, foreign)).Message.ShouldContain("cluster other");
    }

    [Fact]
    public async Task ALearnedCa_OutlastsAReboot_ButIsNotTakenFromAClonedDisk()
    {
        var trust = Open(boot: 1);
        trust.Learn(newCa.Certificate);
        await trust.File.FlushAsync();

        Open(boot: 1).HasSurvivedABoot.ShouldBeFalse();
        var rebooted = Open(boot: 2);
        rebooted.Verify(Files, Issue(newCa));
        (rebooted.HasSurvivedABoot, rebooted.IsFileOutdated, rebooted.IsBehind).ShouldBe((true, true, false));

        var clone = Open(boot: 2, "cn2");
        clone.HasSurvivedABoot.ShouldBeFalse();
        Should.Throw<CredentialException>(() => clone.Verify(Files, Issue(newCa)));
    }

    private static X509Certificate2 Issue((string Certificate, string Key) ca, string cluster = "site")
    {
        var authority = new CertificateAuthority(X509Certificate2.CreateFromPem(ca.Certificate, ca.Key), cluster);
        var credential = authority.NewCredential(AccessRole.Node, "s1", TimeSpan.FromDays(1));
        return X509Certificate2.CreateFromPem(authority.SignCertificate(credential, []).Certificate);
    }

    private ServerTrust Open(UInt128 boot, string name = "cn1") =>
        new(scratch.Path(""), name, boot, contact, NullLogger.Instance);

    private void Vouch(X509Certificate2 certificate, long agoMs = 0)
    {
        var (bytes, key) = (new byte[AgentHeartbeat.Length], new byte[32]);
        new AgentHeartbeatReply(new NodeId(1), new Die(0), (ulong)(ServerContact.NowMs - agoMs), null, 0)
        {
            Certificate = TrustStore.Fingerprint(certificate),
        }.Write(bytes, key);
        contact.Note(AgentHeartbeatReply.Read(bytes, key)!.Value);
    }
}
