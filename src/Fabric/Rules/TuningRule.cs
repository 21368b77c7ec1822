using ClusterRas.Fabric.Drafts;
using static ClusterRas.Fabric.ClusterOption;
using static ClusterRas.Fabric.Rules.TopologyRules;

namespace ClusterRas.Fabric.Rules;

/// <summary>Checks that timing values and limits are in range, and consistent with each other and with the windows.</summary>
internal static class TuningRule
{
    /// <summary>A remote stock kernel polls for its ack once a second, so the ack must be sent this long before the window ends.</summary>
    public const int MarginMs = 1500;

    public static void Check(TopologyDraft draft, ProblemList problems)
    {
        var isInRange = true;
        foreach (var (option, located) in draft.Tuning)
        {
            if (located.Value < option.Min || located.Value > option.Max)
            {
                isInRange = false;
                problems.Add(
                    located.At,
                    TopologyProblemCode.TuningRange,
                    Invariant(
                        $"{option.Name} is {located.Value}: {(located.Value < option.Min ? option.Below : option.Above)}"
                    ),
                    option.Expected,
                    Invariant($"remove it to use the default, {option.Default}")
                );
            }
        }

        // An out-of-range value would also fail the consistency checks, which would report the same mistake again.
        if (isInRange)
        {
            var tuning = new Tuning(draft.Tuning.Select(one => KeyValuePair.Create(one.Key, one.Value.Value)));
            CheckTimings(draft, tuning, problems);
            CheckWindows(draft, tuning, problems);
        }
    }

    private static void CheckTimings(TopologyDraft draft, Tuning tuning, ProblemList problems)
    {
        const int voterCount = 5;
        var allHold = true;
        Want(
            TopologyProblemCode.TuningElection,
            ElectionMinMs,
            tuning[ElectionMinMs] >= 3 * tuning[BeatMs],
            Invariant($"3 times {BeatMs} ({tuning[BeatMs]}) or more"),
            BeatMs
        );
        Want(
            TopologyProblemCode.TuningElection,
            ElectionMaxMs,
            tuning[ElectionMaxMs] * 5L >= tuning[ElectionMinMs] * 6L,
            Invariant($"at least 1.2 times {ElectionMinMs} ({tuning[ElectionMinMs]})"),
            ElectionMinMs
        );
        Want(
            TopologyProblemCode.TuningElection,
            SeatDelayMs,
            tuning[SeatDelayMs] * (long)voterCount <= tuning[ElectionMinMs],
            Invariant($"a fifth of {ElectionMinMs} ({tuning[ElectionMinMs]}) at most"),
            ElectionMinMs
        );
        Want(
            TopologyProblemCode.TuningSilence,
            LinkAckMs,
            tuning[LinkAckMs] <= tuning[HeartbeatMs],
            Invariant($"{HeartbeatMs} ({tuning[HeartbeatMs]}) at most"),
            HeartbeatMs
        );
        Want(
            TopologyProblemCode.TuningSilence,
            ProbeMs,
            tuning[ProbeMs] <= tuning[HeartbeatMs],
            Invariant($"{HeartbeatMs} ({tuning[HeartbeatMs]}) at most"),
            HeartbeatMs
        );
        Want(
            TopologyProblemCode.TuningSilence,
            HeartbeatsMissed,
            tuning.SilentAfterMs > tuning[ElectionMaxMs],
            Invariant(
                $"{HeartbeatMs} times {HeartbeatsMissed} plus {ProbeMs} (now {tuning.SilentAfterMs} ms) to exceed {ElectionMaxMs} ({tuning[ElectionMaxMs]})"
            ),
            HeartbeatMs,
            ProbeMs,
            ElectionMaxMs
        );
        Want(
            TopologyProblemCode.TuningSilence,
            DeliverMs,
            tuning[DeliverMs] >= tuning[ResendMs],
            Invariant($"{ResendMs} ({tuning[ResendMs]}) or more"),
            ResendMs
        );

        // Skip this rule if an earlier one failed, because the cause is usually the same.
        Want(
            TopologyProblemCode.TuningLink,
            LinkAckMs,
            !allHold || tuning[LinkAckMs] + (2 * tuning[BeatMs]) <= tuning[ElectionMinMs],
            Invariant($"{ElectionMinMs} ({tuning[ElectionMinMs]}) minus twice {BeatMs} ({tuning[BeatMs]}) at most"),
            ElectionMinMs,
            BeatMs
        );

        // Report the problem where the option is set or, if it has its default, at the first related option that is set.
        void Want(
            TopologyProblemCode code,
            ClusterOption option,
            bool holds,
            string expected,
            params ClusterOption[] others
        )
        {
            allHold &= holds;
            if (!holds)
            {
                var said = others.Prepend(option).Where(draft.Tuning.ContainsKey).ToList();
                problems.Add(
                    said.Count > 0 ? draft.Tuning[said[0]].At : draft.At,
                    code,
                    Invariant($"{option} is {tuning[option]}"),
                    expected,
                    $"change {string.Join(" or ", others.Prepend(option).Select(one => one.Name))}"
                );
            }
        }
    }

