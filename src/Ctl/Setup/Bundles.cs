using ClusterRas.Security;

namespace ClusterRas.Ctl.Setup;

/// <summary>The directories beside a <see cref="CaDirectory"/>: one per node, to be copied to /etc/clusterras, and one for the administrator.</summary>
internal sealed class Bundles(CaDirectory ca)
{
    public const string DirectoryDefault = "cluster";
    public const string CaName = "ca";
    public const string AdminName = "admin";

    private readonly string root = Path.GetFullPath(Path.Combine(ca.Path, ".."));

    public string Admin => Path.Combine(root, AdminName);

    public string Of(string node) => Path.Combine(root, node is CaName or AdminName ? $"{node}.node" : node);

    public string TlsOf(string node) => Path.Combine(Of(node), "tls");

    public void WriteNode(string node, int days)
    {
        ca.IssueCertificate(TlsOf(node), AccessRole.Node, node, days);
        Copy(CaDirectory.TopologyName, Of(node));
        Copy(CaDirectory.ClusterKeyName, Of(node));
        SetupFiles.Write(
            Of(node),
            "rasd.json",
            $$"""
            {
              "version": 1,
              "node": "{{node}}",
              "topology": "topology.json",
              "cluster_key": "cluster.key",
              "tls": "tls",
              "data": "/var/lib/clusterras",
              "sources": ["all"],
              "events": ["all"]
            }

            """
        );
    }

    public void WriteClient(string directory, AccessRole role, string name, int days)
    {
        ca.IssueCertificate(directory, role, name, days);
        Copy(CaDirectory.TopologyName, directory);
    }

    /// <summary>Updates the CA file and revocation list in the bundles that are still here.</summary>
    public void UpdateTrust() => Existing(TlsOf).ForEach(ca.CopyTrustTo);

    public void UpdateTopology() => Existing(Of).ForEach(directory => Copy(CaDirectory.TopologyName, directory));

    private List<string> Existing(Func<string, string> directoryOf) =>
        [.. ca.Topology.Nodes.Select(node => directoryOf(node.Name)).Append(Admin).Where(Directory.Exists)];

    private void Copy(string name, string directory) => SetupFiles.Write(directory, name, ca.Read(name));
}
