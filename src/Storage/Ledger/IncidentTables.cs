using ClusterRas.Protocol;
using ClusterRas.Storage.Sqlite;

namespace ClusterRas.Storage;

/// <summary>Turns committed entries into the tables that operators read. Each entry counts once, however often it
/// comes.</summary>
/// <remarks>Decides nothing: what an entry does to an incident is asked of the core's book. Runs inside the caller's
/// transaction.</remarks>
internal sealed class IncidentTables(SqliteConnection connection, int incidentsMax, TimeProvider clock)
{
    /// <summary>Reports of one incident that are stored; later ones are counted. Source: protocol.md 2.</summary>
    internal const int ReportsMax = 64;

    // Counted once: the caller drops this object with its connection when a transaction is rolled back.
    private long? incidents;
    private Stack<long> surplus = [];

    private long Shown => connection.Number("SELECT shown_index FROM meta") ?? 0;

    /// <summary>Shows entries newer than the last that was shown. The others, which every opening repeats, only fill the book.</summary>
    /// <returns>The book after them.</returns>
    internal OpenIncidents Show(IEnumerable<Entry> entries, OpenIncidents book)
    {
        var shown = Shown;
        foreach (var entry in entries)
        {
            if (entry.Index.CompareTo(book.At) <= 0)
            {
                continue;
            }

            var isNew = entry.Index.Value > shown;
            if (isNew)
            {
                Show(entry);
            }

            // An end that is repeated counts, too: earlier versions have missed some.
            book = book.Apply(entry, out var touched);
            foreach (var incident in touched.Where(incident => isNew || !incident.IsOpen))
            {
                Restate(incident);
            }
        }

        if (book.At.Value > shown)
        {
            ForgetOldest();
            Remember(book.At.Value);
        }

        return book;
    }

    /// <summary>Catches up with a snapshot. What it no longer tells about stays as history.</summary>
    /// <returns>The book after it.</returns>
    internal OpenIncidents Catch(Snapshot snapshot)
    {
        var book = Show(snapshot.Entries, OpenIncidents.None) with { At = snapshot.LastIndex };

        // An entry that ended something may have been dropped together with what it ended, while this node was away.
        CloseMissing(book);
        if (snapshot.LastIndex.Value >= Shown)
        {
            connection.Execute("DELETE FROM handlers");
            foreach (var (handler, index) in book.Book.Handlers.Values)
            {
                Declare(index, handler);
            }

            Remember(snapshot.LastIndex.Value);
        }

        return book;
    }

    private void CloseMissing(OpenIncidents known)
    {
        var open = new List<IncidentId>();
        var rows = connection
            .Statement("SELECT id FROM incidents WHERE state = 'open' AND id <= ?1")
            .Bind(1, known.At.Value);
        while (rows.Step())
        {
            open.Add(new IncidentId(new LogIndex(rows.Long(0))));
        }

        foreach (var id in open.Except(known.Book.Incidents.Keys))
        {
            connection
                .Statement("UPDATE incidents SET state = 'closed', close_reason = 'WhileAway' WHERE id = ?1")
                .Bind(1, id.Index.Value)
                .Run();
        }
    }

    private void Show(Entry entry)
    {
        switch (entry.Payload)
        {
            case EntryPayload.Opened opened:
                Open(entry, opened);
                break;
            case EntryPayload.Reported reported:
                Report(entry.Index, reported.Incident, reported.Words, reported.AgeMs, reported.LeftMs);
                break;
            case EntryPayload.Answered answered:
                Answer(entry.Index, answered);
                break;
            case EntryPayload.Released released:
                Release(entry.Index, released);
                break;
            case EntryPayload.FellSilent silent:
                connection
                    .Statement("UPDATE incidents SET fell_silent_index = ?2 WHERE id = ?1")
                    .Bind(1, silent.Incident.Index.Value)
                    .Bind(2, entry.Index.Value)
                    .Run();
                break;
            case EntryPayload.HandlerDeclared declared:
                Declare(entry.Index, declared.Handler);
                break;
            case EntryPayload.HandlerDropped dropped:
                connection.Statement("DELETE FROM handlers WHERE name = ?1").Bind(1, dropped.Name).Run();
                break;
            default:
                // The others have no row of their own; unknown kinds stay in table entries.
                break;
        }
    }

