namespace ClusterRas.Protocol;

/// <summary>A report that this node has witnessed, and the progress of its delivery and ack.</summary>
internal sealed class ReportCase(long order, Report report, DeviceRef? device)
{
    /// <summary>Its position in the order of arrival.</summary>
    public long Order => order;

    public Report Report => report;

    /// <summary>The open device file that last delivered this record; null if it came from a caller, or that file is unknown.</summary>
    public DeviceRef? Device { get; set; } = device;

    /// <summary>The device that last delivered it, regardless of reopening; null if it came from a caller.</summary>
    public int? ReadFrom { get; set; }

    /// <summary>There is no open file to write an ack to, until a new copy of the record is read (D1).</summary>
    public bool LostDevice { get; set; }

    /// <summary>The master's answer; null: none yet.</summary>
    public Message.Answering? Answer { get; set; }

    /// <summary>The result of the release, which is the attempt to ack the waiting kernel or caller; null until there is one.</summary>
    public ReleaseOutcome? Outcome { get; set; }

    /// <summary>What was left of the window at the release.</summary>
    public long? LeftAtReleaseMs { get; set; }

    /// <summary>
    /// The time of the last ack, moved forward by a pause or a reopened device. Identical records are ignored for a short time after it,
    /// because the kernel leaves one copy behind, and acking that would release a later event (D3).
    /// </summary>
    public Instant? AckedAt { get; set; }

    /// <summary>When a release was handed to the I/O layer; null if none is in progress.</summary>
    public Instant? ReleasingSince { get; set; }

    /// <summary>The window ended without an answer, and the source has been told. The report is then resent less often.</summary>
    public bool WindowIsOver { get; set; }

    /// <summary>
    /// How often it is in the queue of finished reports. A late copy can make it finish again, and it is forgotten only when its last
    /// entry leaves that queue.
    /// </summary>
    public int Ends { get; set; }

    /// <summary>When to resend the report or its outcome.</summary>
    public Instant SendAt { get; set; }

    /// <summary>When the other voters get their first copy; never: they have it, or the master has answered.</summary>
    public Instant CopyAt { get; set; } = Instant.Never;
}
