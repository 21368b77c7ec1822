using ClusterRas.Etcd;
using ClusterRas.Options;

namespace ClusterRas.Node;

/// <summary>Validates the etcd options and the files that they name.</summary>
internal static class EtcdOptionsReader
{
    public static EtcdSettings? Read(RawOptions raw, List<string> problems)
    {
        var settings = EtcdSettings.Read(
            name => raw.List(name),
            (name, fault, expected) => problems.Add($"{raw.NameOf(name)} {fault}; expected {expected}")
        );
        if (settings is not null && EtcdCredentials.Problem(settings) is { } problem)
        {
            problems.Add(problem);
        }

        return settings;
    }
}