    private void Open(Entry entry, EntryPayload.Opened opened)
    {
        connection
            .Statement(
                "INSERT OR REPLACE INTO incidents(id, term, victim, boot, tag, claim, kind, opened_kind, drill, state, "
                    + "verdict, result, left_ms, handlers, reports, written_utc) "
                    + "VALUES(?1, ?2, ?3, ?4, ?5, ?6, ?7, ?7, ?8, 'open', ?9, 0, ?10, ?11, 0, ?12)"
            )
            .Bind(1, entry.Index.Value)
            .Bind(2, entry.Term.Value)
            .Bind(3, opened.Victim.Value)
            .Bind(4, LedgerSchema.Spell(opened.Life.Boot.Value))
            .Bind(5, opened.Life.Tag)
            .Bind(6, opened.Claim)
            .Bind(7, opened.Kind.ToString())
            .Bind(8, opened.Words is { IsDrill: true })
            .Bind(9, nameof(Verdict.Recorded))
            .Bind(10, opened.LeftMs)
            .Bind(11, string.Join(',', opened.Handlers.Select(handler => handler.Name)))
            .Bind(
                12,
                LedgerSchema.Spell(
                    entry.UnixMs is { } time ? DateTimeOffset.FromUnixTimeMilliseconds(time) : clock.GetUtcNow()
                )
            )
            .Run();
        incidents++;
        if (opened.Words is { } words)
        {
            Report(entry.Index, new IncidentId(entry.Index), words, opened.AgeMs, opened.LeftMs);
        }
    }

    private void Restate(Incident incident) =>
        connection
            .Statement(
                "UPDATE incidents SET boot = ?2, kind = ?3, state = ?4, closed_index = ?5, close_reason = ?6, closed_by = ?7 "
                    + "WHERE id = ?1 AND state = 'open'"
            )
            .Bind(1, incident.Id.Index.Value)
            .Bind(2, LedgerSchema.Spell(incident.Life.Boot.Value))
            .Bind(3, incident.Kind.ToString())
            .Bind(4, incident.IsOpen ? "open" : "closed")
            .Bind(5, incident.ClosedAt?.Value)
            .Bind(6, incident.Closed?.ToString())
            .Bind(7, incident.IsOpen ? null : incident.ClosedBy)
            .Run();

    private void Report(LogIndex index, IncidentId incident, Words words, long ageMs, long? leftMs)
    {
        var id = incident.Index.Value;
        var read = connection.Statement("SELECT reports, state FROM incidents WHERE id = ?1").Bind(1, id);
        if (!read.Step())
        {
            // Its incident is older than what is kept here.
            return;
        }

        var reports = read.Long(0);
        var open = read.Text(1) == "open";
        read.Clear();

        // F4: a word on a closed claim changes no outcome.
        connection
            .Statement(
                "UPDATE incidents SET reports = reports + 1, "
                    + "left_ms = CASE WHEN ?2 IS NULL THEN left_ms ELSE min(ifnull(left_ms, ?2), ?2) END WHERE id = ?1"
            )
            .Bind(1, id)
            .Bind(2, open ? leftMs : null)
            .Run();
        if (!open && words.Kind.IsFatal())
        {
            // F6: found at the next boot, and explained by a late report.
            connection
                .Statement(
                    "UPDATE incidents SET kind = ?2 WHERE id = ?1 AND opened_kind = 'Silent' AND closed_index = id AND kind <> 'Panic'"
                )
                .Bind(1, id)
                .Bind(2, words.Kind.ToString())
                .Run();
        }

        if (reports >= ReportsMax)
        {
            return;
        }

        connection
            .Statement(
                "INSERT OR REPLACE INTO reports VALUES"
                    + "(?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10, ?11, ?12, ?13, ?14, ?15, ?16, ?17)"
            )
            .Bind(1, index.Value)
            .Bind(2, id)
            .BindReport(3, words.Id)
            .Bind(9, words.VictimEid?.ToString())
            .Bind(10, words.VictimCna?.Value)
            .Bind(11, words.VictimNode?.Value)
            .Bind(12, words.Tag)
            .Bind(13, words.Waiter.ToString())
            .Bind(14, words.WindowMs)
            .Bind(15, ageMs)
            .Bind(16, leftMs)
            .Bind(17, words.Detail is EventDetail.Text text ? text.Value : words.Detail?.ToString())
            .Run();
    }

