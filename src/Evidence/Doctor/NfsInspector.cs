using System.Net.Sockets;
using ClusterRas.Evidence.Kdump;
using static ClusterRas.Evidence.Doctor.Finding;

namespace ClusterRas.Evidence.Doctor;

/// <summary>Examines an NFS target without mounting it.</summary>
internal static class NfsInspector
{
    private const int DumpsMax = 32;
    private const string UseProbe = "run rasctl doctor --probe on the node as root, which mounts the export";

    public static string ExportFix(KdumpTarget target) =>
        $"on {target.Host}, start the NFS server, open its port and export {target.Export} to this node";

    public static TargetState Inspect(Machine machine, Func<string, bool> isOwnDump)
    {
        var target = machine.Target;
        var server = $"{target.Host} port {machine.Options.NfsPort}";
        var state = new TargetState(Ok($"{server} answers"))
        {
            Gap = Unknown("the server does not report it", UseProbe),
        };
        try
        {
            using var client = NfsClient.Connect(target.Host!, machine.Options.NfsPort, machine.Deadline);
            var directory = Path.Join(target.Export, target.Path);
            var hasExport = false;
            try
            {
                client.CanCreateIn(target.Export!);
                hasExport = true;
                state = state with { IsWritable = client.CanCreateIn(directory), Exists = true };
                state = state with { FreeBytes = client.FreeBytes(directory) };
                var dumps = client
                    .List(directory)
                    .Where(entry => isOwnDump(entry.Path))
                    .OrderByDescending(entry => entry.Modified)
                    .Take(DumpsMax);
                return state with { Files = [.. dumps.SelectMany(dump => ListDump(client, directory, dump.Path))] };
            }
            catch (NfsException error)
                when (state.Exists is null && error.Status is NfsException.NoEntry or NfsException.NotDirectory)
            {
                // mount falls back to NFSv3, whose paths can differ from those of NFSv4.
                return hasExport || !client.ServesVersion3()
                    ? state with
                    {
                        Exists = false,
                    }
                    : state with
                    {
                        Gap = Unknown(
                            $"{target.Location} does not exist over NFSv4; NFSv3 was not tried",
                            $"create and export it, or {UseProbe}"
                        ),
                    };
            }
            catch (NfsException error)
                when (state.Exists is null
                    && client.HasReservedPort
                    && error.Status is NfsException.NotPermitted or NfsException.AccessDenied
                )
            {
                return new(Fail($"access to {TargetInspector.Describe(target)} is denied", ExportFix(target)));
            }
        }
        catch (SocketException error)
        {
            return new(Fail($"{server}: {error.Message}", ExportFix(target)));
        }
        catch (IOException error)
        {
            var gap = Unknown($"cannot query {server} with NFSv4.0: {error.Message}", UseProbe);
            return state.Exists is null ? new(gap) : state with { Gap = gap };
        }
    }

    private static IEnumerable<TargetFile> ListDump(NfsClient client, string directory, string name)
    {
        try
        {
            return client
                .List($"{directory}/{name}")
                .Take(100)
                .Select(file => file with { Path = $"{name}/{file.Path}" });
        }
        catch (NfsException error) when (error.Status is NfsException.NoEntry or NfsException.NotDirectory)
        {
            return [];
        }
    }
}
