using System.Collections.Immutable;

namespace ClusterRas.Protocol;

/// <summary>The points at which the cluster has lost part of its log: restores, quorum recoveries and an empty start, in which servers
/// without data replace an earlier cluster (S21).</summary>
/// <remarks>Log indexes leave the cluster, for example as incident ids in notifications and in Slurm. The log skips ahead at each such
/// point, so that it never reuses an index of the lost part.</remarks>
public sealed record LostHistory
{
    /// <summary>Far more entries than a cluster commits per second, on average.</summary>
    private const long IndexesPerMs = 10;

    /// <summary>2027-01-01. Counting from here keeps the indexes short.</summary>
    private const long EpochUnixMs = 1_798_761_600_000;

    /// <summary>The end of the year 9999.</summary>
    private const long UnixMsMax = 253_402_300_799_999;

    private const long SkippedWithoutClock = 1_000_000_000;

    /// <summary>A new cluster accepts tokens from this long before its bootstrap, since an installation may create them first.</summary>
    private const long InstallationMs = 24 * 60 * 60 * 1000;

    public static LostHistory None { get; } = new();

    /// <summary>The entry with which the log continued after the latest loss; null: nothing was lost.</summary>
    public Entry? Latest => Entries.IsEmpty ? null : Entries[^1];

    /// <summary>The index of <see cref="Latest"/>; zero: nothing was lost.</summary>
    public LogIndex ResumedAt => Latest?.Index ?? default;

    /// <summary>When the log continued after the latest loss; null: nothing was lost, or the time was not recorded.</summary>
    public long? UnixMs => Latest?.UnixMs ?? (Latest?.Payload as EntryPayload.Recovered)?.Audit.UnixMs;

    /// <summary>People's tokens and console sessions from before this time have ended, because their revocation may be lost. 0: none have.</summary>
    public long CredentialsEndedUnixMs { get; private init; }

    /// <summary>The servers were emptied and bootstrapped by themselves, and no admin has accepted the loss yet.</summary>
    public bool IsUnconfirmed => Unconfirmed is not null;

    /// <summary>How that loss was noticed; null: none waits for an admin.</summary>
    public AuditDetails? Unconfirmed { get; private init; }

    /// <summary>The log is known to replace a lost ledger, so an agent from an earlier cluster does not reveal a new loss.</summary>
    public bool ReplacesLedger { get; private init; }

    /// <summary>An admin has ordered an empty start, and the log has not skipped ahead yet.</summary>
    internal bool MustSkipAhead => ReplacesLedger && Entries.IsEmpty;

    /// <summary>The entries that a snapshot must keep.</summary>
    internal IEnumerable<LogIndex> Retained => Entries.Select(static entry => entry.Index).Concat(Confirmations);

    /// <summary>The first entry after each loss, oldest first.</summary>
    private ImmutableList<Entry> Entries { get; init; } = [];

    /// <summary>The entries with which an admin accepted a loss. Without them, a replayed snapshot would show it as unconfirmed
    /// again.</summary>
    private ImmutableList<LogIndex> Confirmations { get; init; } = [];

    /// <summary>The first entry after a loss. Its index is above every one that the lost entries can have had.</summary>
    /// <remarks>Nobody knows how far the lost log went, and the same backup may be restored twice, so the index comes from the clock.
    /// If the clock is too far behind for that, a large step makes a collision unlikely.</remarks>
    public static Entry FirstEntryAfter(LogIndex last, Term term, EntryPayload payload, long unixMs)
    {
        var time = Math.Clamp(unixMs, 0, UnixMsMax);
        var byClock = (time - EpochUnixMs) * IndexesPerMs;
        var index =
            byClock > last.Next.Value ? byClock : last.Value + SkippedWithoutClock + (time % SkippedWithoutClock);
        return new(new(index), term, payload) { Skipped = index - last.Next.Value };
    }

    /// <summary>Whether a lost entry may have had this index. After an empty start, that is true of all earlier indexes.</summary>
    public bool IsLost(long number) =>
        Entries.Exists(entry =>
            number < entry.Index.Value && (number > entry.Previous.Value || entry.Payload is EntryPayload.LedgerLost)
        );

    /// <summary>What <see cref="ResumedAt"/> was when this entry was the last.</summary>
    public LogIndex ResumedUpTo(LogIndex index) =>
        Entries.FindLast(entry => entry.Index.Value <= index.Value)?.Index ?? default;

    internal LostHistory Apply(Entry entry) =>
        entry.Payload switch
        {
            EntryPayload.Bootstrapped { StartsEmpty: true, Audit: { } order } => Replacing(order),

            // Emptied servers cannot tell that they replace a cluster, so an older token may have been revoked in a lost ledger.
            EntryPayload.Bootstrapped when entry.UnixMs is { } time => EndingCredentials(time - InstallationMs),
            EntryPayload.Recovered { IsRestore: true } restore => Replacing(restore.Audit).With(entry),

            // A quorum recovery leaves tokens valid. A LedgerLost without audit details follows an ordered empty start, whose Bootstrapped
            // entry has already ended them.
            EntryPayload.Recovered or EntryPayload.LedgerLost { Audit: null } => With(entry),
            EntryPayload.LedgerLost { Audit: { } noticed } => Replacing(noticed).With(entry) with
            {
                Unconfirmed = noticed,
            },
            EntryPayload.LedgerLossAccepted => this with
            {
                Unconfirmed = null,
                Confirmations = Confirmations.Add(entry.Index),
            },
            _ => this,
        };

    /// <summary>On the master, with the appended state: appends a request to record or accept the loss of the ledger, unless that is done.</summary>
    /// <returns>An empty refusal if the request is accepted.</returns>
    internal static MasterReply Decide(ClusterState appended, EntryPayload request, Func<EntryPayload, bool> propose)
    {
        if (appended.FeatureLevel < FeatureLevels.HistoryLoss)
        {
            return "this needs every member to be upgraded";
        }

        return appended.LostHistory.Holds(request) || propose(request) ? "" : MasterReply.Busy;
    }

    /// <summary>The request is already in effect.</summary>
    internal bool Holds(EntryPayload request) =>
        request is EntryPayload.LedgerLost ? ReplacesLedger : ReplacesLedger && !IsUnconfirmed;

    private LostHistory With(Entry entry) => this with { Entries = Entries.Add(entry) };

    private LostHistory Replacing(AuditDetails cause) => EndingCredentials(cause.UnixMs) with { ReplacesLedger = true };

    private LostHistory EndingCredentials(long unixMs) =>
        this with
        {
            CredentialsEndedUnixMs = Math.Max(CredentialsEndedUnixMs, unixMs),
        };
}
