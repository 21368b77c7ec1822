using System.Globalization;
using System.Net;
using System.Numerics;

namespace ClusterRas.Fabric.Drafts;

/// <summary>Parses eids and CNAs, so that topology files, scripts and inventories give the same errors.</summary>
public static class AddressReader
{
    public const string EidForm = "8 groups of 4 hex digits, e.g. fd00:0000:0000:0000:0000:0000:0000:0001";

    public const string CnaForm = "a whole number, 0 to 16777214";

    public const string HostForm =
        "a host name or IP address with an optional port, e.g. n01.example, 10.0.0.1 or [fd00::1]:7400";

    /// <summary>A network address with an optional port; null, with a problem, if it is invalid.</summary>
    public static Located<HostPort>? ReadHost(string owner, Located<string> text, int defaultPort, ProblemList problems)
    {
        if (HostPort.Refusal(HostPort.WithPort(text.Value, defaultPort), out var address) is not { } reason)
        {
            return new Located<HostPort>(address, text.At);
        }

        problems.Add(
            text.At,
            TopologyProblemCode.Address,
            $"{owner}: address {Spelling.Shown(text.Value)} {reason}",
            HostForm,
            "write the address at which the other nodes reach it"
        );
        return null;
    }

    /// <summary>Parses an eid in its full form of 39 characters. Adds a problem and returns null if it is invalid or all zero.</summary>
    /// <param name="owner">The node or DIE to name in the problem.</param>
    public static Located<Eid>? ReadEid(string owner, Located<string> text, ProblemList problems)
    {
        if (Eid.TryParse(text.Value, out var eid))
        {
            return Judge(owner, new Located<Eid>(eid, text.At), problems);
        }

        var length =
            text.Value.Length == Eid.TextLength
                ? ""
                : string.Create(CultureInfo.InvariantCulture, $" ({text.Value.Length} characters, not 39)");

        // "ip address" prints the short form, so suggest the full one.
        problems.Add(
            text.At,
            TopologyProblemCode.EidForm,
            $"{owner}: eid {Spelling.Shown(text.Value)} is not in full form{length}",
            EidForm,
            FullOf(text.Value.Trim()) is { } full ? $"write {full}"
                : text.Value.Length == 0 ? "remove the separator before it, or write the eid"
                : "write the eid of this DIE"
        );
        return null;
    }

    /// <summary>Parses an eid in any IPv6 notation, such as <c>fd00::1</c>.</summary>
    public static Located<Eid>? ReadShortEid(string owner, Located<string> text, ProblemList problems)
    {
        if (FullOf(text.Value) is { } eid)
        {
            return Judge(owner, new Located<Eid>(eid, text.At), problems);
        }

        problems.Add(
            text.At,
            TopologyProblemCode.EidForm,
            $"{owner}: eid {Spelling.Shown(text.Value)} is not in IPv6 notation",
            "an eid such as fd00::1",
            "write the eid of this DIE"
        );
        return null;
    }

    /// <summary>Validates a CNA. Adds a problem and returns null if it is invalid or the broadcast address.</summary>
    /// <param name="owner">The node to name in the problem.</param>
    /// <param name="text">The input, as the problem shows it.</param>
    /// <param name="value">The parsed number; null if the text is not a number.</param>
    public static Located<Cna>? ReadCna(
        string owner,
        Located<string> text,
        BigInteger? value,
        ProblemList problems,
        string expected = CnaForm,
        string advice = "write the node's CNA"
    )
    {
        if (value is { } number && number >= 0 && number <= Cna.Max)
        {
            return new Located<Cna>(new Cna((uint)number), text.At);
        }

        var isEveryone = value == Cna.Max + 1;
        problems.Add(
            text.At,
            isEveryone ? TopologyProblemCode.CnaBroadcast : TopologyProblemCode.CnaRange,
            isEveryone
                ? $"{owner}: cna {text.Value} (0xffffff) is the broadcast address"
                : $"{owner}: cna is {text.Value}",
            expected,
            advice
        );
        return null;
    }

    private static Located<Eid>? Judge(string owner, Located<Eid> eid, ProblemList problems)
    {
        if (eid.Value != Eid.None)
        {
            return eid;
        }

        problems.Add(
            eid.At,
            TopologyProblemCode.EidUnset,
            $"{owner}: eid is all zero, which means \"not set\"",
            EidForm,
            "write the eid of this DIE"
        );
        return null;
    }

    private static Eid? FullOf(string text) =>
        text.Contains(':', StringComparison.Ordinal)
        && !text.Contains('%', StringComparison.Ordinal)
        && IPAddress.TryParse(text, out var address)
        && address.GetAddressBytes() is { Length: 16 } bytes
            ? Eid.FromBytes(bytes)
            : null;
}
