using ClusterRas.E2e.Fixture;

namespace ClusterRas.E2e.Kdump;

/// <summary>Dropbear on the switch, with one unprivileged account that exists only in its mount namespace.</summary>
internal static class SshServer
{
    public static string Login => $"dump@{Network.Address(Network.Router, 0)}";

    public static string Target => $"{Login}:/run/dump/crash";

    /// <param name="directory">What <see cref="Target"/> leads to.</param>
    public static async Task StartAsync(Cluster cluster, string directory, string publicKey)
    {
        var log = cluster.StartServer(
            "dropbear",
            "unshare",
            "--mount",
            "sh",
            "-ec",
            """
            mount -t tmpfs -o mode=755 none /run
            mkdir -p /run/dump/.ssh /run/dump/crash
            mount --bind "$0" /run/dump/crash
            echo "$1" >/run/dump/.ssh/authorized_keys
            chown -R 65534:65534 /run/dump
            echo dump:x:65534:65534::/run/dump:/bin/sh >/run/passwd
            mount --bind /run/passwd /etc/passwd
            dropbearkey -t ed25519 -f /run/host-key
            exec dropbear -F -E -s -r /run/host-key
            """,
            directory,
            publicKey
        );
        await Check.UntilAsync(() => log.Find("Not backgrounding") is not null, "dropbear to start");
    }
}
