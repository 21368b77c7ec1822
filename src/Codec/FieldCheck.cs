using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Codec;

/// <summary>Turns foreign numbers and texts into our types. After the first refusal values mean nothing.</summary>
public struct FieldCheck
{
    /// <summary>Why the bytes are refused; null: not yet.</summary>
    public string? Refusal { get; private set; }

    public void Refuse(string reason) => Refusal ??= reason;

    public NodeId Node(bool isSet, uint value, string field)
    {
        if (!isSet || value >= Limits.NodeCountMax)
        {
            Refuse(isSet ? $"{field} is {value}: no node" : $"{field} is not set");
        }

        return new NodeId((int)(value % Limits.NodeCountMax));
    }

    /// <summary>A member or an agent.</summary>
    public NodeId Monitored(bool isSet, uint value, string field) =>
        value is >= Limits.NodeCountMax and <= int.MaxValue && isSet
            ? new NodeId((int)value)
            : Node(isSet, value, field);

    public NodeId Agent(uint value, string field)
    {
        if (value < Limits.NodeCountMax)
        {
            Refuse($"{field} is {value}: no agent");
        }

        return Monitored(true, value, field);
    }

    public Die Die(uint value)
    {
        if (value >= Limits.DieCountMax)
        {
            Refuse($"die is {value}");
        }

        return new Die((int)(value & 1));
    }

    public Term Term(ulong value) => new(Signed(value, "term"));

    /// <summary>A recovery's number; there is none without.</summary>
    public long Epoch(ulong value)
    {
        if (value is 0 or > RecoveryPlan.EpochMax)
        {
            Refuse($"recovery epoch is {value}");
        }

        return (long)Math.Min(value, RecoveryPlan.EpochMax);
    }

    public LogIndex Index(ulong value, string field) => new(Signed(value, field));

    public IncidentId Incident(ulong value)
    {
        if (value == 0)
        {
            Refuse("incident is not set");
        }

        return new IncidentId(Index(value, "incident"));
    }

    public int BootCounter(uint value)
    {
        if (value > BootIdentity.CounterMax)
        {
            Refuse($"tag is {value}");
        }

        return (int)Math.Min(value, BootIdentity.CounterMax);
    }

    /// <summary>A count of our own that fits an int.</summary>
    public int Count(uint value, string field)
    {
        if (value > int.MaxValue)
        {
            Refuse($"{field} is {value}");
        }

        return (int)(value & int.MaxValue);
    }

    public long DurationMs(ulong value, string field)
    {
        if (value > CodecLimits.DurationMsMax)
        {
            Refuse($"{field} is {value}");
        }

        return (long)Math.Min(value, CodecLimits.DurationMsMax);
    }

    public long? DurationMs(bool isSet, ulong value, string field) => isSet ? DurationMs(value, field) : null;

    public EventKind Kind(ClusterRas.Wire.V1.EventKind value) =>
        (EventKind)Choice((int)value, (int)EventKind.Scheduler, "kind");

    public ReportOrigin Origin(ClusterRas.Wire.V1.ReportDoor value) =>
        (ReportOrigin)Choice((int)value, (int)ReportOrigin.CrashKernel, "door");

    /// <summary>The vocabulary's zero is a real value, so the wire's numbers are one higher.</summary>
    public Waiter Waiter(ClusterRas.Wire.V1.Waiter value) =>
        (Waiter)(Choice((int)value, (int)Protocol.Waiter.Ours + 1, "waiter") - 1);

    public Verdict Verdict(ClusterRas.Wire.V1.Verdict value) =>
        (Verdict)Choice((int)value, (int)Protocol.Verdict.UnknownVictim, "verdict");

    public ReleaseOutcome Outcome(ClusterRas.Wire.V1.ReleaseOutcome value) =>
        (ReleaseOutcome)Choice((int)value, (int)ReleaseOutcome.NobodyWaits, "outcome");

    public CloseReason CloseReason(ClusterRas.Wire.V1.CloseReason value) =>
        (CloseReason)Choice((int)value, (int)Protocol.CloseReason.HeardAgain, "reason");

    public NotificationMoment NotificationMoment(ClusterRas.Wire.V1.NoticeMoment value) =>
        value is ClusterRas.Wire.V1.NoticeMoment.Annotated or ClusterRas.Wire.V1.NoticeMoment.Reminder
            ? (NotificationMoment)value
            : (NotificationMoment)Choice((int)value, (int)Protocol.NotificationMoment.Diagnosed, "moment");

    public NotificationStage NotificationStage(ClusterRas.Wire.V1.NoticeStage value) =>
        (NotificationStage)Choice((int)value, (int)Protocol.NotificationStage.Inhibited, "stage");

    public GroupCause GroupCause(ClusterRas.Wire.V1.GroupCause value) =>
        value == ClusterRas.Wire.V1.GroupCause.NonVoter
            ? Protocol.GroupCause.NonVoter
            : (GroupCause)Choice((int)value, (int)Protocol.GroupCause.Undone, "group cause");

    public HandlerOutcome HandlerOutcome(ClusterRas.Wire.V1.HandlerOutcome value) =>
        (HandlerOutcome)Choice((int)value, (int)Protocol.HandlerOutcome.Unknown, "handler outcome");

    public string Name(string value, string field)
    {
        if (!DnsLabel.IsValid(value))
        {
            Refuse($"{field} is not {DnsLabel.Form}");
        }

        return value;
    }

    public string Text(string value, string field)
    {
        if (value.Length > CodecLimits.TextLengthMax)
        {
            Refuse($"{field} has {value.Length} characters");
        }

        return value;
    }

    public string Digest(string value, string field = "topology digest")
    {
        if (value.Length != CodecLimits.DigestLength || value.AsSpan().ContainsAnyExcept(HexDigits))
        {
            Refuse($"{field} is not 64 hex digits");
        }

        return value;
    }

    /// <summary>False, with a refusal, where a list is longer than anybody of ours sends.</summary>
    public bool Fits(int count, int max, string field)
    {
        if (count <= max)
        {
            return true;
        }

        Refuse($"{count} {field}, more than {max}");
        return false;
    }

    private static readonly System.Buffers.SearchValues<char> HexDigits = System.Buffers.SearchValues.Create(
        "0123456789abcdef"
    );

    private long Signed(ulong value, string field)
    {
        if (value > long.MaxValue)
        {
            Refuse($"{field} is {value}");
        }

        return (long)(value & long.MaxValue);
    }

    private int Choice(int value, int max, string field)
    {
        if (value is > 0 && value <= max)
        {
            return value;
        }

        Refuse(value == 0 ? $"{field} is not set" : $"{field} is {value}: not known here");
        return 1;
    }
}
