using System.Runtime.CompilerServices;
using ClusterRas.Protocol;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Transport.Recording;

/// <summary>Records one run of a <see cref="NodeMachine"/>: its start, and each input with a digest of its effects. Not
/// thread-safe.</summary>
/// <remarks>The effects themselves are not stored, because a replay produces them again.</remarks>
public sealed class RunRecorder : IDisposable
{
    private readonly Stream output;
    private readonly EffectDigest digest = new();

    // Input.Returned is recorded as the number of its effect. An effect can come back after any number of steps, so its number is kept for
    // as long as anyone holds the effect.
    private readonly ConditionalWeakTable<Effect, StrongBox<ulong>> returnable = [];
    private ulong returnableCount;

    /// <param name="output">Not disposed of here.</param>
    /// <exception cref="IOException">It cannot be written.</exception>
    public RunRecorder(Stream output, RunStart start)
    {
        this.output = output;
        BytesWritten =
            RecordStream.Begin(output) + RecordStream.Write(output, new V1.Record { Start = StepWriter.Write(start) });
    }

    public long BytesWritten { get; private set; }

    /// <param name="nextWake">The machine's <see cref="NodeMachine.NextWake"/> after the step.</param>
    /// <exception cref="IOException">The write failed. The recording is then usable only up to the previous step.</exception>
    public void Step(Instant now, Input input, bool isFollowed, IReadOnlyList<Effect> effects, Instant nextWake)
    {
        Write(now, input, isFollowed, digest.Of(now, effects, nextWake));
        foreach (var effect in effects)
        {
            Keep(effect);
        }
    }

    /// <summary>Records a step that threw, which is the last of the run.</summary>
    /// <exception cref="IOException">It cannot be written.</exception>
    public void Threw(Instant now, Input input, bool isFollowed, Exception thrown) =>
        Write(now, input, isFollowed, digest.Of(thrown));

    /// <summary>Records why the recording ends.</summary>
    /// <exception cref="IOException">It cannot be written.</exception>
    public void End(string reason) =>
        BytesWritten += RecordStream.Write(output, new V1.Record { End = new V1.RecordedEnd { Reason = reason } });

    /// <inheritdoc />
    public void Dispose() => digest.Dispose();

    /// <summary>Only an effect that carries the time of its decision can become stale and come back as
    /// <see cref="Input.Returned"/>.</summary>
    internal static bool IsReturnable(Effect effect) =>
        effect is Effect.Release or Effect.StartHandler or Effect.Alarm
        || (effect is Effect.Send send && Freshness.DecidedAt(send.Frame.Message) is not null);

    private void Write(Instant now, Input input, bool isFollowed, ulong sum)
    {
        var step = new V1.RecordedStep
        {
            AtNs = now.Nanoseconds,
            IsFollowed = isFollowed,
            EffectsDigest = sum,
        };
        StepWriter.Put(step, input, NumberOf);
        BytesWritten += RecordStream.Write(output, new V1.Record { Step = step });
    }

    private void Keep(Effect effect)
    {
        if (IsReturnable(effect))
        {
            returnable.AddOrUpdate(effect, new StrongBox<ulong>(returnableCount++));
        }
    }

    private ulong NumberOf(Effect effect) =>
        returnable.TryGetValue(effect, out var number)
            ? number.Value
            : throw new InvalidOperationException($"{effect} was given back and never decided");
}
