using System.Runtime.InteropServices;

namespace ClusterRas.Transport.Urma.Native;

/// <summary>The two threads of a port: one for completions, one for what the device says by itself.</summary>
internal sealed unsafe partial class UrmaPort
{
    private void Complete()
    {
        var ready = stackalloc nint[2];
        var counts = stackalloc uint[2];
        var records = stackalloc UrmaRecord[RecordsATurn];
        counts[0] = counts[1] = 1;
        HashSet<nint> unarmed = [sent!.Pointer, received!.Pointer];
        var tickedAt = Environment.TickCount64;
        while (!isEnding)
        {
            var count = UrmaNative.WaitJfc(channel!.Pointer, 2, unarmed.Count > 0 ? WaitUnarmedMs : WaitMs, ready);
            if (count < 0 && Marshal.GetLastPInvokeError() is not (Interrupted or 512))
            {
                owner.Lost(this, $"waiting for completions failed (errno {Marshal.GetLastPInvokeError()})");
                return;
            }

            // Drained, acknowledged, armed, and looked at once more: what came between would wake nobody. An event
            // without a record, and a record without an event, both do no harm here.
            Drain(records);
            if (count > 0)
            {
                UrmaNative.AckJfc(ready, counts, (uint)count);
                for (var at = 0; at < count; at++)
                {
                    unarmed.Add(ready[at]);
                }
            }

            if (unarmed.Count > 0)
            {
                // A queue may refuse while it has records unread, and would never wake anybody again.
                unarmed.RemoveWhere(static queue => UrmaNative.RearmJfc(queue, 0) == UrmaNative.Success);
                Drain(records);
            }

            if (isStarved && Volatile.Read(ref freeCount) > 0)
            {
                isStarved = false;
                owner.SlotsFree(this);
            }

            if (Environment.TickCount64 - tickedAt >= WaitMs)
            {
                tickedAt = Environment.TickCount64;
                owner.Tick(this);
            }
        }
    }

    private void Drain(UrmaRecord* records)
    {
        int count;
        while ((count = Poll(sent!, records)) > 0)
        {
            for (var at = 0; at < count; at++)
            {
                TakeSent(records[at]);
            }
        }

        // The clock is read before the look: this thread may stand still between the two.
        var lookedAt = MonotonicClock.Now;
        while ((count = Poll(received!, records)) > 0)
        {
            for (var at = 0; at < count; at++)
            {
                TakeReceived(records[at]);
            }

            lookedAt = MonotonicClock.Now;
        }

        EmptyAt = count == 0 ? lookedAt : EmptyAt;
    }

    private int Poll(UrmaCompletionQueueHandle queue, UrmaRecord* records)
    {
        NativeMemory.Clear(records, RecordsATurn * (nuint)sizeof(UrmaRecord));
        var count = UrmaNative.PollJfc(queue.Pointer, RecordsATurn, records);
        if (count < 0 && !isEnding)
        {
            owner.Lost(this, $"a completion queue cannot be read ({count})");
        }

        for (var at = 0; at < count && !isEnding; at++)
        {
            if (IsOfJettyInError(records[at].Status))
            {
                owner.Lost(this, $"its jetty is in error (completion status {(int)records[at].Status})");
            }
        }

        return count;
    }

    private static bool IsOfJettyInError(UrmaStatus status) =>
        status is UrmaStatus.Flushed or UrmaStatus.Suspended or UrmaStatus.FlushDone or UrmaStatus.Unhandled;

    private void TakeSent(in UrmaRecord record)
    {
        var slot = (int)record.UserCtx;
        if (
            record.Status is UrmaStatus.Suspended or UrmaStatus.FlushDone
            || (uint)slot >= (uint)sendSlots
            || slotOwners[slot] is not { } sender
        )
        {
            // Of the device as a whole, as "suspended" or "flushed": it names no slot.
            return;
        }

        var tag = slotTags[slot];
        GiveBack(slot);
        owner.Sent(this, sender, tag, record.Status);
    }

    private void TakeReceived(in UrmaRecord record)
    {
        var slot = (int)record.UserCtx;
        if ((uint)slot >= (uint)receiveSlots || IsOfJettyInError(record.Status))
        {
            return;
        }

        if (record.Status is UrmaStatus.LocalPoison or UrmaStatus.RemotePoison)
        {
            owner.Poisoned(this, record.RemoteId.Eid.ToEid(), record.Status);
        }

        if (record.Status != UrmaStatus.Success || record.CompletionLen > SlotBytes)
        {
            Repost(slot);
            return;
        }

        owner.Arrived(this, slot, (int)record.CompletionLen, record.RemoteId.Eid.ToEid(), record.RemoteId.Id);
    }

    private void WatchDevice()
    {
        const short readable = 1;
        var waits = stackalloc UrmaNative.PollEntry[2];
        waits[0] = new UrmaNative.PollEntry { Descriptor = context.AsyncDescriptor, Wanted = readable };
        waits[1] = new UrmaNative.PollEntry { Descriptor = kick, Wanted = readable };
        while (!isEnding)
        {
            if (UrmaNative.Poll(waits, 2, -1) < 0 || waits[0].Returned == 0)
            {
                continue;
            }

            // liburma fails on the events of an adapter reset. A descriptor that has hung up would never block again.
            UrmaAsyncEvent got = default;
            if (waits[0].Returned != readable || UrmaNative.GetAsyncEvent(context.Pointer, &got) != UrmaNative.Success)
            {
                if (!isEnding)
                {
                    owner.Lost(this, "its events cannot be read; the adapter was probably reset");
                }

                return;
            }

            UrmaNative.AckAsyncEvent(&got);
            if (WhyLost(got.EventType) is { } reason && !isEnding)
            {
                owner.Lost(this, reason);
            }
        }
    }

    private static string? WhyLost(UrmaAsyncEventType type) =>
        type switch
        {
            UrmaAsyncEventType.PortDown => "its port is down",
            UrmaAsyncEventType.DeviceFatal or UrmaAsyncEventType.EntityError => "a fatal error",
            UrmaAsyncEventType.EidChange => "its addresses have changed",
            UrmaAsyncEventType.CompletionQueueError
            or UrmaAsyncEventType.SendQueueError
            or UrmaAsyncEventType.ReceiveQueueError
            or UrmaAsyncEventType.JettyError => $"its jetty is in error (event {(int)type})",
            _ => null,
        };
}