    private void Answer(LogIndex index, EntryPayload.Answered answered)
    {
        var id = answered.Incident.Index.Value;
        connection
            .Statement("UPDATE incidents SET verdict = ?2, result = ?3 WHERE id = ?1")
            .Bind(1, id)
            .Bind(2, answered.Verdict.ToString())
            .Bind(3, unchecked((long)answered.Result))
            .Run();
        connection
            .Statement("INSERT OR REPLACE INTO answers VALUES(?1, ?2, ?3, ?4)")
            .Bind(1, index.Value)
            .Bind(2, id)
            .Bind(3, answered.Verdict.ToString())
            .Bind(4, unchecked((long)answered.Result))
            .Run();
        foreach (var result in answered.Results)
        {
            connection
                .Statement("INSERT OR REPLACE INTO handler_results VALUES(?1, ?2, ?3, ?4, ?5, ?6)")
                .Bind(1, index.Value)
                .Bind(2, id)
                .Bind(3, result.Handler)
                .Bind(4, result.Outcome.ToString())
                .Bind(5, unchecked((long)result.Result))
                .Bind(6, result.Message)
                .Run();
        }
    }

    private void Release(LogIndex index, EntryPayload.Released released) =>
        connection
            .Statement("INSERT OR REPLACE INTO releases VALUES(?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10, ?11)")
            .Bind(1, index.Value)
            .Bind(2, released.Incident.Index.Value)
            .BindReport(3, released.Report)
            .Bind(9, released.Verdict.ToString())
            .Bind(10, released.Outcome.ToString())
            .Bind(11, released.LeftMs)
            .Run();

    private void Declare(LogIndex index, HandlerDeclaration handler) =>
        connection
            .Statement("INSERT OR REPLACE INTO handlers VALUES(?1, ?2, ?3, ?4, ?5, ?6, ?7)")
            .Bind(1, handler.Name)
            .Bind(2, string.Join(',', handler.Kinds))
            .Bind(3, (long)handler.Deadline.TotalMilliseconds)
            .Bind(4, handler.Required)
            .Bind(5, handler.Idempotent)
            .Bind(6, handler.NeedsSilence)
            .Bind(7, index.Value)
            .Run();

    private void ForgetOldest()
    {
        incidents ??= connection.Number("SELECT count(*) FROM incidents") ?? 0;
        if (incidents - incidentsMax > surplus.Count)
        {
            PlanSurplus((int)(incidents.Value - incidentsMax) + (incidentsMax / 100));
        }

        while (incidents > incidentsMax && surplus.TryPop(out var oldest))
        {
            foreach (
                var delete in (ReadOnlySpan<string>)
                    [
                        "DELETE FROM incidents WHERE id = ?1",
                        "DELETE FROM reports WHERE incident = ?1",
                        "DELETE FROM answers WHERE incident = ?1",
                        "DELETE FROM handler_results WHERE incident = ?1",
                        "DELETE FROM releases WHERE incident = ?1",
                    ]
            )
            {
                connection.Statement(delete).Bind(1, oldest).Run();
            }

            incidents--;
        }
    }

    /// <summary>Chooses the next ones to forget, from the nodes that have most, and panics last. It reads all, so it plans ahead.</summary>
    private void PlanSurplus(int count)
    {
        // Open ones stay whatever their age: somebody still has to see how they end.
        var closed = new List<(long Id, long Victim, bool IsPanic)>();
        var rows = connection.Statement(
            "SELECT id, victim, kind = 'Panic' AND NOT drill FROM incidents WHERE state = 'closed' ORDER BY id DESC"
        );
        while (rows.Step())
        {
            closed.Add((rows.Long(0), rows.Long(1), rows.Long(2) != 0));
        }

        var kept = FairShare.Order(closed.OrderBy(static row => !row.IsPanic), static row => row.Victim);
        surplus = new(kept.TakeLast(count).Select(static row => row.Id));
    }

    private void Remember(long shown) =>
        connection.Statement("UPDATE meta SET shown_index = max(shown_index, ?1)").Bind(1, shown).Run();
}