    // The longest delay before an ack: a failover, or detecting that the victim's heartbeats have stopped. The survivor of two voters and a
    // fencing handler both wait for the latter.
    private static (string What, long TakesMs, string Sum, ClusterOption[] Options) LongestWait(Tuning tuning)
    {
        var changeMs = tuning[ElectionMaxMs] + (2L * tuning[ResendMs]);
        var silenceMs = tuning.SilentAfterMs + (2L * tuning[BeatMs]);
        return changeMs >= silenceMs
            ? (
                "a failover",
                changeMs,
                Invariant($"{ElectionMaxMs} ({tuning[ElectionMaxMs]}) and twice {ResendMs} ({tuning[ResendMs]})"),
                [ElectionMaxMs, ResendMs]
            )
            : (
                "detecting an unresponsive node",
                silenceMs,
                Invariant($"the detection time ({tuning.SilentAfterMs}) and twice {BeatMs} ({tuning[BeatMs]})"),
                [HeartbeatMs, HeartbeatsMissed]
            );
    }

    // Windows too short for a stock kernel have a rule of their own.
    private static void CheckWindows(TopologyDraft draft, Tuning tuning, ProblemList problems)
    {
        var (what, takesMs, sum, options) = LongestWait(tuning);
        var least = MarginMs + takesMs;
        var isDefaultUsed =
            draft.Nodes.Count == 0
            || draft.Nodes.Exists(node =>
                (node.Timeouts.PanicMs ?? draft.Timeouts.PanicMs) is null
                || (node.Timeouts.KernelRebootMs ?? draft.Timeouts.KernelRebootMs) is null
            );
        if (least > BlockingTimeouts.MsDefault && isDefaultUsed)
        {
            problems.Add(
                options
                    .Where(draft.Tuning.ContainsKey)
                    .Select(option => draft.Tuning[option].At)
                    .FirstOrDefault(draft.At),
                TopologyProblemCode.TuningWindow,
                Invariant($"{what} takes longer than the default window of {BlockingTimeouts.MsDefault} ms"),
                Invariant($"windows of {least} ms or more, or faster timing"),
                $"set timeouts, or lower {options[0]} or {options[1]}"
            );
        }

        var windows =
            from one in draft
                .Nodes.Select(node => (node.Owner, node.Timeouts))
                .Prepend((Owner: "file", Timeouts: draft.Timeouts))
            from window in new[]
            {
                ("panic_ms", one.Timeouts.PanicMs),
                ("kernel_reboot_ms", one.Timeouts.KernelRebootMs),
            }
            where window.Item2 is { Value: >= TimeoutRule.NeverAckedBelowMs } && window.Item2.Value < least
            select (one.Owner, window.Item1, window.Item2);
        foreach (var (owner, name, located) in windows)
        {
            problems.Add(
                located.At,
                TopologyProblemCode.TuningWindow,
                Invariant($"{owner}: {name} is {located.Value}: {what} takes longer"),
                Invariant($"{least} ms or more: a margin of {MarginMs}, {sum}"),
                Invariant($"write {Math.Max(BlockingTimeouts.MsDefault, (least + 999) / 1000 * 1000)}")
            );
        }
    }
}
