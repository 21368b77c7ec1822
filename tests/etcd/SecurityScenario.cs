using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace ClusterRas.EtcdE2e;

/// <summary>An etcd that requires client certificates and passwords.</summary>
internal static class SecurityScenario
{
    public static async Task RunAsync(Lab lab)
    {
        await lab.CreateAsync(3, scheme: "https");
        await StartEtcdAsync(lab);
        var (trusted, password) = (lab.PathOf("trusted.crt"), lab.PathOf("password"));
        string[] tls =
        [
            .. lab.EtcdOptions,
            "--etcd-ca",
            trusted,
            "--etcd-cert",
            lab.PathOf("client.crt"),
            "--etcd-key",
            lab.PathOf("client.key"),
        ];
        lab.EtcdOptions = [.. tls, "--etcd-user", "ras", "--etcd-password-file", password];

        // Each fault shows in the status, and is repaired without a restart.
        var node = lab.Nodes[0];
        File.Copy(lab.PathOf("other-ca.crt"), trusted);
        await File.WriteAllTextAsync(password, "wrong-secret");
        lab.Boot(node);
        await lab.ProblemAsync(node, "certificate");
        File.Copy(lab.PathOf("ca.crt"), trusted, overwrite: true);
        await lab.ProblemAsync(node, "invalid user ID or password");
        await File.WriteAllTextAsync(password, "\uFEFFright-secret\r\n");
        await lab.ProblemAsync(node, "permission denied");
        await lab.Etcd.CtlAsync("user", "grant-role", "ras", "lab");

        // This one is identified by its certificate's common name.
        lab.Boot(lab.Nodes[1], [.. tls.Select(word => word.Replace("client.", "ras.", StringComparison.Ordinal))]);
        await lab.BootAllAsync();

        // A password change revokes all tokens.
        await Lab.RunAsync(
            0,
            "sh",
            [
                "-c",
                "echo new-secret | etcdctl \"$@\" user passwd ras --interactive=false",
                "sh",
                $"--endpoints={lab.Etcd.Endpoints}",
                .. lab.Etcd.CtlFlags,
            ]
        );
        await File.WriteAllTextAsync(password, "new-secret");
        await lab.PanicAsync(lab.Nodes[1], node);
        (await File.ReadAllTextAsync(node.LogPath)).ShouldNotContain("-secret");
    }

    private static async Task StartEtcdAsync(Lab lab)
    {
        using var ca = Issue(lab, "ca", null);
        Issue(lab, "other-ca", null).Dispose();
        foreach (var name in (string[])["server", "client", "ras", "root"])
        {
            Issue(lab, name, ca).Dispose();
        }

        var etcd = lab.Etcd;
        etcd.Flags =
        [
            "--client-cert-auth",
            "--bcrypt-cost=4",
            $"--trusted-ca-file={lab.PathOf("ca.crt")}",
            $"--cert-file={lab.PathOf("server.crt")}",
            $"--key-file={lab.PathOf("server.key")}",
        ];
        etcd.CtlFlags =
        [
            $"--cacert={lab.PathOf("ca.crt")}",
            $"--cert={lab.PathOf("root.crt")}",
            $"--key={lab.PathOf("root.key")}",
        ];
        await etcd.StartAsync();
        await etcd.CtlAsync("user", "add", "root:unused");
        await etcd.CtlAsync("user", "add", "ras:right-secret");
        await etcd.CtlAsync("role", "add", "lab");
        await etcd.CtlAsync("role", "grant-permission", "lab", "--prefix", "readwrite", Lab.Keys);
        await etcd.CtlAsync("auth", "enable");
    }

    private static X509Certificate2 Issue(Lab lab, string name, X509Certificate2? issuer)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(lab.Etcd.Address);
        request.CertificateExtensions.Add(
            issuer is null ? X509BasicConstraintsExtension.CreateForCertificateAuthority() : names.Build()
        );
        var certificate = issuer is null
            ? request.CreateSelfSigned(DateTimeOffset.UtcNow.AddHours(-1), DateTimeOffset.UtcNow.AddDays(1))
            : request.Create(issuer, issuer.NotBefore, issuer.NotAfter, RandomNumberGenerator.GetBytes(8));
        File.WriteAllText(lab.PathOf(name + ".crt"), certificate.ExportCertificatePem());
        File.WriteAllText(lab.PathOf(name + ".key"), key.ExportPkcs8PrivateKeyPem());
        return certificate;
    }
}
