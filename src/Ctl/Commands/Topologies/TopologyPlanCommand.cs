using System.CommandLine;
using ClusterRas.Ctl.Inventory;
using ClusterRas.Ctl.TopologyFiles;
using ClusterRas.Fabric;

namespace ClusterRas.Ctl.Commands.Topologies;

/// <summary><c>rasctl topology plan</c>.</summary>
internal static class TopologyPlanCommand
{
    public static Command Create(Surroundings surroundings)
    {
        var file = TopologyArguments.File(
            "INVENTORY",
            "A CSV file, or lines of NAME ADDRESS [ADDRESS] or NAME EID [EID] [CNA]"
        );
        var cluster = TopologyArguments.Cluster();
        var control = TopologyArguments.Control();
        var grpc = TopologyArguments.Grpc();
        var limit = TopologyArguments.Limit();
        var output = TopologyArguments.Output();
        var force = TopologyArguments.Force();
        var command = new Command("plan", "Create a topology from a host list or spreadsheet export.")
        {
            file,
            cluster,
            control,
            grpc,
            limit,
            output,
            force,
        };
        command.SetAction(parsed =>
        {
            var path = parsed.GetValue(file)!;
            var options = new InventoryOptions(
                parsed.GetValue(cluster),
                TopologyArguments.Names("--control", parsed.GetValue(control)),
                TopologyArguments.Located("--grpc", parsed.GetValue(grpc))
            );
            var reading = TopologyLoader.TryReadBytes(path, out var bytes, out var problem)
                ? HostInventory.Read(SourceText.Decode(path, bytes), options, TopologyArguments.LimitOf(parsed, limit))
                : new TopologyReading.Refused([problem]);
            return TopologyOutput.Write(reading, parsed.GetValue(output), parsed.GetValue(force), surroundings);
        });
        return command;
    }
}
