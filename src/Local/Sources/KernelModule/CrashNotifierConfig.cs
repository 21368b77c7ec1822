using System.Net;
using ClusterRas.Fabric;
using static System.FormattableString;

namespace ClusterRas.Local.Sources.KernelModule;

/// <summary>The settings of the crash-kernel notifier. The other side is native/crash-notify/settings.c.</summary>
internal static class CrashNotifierConfig
{
    /// <summary>The text does not depend on health or mastership, because a change can cost an initramfs rebuild.</summary>
    public static string Format(IArmingView view, Func<string, IPAddress[]> resolve)
    {
        // Voters first: no ack is possible unless most of them are up.
        var peers =
            from peer in view.Peers
            orderby view.IsVoter(peer.Id) descending
            from die in peer.Dies
            from address in resolve(die.Grpc.Host)
                .Where(address => !address.IsIPv6LinkLocal)
                .OrderBy(address => address.ToString(), StringComparer.Ordinal)
                .DistinctBy(address => address.AddressFamily)
            select Invariant($"peer {peer.Id.Value} {address} {die.Grpc.Port} {peer.Name}\n");
        return Invariant(
            $"""
            # Written by rasd. The key is valid only for this node and boot.
            node {view.Node.Value}
            boot {view.Boot.Id.Value:x32}
            counter {view.Boot.Counter}
            key {Convert.ToHexStringLower(view.Key)}
            window_ms {view.Windows.PanicMs ?? BlockingTimeouts.MsDefault}
            {string.Concat(peers.Take(ModuleConfig.TargetsMax).Order(StringComparer.Ordinal))}
            """
        );
    }
}
