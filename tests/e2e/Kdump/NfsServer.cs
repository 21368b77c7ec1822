using ClusterRas.E2e.Fixture;

namespace ClusterRas.E2e.Kdump;

/// <summary>nfs-ganesha on the switch, exporting one directory of the cluster.</summary>
internal static class NfsServer
{
    public static string Export => $"{Network.Address(Network.Router, 0)}:/dumps";

    public static string DirectoryOf(Cluster cluster) => Path.Combine(cluster.Home, "dumps");

    public static async Task StartAsync(Cluster cluster)
    {
        var state = Directory.CreateDirectory(Path.Combine(cluster.Home, "ganesha")).FullName;
        Directory.CreateDirectory(DirectoryOf(cluster));
        await File.WriteAllTextAsync(
            $"{state}/conf",
            $$"""
            NFS_CORE_PARAM { Protocols = 4; Enable_NLM = false; Enable_RQUOTA = false; Enable_UDP = false; }
            NFS_KRB5 { Active_krb5 = false; }
            NFSV4 { Graceless = true; Only_Numeric_Owners = true; RecoveryRoot = "{{state}}"; }
            EXPORT {
                Export_Id = 1; Path = "{{DirectoryOf(cluster)}}"; Pseudo = /dumps; Protocols = 4;
                Access_Type = RW; Squash = No_Root_Squash; SecType = sys; FSAL { Name = VFS; }
            }
            """
        );
        // An empty /run keeps it away from the host's system bus and rpcbind.
        var log = cluster.StartServer(
            "ganesha",
            "unshare",
            "--mount",
            "sh",
            "-ec",
            """mount -t tmpfs none /run; exec ganesha.nfsd -F -f "$0/conf" -p "$0/pid" -L STDERR""",
            state
        );
        await Check.UntilAsync(() => log.Find("NFS SERVER INITIALIZED|FATAL") is not null, "nfs-ganesha to start");
        Check.That(log.Find("FATAL") is null, "nfs-ganesha did not start");
    }

    /// <summary>Drops all traffic to the server once it has received this much.</summary>
    public static Task CutAfterAsync(int mebibytes) =>
        Child.RunAsync(
            "nft",
            $$"""
            add table ip nfs
            add chain ip nfs requests { type filter hook input priority 0; }
            add rule ip nfs requests tcp dport 2049 quota over {{mebibytes}} mbytes drop
            """
        );
}
