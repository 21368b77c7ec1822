using System.Collections.Immutable;

namespace ClusterRas.Options;

/// <summary>The node options that select and reach etcd. <c>rasctl</c> uses the same flags.</summary>
public static class EtcdOptions
{
    public static readonly ListOption<Uri[]> EtcdUrls = new NodeOption(
        "etcd",
        "--etcd URL",
        "an etcd endpoint; keeps the election and the log in etcd instead of the embedded Raft",
        "a list of URLs such as https://HOST:2379, all http or all https",
        "none",
        "[\"https://etcd1:2379\", \"https://etcd2:2379\"]",
        "nothing is acked while etcd is unavailable"
    ).AsList(NodeOptionKind.Texts, EtcdSettings.ParseEndpoints);

    internal static readonly ValueOption<string> EtcdPrefix = new NodeOption(
        "etcd_prefix",
        "--etcd-prefix PREFIX",
        "the prefix of all etcd keys; the same for all clusters of a fleet",
        "up to 200 letters, digits and / . _ -",
        EtcdSettings.PrefixDefault,
        "\"/clusterras\"",
        "nodes with different prefixes form separate clusters and refuse each other"
    ).As(NodeOptionKind.Text, EtcdSettings.ParsePrefix);

    internal static readonly ValueOption<string?> EtcdCa = new NodeOption(
        "etcd_ca",
        "--etcd-ca FILE",
        "the CA certificates that verify etcd",
        "the path of a PEM file",
        "the system's trust store",
        "\"/etc/clusterras/etcd/ca.crt\"",
        "etcd's certificate is rejected"
    ).AsOptional(NodeOptionKind.Path);

    internal static readonly ValueOption<string?> EtcdCert = new NodeOption(
        "etcd_cert",
        "--etcd-cert FILE",
        "the client certificate for etcd",
        "the path of a PEM file",
        "none",
        "\"/etc/clusterras/etcd/client.crt\"",
        "an etcd with --client-cert-auth closes the connection"
    ).AsOptional(NodeOptionKind.Path);

    internal static readonly ValueOption<string?> EtcdKey = new NodeOption(
        "etcd_key",
        "--etcd-key FILE",
        "the private key of the etcd client certificate",
        "the path of an unencrypted PEM file",
        "none",
        "\"/etc/clusterras/etcd/client.key\"",
        "rasd does not start if it does not match the certificate"
    ).AsOptional(NodeOptionKind.Path);

    internal static readonly ValueOption<string?> EtcdUser = new NodeOption(
        "etcd_user",
        "--etcd-user NAME",
        "the etcd user, for password authentication",
        "a user name without a password",
        "none",
        "\"clusterras\"",
        "etcd rejects every request"
    ).AsOptional(NodeOptionKind.Text, EtcdSettings.ParseUser);

    internal static readonly ValueOption<string?> EtcdPasswordFile = new NodeOption(
        "etcd_password_file",
        "--etcd-password-file FILE",
        "the file with the etcd user's password",
        "the path of a file of one line",
        "none",
        "\"/etc/clusterras/etcd/password\"",
        "etcd rejects every request"
    ).AsOptional(NodeOptionKind.Path);

    /// <summary>All of them, in the order of the file.</summary>
    public static ImmutableArray<NodeOption> All { get; } =
    [EtcdUrls, EtcdPrefix, EtcdCa, EtcdCert, EtcdKey, EtcdUser, EtcdPasswordFile];
}
