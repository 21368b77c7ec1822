using System.Text;

namespace ClusterRas.Evidence.Doctor;

/// <summary>What the module can do with a target's interface: <c>enum cras_link_state</c>.</summary>
public enum ModuleLinkState
{
    /// <summary>netpoll is not set up; writing the configuration tries again.</summary>
    Detached,

    /// <summary>It can send and receive.</summary>
    Ready,

    /// <summary>It cannot receive in a panic.</summary>
    SendOnly,

    /// <summary>It is down, or has no carrier.</summary>
    Down,

    /// <summary>It cannot send in a panic.</summary>
    NoNetpoll,
}

/// <summary><c>enum cras_test_outcome</c>.</summary>
public enum SelfTestOutcome
{
    /// <summary>The target has not been tested.</summary>
    None,

    /// <summary>The answer came on a NIC that a panic polls.</summary>
    Passed,

    /// <summary>No answer came.</summary>
    Unanswered,

    /// <summary>The answer came on an interface that cannot receive in a panic.</summary>
    NotPolled,
}

/// <summary>The last self-test of one target: <c>struct cras_test</c>.</summary>
/// <param name="Interface">On which the answer came.</param>
public readonly record struct SelfTest(SelfTestOutcome Outcome, int Interface, TimeSpan Age)
{
    /// <summary>The <see cref="Age"/> of a result that a NIC's change has outdated.</summary>
    public static readonly TimeSpan Outdated = TimeSpan.FromSeconds(uint.MaxValue);

    public bool HasFailed => Outcome is not (SelfTestOutcome.None or SelfTestOutcome.Passed);

    /// <summary>A clause to append to a finding; empty: it has never passed.</summary>
    public static string DescribeLastPass(long unixMs) =>
        unixMs > 0 ? $"; the self-test last passed at {DateTimeOffset.FromUnixTimeMilliseconds(unixMs):u}" : "";
}

/// <summary>What a target is: <c>struct cras_label</c>.</summary>
/// <param name="Interface">On which the frames to the peer leave.</param>
public sealed record ModuleLabel(int Interface, string Peer);

/// <summary><c>struct cras_status</c> in native/kmod/config.h.</summary>
/// <param name="Cookie">Identifies the configuration that the module has.</param>
/// <param name="Links">By target.</param>
/// <param name="Tests">By target.</param>
/// <param name="SelfTestUnixMs">When a self-test last passed; 0: never.</param>
public sealed record ModuleStatus(
    ulong Cookie,
    ModuleLinkState[] Links,
    SelfTest[] Tests,
    bool IsTesting,
    long SelfTestUnixMs
)
{
    public const string Unsupported = "the loaded module is from a release that this one does not support";
    public const string Reload = "install this release's module and reload it: rmmod clusterras && modprobe clusterras";

    /// <summary>The size of the module's target table.</summary>
    public const int TargetsMax = 16;

    public const int Length = LabelsOffset + (LabelLength * TargetsMax);

    private const int Version = 1;
    private const int LinksOffset = 16;
    private const int TestsOffset = 48;
    private const int TestLength = 12;
    private const int LabelsOffset = TestsOffset + (TestLength * TargetsMax);
    private const int LabelLength = 68;

    /// <summary>By target.</summary>
    public ModuleLabel[] Labels { get; init; } = [];

    /// <summary>Null: the format is <see cref="Unsupported"/>. Older modules write a shorter status.</summary>
    public static ModuleStatus? Parse(byte[] bytes)
    {
        if (bytes.Length < Length || BitConverter.ToInt32(bytes) != Version)
        {
            return null;
        }

        var count = Math.Clamp(BitConverter.ToInt32(bytes, 4), 0, TargetsMax);
        return new(
            BitConverter.ToUInt64(bytes, 8),
            [.. bytes.Skip(LinksOffset).Take(count).Select(state => (ModuleLinkState)state)],
            [.. bytes.Skip(TestsOffset).Chunk(TestLength).Take(count).Select(ReadTest)],
            IsTesting: BitConverter.ToInt32(bytes, 36) != 0,
            SelfTestUnixMs: 1000 * BitConverter.ToInt64(bytes, 40)
        )
        {
            Labels = [.. bytes.Skip(LabelsOffset).Chunk(LabelLength).Take(count).Select(ReadLabel)],
        };
    }

    /// <summary>The target can receive in a panic, and has passed its last self-test.</summary>
    public bool HasPassed(int target) =>
        Links[target] == ModuleLinkState.Ready && Tests[target].Outcome == SelfTestOutcome.Passed;

    private static ModuleLabel ReadLabel(byte[] bytes) =>
        new(BitConverter.ToInt32(bytes), Encoding.ASCII.GetString(bytes.AsSpan(sizeof(int))).Split('\0')[0]);

    private static SelfTest ReadTest(byte[] bytes) =>
        new(
            (SelfTestOutcome)BitConverter.ToInt32(bytes),
            BitConverter.ToInt32(bytes, 4),
            TimeSpan.FromSeconds((long)BitConverter.ToUInt32(bytes, 8))
        );
}
