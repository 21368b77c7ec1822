using System.CommandLine;
using ClusterRas.Ctl.Asking;

namespace ClusterRas.Ctl.Kdump;

/// <summary>The <c>rasctl kdump</c> group.</summary>
internal static class KdumpCommands
{
    public static Command Create(AskingOptions asking, Surroundings surroundings) =>
        new("kdump", "Manage kernel crash dumps.")
        {
            new KdumpSetupCommand(asking, surroundings).Create(),
            new Serial.KdumpTestCommand(asking, surroundings).Create(),
        };
}
