using System.Globalization;
using System.Numerics;
using ClusterRas.Codec;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Storage;

/// <summary>Parses an event's detail as releases up to 0.4.0 printed it: <c>LinkChange { PortId = 0, Cna = 1, Up = False }</c>.</summary>
internal static class PrintedDetail
{
    /// <summary>Whatever has no such form is the sender's own text.</summary>
    public static EventDetail Parse(string text)
    {
        try
        {
            return Typed(text) ?? new EventDetail.Text(FreeText.Clip(text));
        }
        catch (Exception error) when (error is FormatException or OverflowException)
        {
            return new EventDetail.Text(FreeText.Clip(text));
        }
    }

    private static EventDetail? Typed(string text) =>
        text.Split([" { ", " = ", ", ", " }"], StringSplitOptions.None) switch
        {
            [
                "OutOfMemory",
                "NumaNodes",
                ['[', .. var nodes, ']'],
                "Sync",
                var sync,
                "TimeoutMs",
                var timeout,
                "Reason",
                var reason,
                "",
            ] => new EventDetail.OutOfMemory(
                [
                    .. nodes
                        .Split(',', StringSplitOptions.RemoveEmptyEntries)
                        .Take(CodecLimits.NumaNodesMax)
                        .Select(Number<int>),
                ],
                bool.Parse(sync),
                Number<int>(timeout),
                Number<int>(reason)
            ),
            [
                "MemoryFault",
                "PhysicalAddress",
                var address,
                "MemoryType",
                var type,
                "WithKill",
                var kill,
                "RawType",
                var raw,
                "",
            ] => new EventDetail.MemoryFault(
                Number<ulong>(address),
                Number<int>(type),
                bool.Parse(kill),
                Number<int>(raw)
            ),
            ["LinkChange", "PortId", var port, "Cna", var cna, "Up", var up, ""] => new EventDetail.LinkChange(
                Number<int>(port),
                new Cna(Number<uint>(cna)),
                bool.Parse(up)
            ),
            _ => null,
        };

    private static T Number<T>(string text)
        where T : INumber<T> => T.Parse(text, CultureInfo.InvariantCulture);
}
