using ClusterRas.Protocol;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Codec;

/// <summary>Encodes the messages with which the master decides on a proof of death.</summary>
public static class FencingMessages
{
    public static V1.DeathQuery Write(Message.DeathQuery query) =>
        new()
        {
            Nonce = query.Nonce,
            Incident = (ulong)query.Incident.Index.Value,
            MaxAgeMs = (ulong)query.MaxAgeMs,
        };

    public static Message.DeathQuery Read(V1.DeathQuery wire, ref FieldCheck check) =>
        new(wire.Nonce, check.Incident(wire.Incident), check.DurationMs(wire.MaxAgeMs, "maximum age"));

    public static V1.SignsQuery Write(Message.SignsQuery query) =>
        new()
        {
            Number = query.Number,
            Incident = (ulong)query.Incident.Index.Value,
            Node = (uint)query.Node.Value,
            JoinedAt = (ulong)query.JoinedAt.Value,
        };

    public static Message.SignsQuery Read(V1.SignsQuery wire, ref FieldCheck check) =>
        new(wire.Number, check.Incident(wire.Incident), check.Monitored(wire.HasNode, wire.Node, "node"))
        {
            JoinedAt = check.Index(wire.JoinedAt, "index of the boot"),
        };

    public static V1.SignsReply Write(Message.SignsReply reply)
    {
        var signs = reply.Signs;
        var wire = new V1.SignsReply
        {
            Number = reply.Number,
            Incident = (ulong)reply.Incident.Index.Value,
            BootHigh = (ulong)(signs.Boot.Value >> 64),
            BootLow = (ulong)signs.Boot.Value,
            HasMovedOn = signs.HasMovedOn,
        };
        if (signs.HeardAgoMs is { } heard)
        {
            wire.HeardAgoMs = (ulong)heard;
        }

        if (signs.PanicAgoMs is { } panic)
        {
            wire.PanicAgoMs = (ulong)panic;
        }

        if (signs.CrashKernelAgoMs is { } crashKernel)
        {
            wire.CrashKernelAgoMs = (ulong)crashKernel;
        }

        if (signs.AnswersForMs is { } answers)
        {
            wire.AnswersForMs = (ulong)answers;
        }

        return wire;
    }

    public static Message.SignsReply Read(V1.SignsReply wire, ref FieldCheck check) =>
        new(
            wire.Number,
            check.Incident(wire.Incident),
            new LifeSigns(
                new BootId(new UInt128(wire.BootHigh, wire.BootLow)),
                check.DurationMs(wire.HasHeardAgoMs, wire.HeardAgoMs, "age of the last frame"),
                check.DurationMs(wire.HasPanicAgoMs, wire.PanicAgoMs, "age of the panic"),
                check.DurationMs(wire.HasCrashKernelAgoMs, wire.CrashKernelAgoMs, "age of the crash kernel"),
                check.DurationMs(wire.HasAnswersForMs, wire.AnswersForMs, "age of the first refusal"),
                wire.HasMovedOn
            )
        );
}
