namespace ClusterRas.Protocol;

/// <summary>A way to reach a machine that does not depend on its operating system.</summary>
public enum AccessKind
{
    /// <summary>Not set; refused.</summary>
    None = 0,

    /// <summary>Its BMC.</summary>
    Bmc = 1,

    /// <summary>Its serial console.</summary>
    Console = 2,
}

/// <summary>Whether a BMC or console belongs to the node that the inventory says.</summary>
public enum ProofState
{
    /// <summary>Not set; refused.</summary>
    None = 0,

    /// <summary>The test was inconclusive.</summary>
    Unverified = 1,

    /// <summary>The test showed that it belongs to the node.</summary>
    Verified = 2,

    /// <summary>An operator has confirmed that it belongs to the node.</summary>
    Vouched = 3,

    /// <summary>It belongs to another machine.</summary>
    Wrong = 4,
}

/// <summary>The result of testing a BMC or console while its node was healthy.</summary>
/// <param name="Target">The BMC or console server that was tested.</param>
/// <param name="Reason">What was seen, for the operator.</param>
public sealed record AccessProof(AccessKind Kind, string Target, ProofState State, string Reason)
{
    /// <summary>Longest text, in characters.</summary>
    public const int TextLengthMax = 300;

    /// <summary>The boot whose marker arrived; zero if the proof does not rest on a marker.</summary>
    /// <remarks>A marker is a test line with the boot id. The node prints it on request, so a console that shows it is that node's.</remarks>
    public BootId Boot { get; init; }

    /// <summary>The SMBIOS UUID of the machine for which the proof holds across reboots; empty if unknown.</summary>
    public string SystemUuid { get; init; } = "";

    /// <summary>What the BMC gave as its system GUID, so that another BMC at the same address is noticed.</summary>
    public string BmcGuid { get; init; } = "";

    /// <summary>The console echoed typing while the node was healthy. Only then does a missing echo later indicate a hang.</summary>
    public bool Echoes { get; init; }

    /// <summary>Whether its fields are within the limits of a log entry.</summary>
    public bool IsValid =>
        Kind is AccessKind.Bmc or AccessKind.Console
        && State is >= ProofState.Unverified and <= ProofState.Wrong
        && Math.Max(Target.Length, Reason.Length) <= TextLengthMax
        && Math.Max(SystemUuid.Length, BmcGuid.Length) <= BootDetails.MaxFieldBytes;
}

/// <summary>A proof and its log entry.</summary>
public sealed record ProofRecord(LogIndex Index, AccessProof Proof);
