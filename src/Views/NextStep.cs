using ClusterRas.Protocol;

namespace ClusterRas.Views;

/// <summary>What the person on call should do about an incident. The console and <c>rasctl events show</c> both print it.</summary>
/// <param name="Command">Built only from node names and ids, so it is safe to paste; empty: none.</param>
public sealed record NextStep(string Text, string Command = "")
{
    /// <summary>The first advice that applies.</summary>
    /// <param name="node">The name of the incident's node.</param>
    /// <param name="sameCrash">The incidents with its signature.</param>
    public static NextStep Of(ClusterState state, Incident incident, string node, CrashGroup? sameCrash) =>
        incident switch
        {
            { IsDrill: true } => incident.Results.Any(static result => result.Outcome != HandlerOutcome.Done)
                ? new("A handler did not succeed. Fix it and repeat the drill.")
                : new($"None: this is a drill, and it does not mean that {node} failed."),
            { Condition.IsActive: false } => new("None: this condition has been cleared or replaced."),
            { Condition.Condition.Type: Condition.Quarantine } => Release(state, incident, node),
            { Condition.Condition: var condition } => new(
                $"The condition is active. Repair {node}, and clear the condition if it remains.",
                $"rasctl nodes clear {node} --type {condition.Type}"
            ),
            { Kind: EventKind.Condition } => new(
                "None: this condition has ended, and its release did not keep the details."
            ),
            { Kind: EventKind.Scheduler, Scheduler: [.., { State.IsOut: true }] } => new(
                $"{node} is out of service in the scheduler.",
                $"rasctl nodes out {node}"
            ),
            { Kind: EventKind.Scheduler } => new($"None: the scheduler has {node} in service again."),
            { Kind: EventKind.OutOfMemory } => new($"Check which workload exhausted the memory of {node}."),
            { Kind: EventKind.MemoryFault } => new($"Have the memory of {node} checked if this recurs."),
            { Kind: EventKind.LinkChange } => new("Check the cable and switch port if the change was not planned."),
            { IsOpen: true } => WhileOpen(incident, node),
            _ when state.OpenFatal(incident.Victim) is { } current => new(
                $"{node} has another incident that is still open.",
                $"rasctl events show {current.Id}"
            ),
            _ when state.Conditions.IsQuarantined(incident.Victim) => Release(state, incident, node),
            { Closed: CloseReason.HeardAgain } => new(
                $"{node} did not reboot. Look for a network outage, a paused virtual machine or overload at that time."
            ),
            { Closed: CloseReason.Cancelled or CloseReason.Contradicted } => new($"None: {node} kept running."),
            { Kind: EventKind.KernelReboot or EventKind.PowerOff } => new("None, if this shutdown was planned."),
            _ when state.KnownIssues.IsRegression(incident) => new(
                $"This crash was marked as fixed. Check that {node} has the fix, and reopen the issue if it does.",
                "rasctl issues"
            ),
            _ when state.KnownIssues.NoteOf(incident).Length > 0 => new(
                "This is a known issue at your site. Follow its note."
            ),
            _ => AfterFailure(incident, node, sameCrash),
        };

    // A plain release ends every hold, so it is only suggested for a node that has one.
    private static NextStep Release(ClusterState state, Incident incident, string node) =>
        incident switch
        {
            _ when state.Conditions.HoldsOf(incident.Victim).Count() < 2 => new(
                $"Repair {node}, then release it from quarantine.",
                $"rasctl nodes release {node} --why repaired"
            ),
            { Condition: not null } => new(
                $"Repair {node}, then end this hold. The node has others too.",
                $"rasctl nodes release {node} --order {incident.Id} --why repaired"
            ),
            _ => new(
                $"{node} has several quarantine holds. End each one when its cause is repaired.",
                $"rasctl nodes conditions {node}"
            ),
        };

    private static bool Has(Incident incident, string type, string name) =>
        incident.Attachments.Any(record => record.Attachment.Type == type && record.Attachment.Name == name);

    private static NextStep WhileOpen(Incident incident, string node) =>
        incident switch
        {
            _ when Diagnosis.Of(incident).IsDumping => new(
                $"Wait: {node} is in its crash kernel. A reset now would lose the dump."
            ),
            { IsHeld: true } => new(
                "Many nodes became unresponsive together, so actions are held. Check the network and power; release them only if the node is really down.",
                $"rasctl events release {incident.Id}"
            ),
            { Kind: EventKind.PowerOff } => new("None, if this shutdown was planned."),
            _ when Shutdowns.StaysDown(incident) => new(
                $"None, if this shutdown was planned. The incident closes when {node} is powered on again."
            ),
            _ when Has(incident, AttachmentTypes.Action, ActionNames.PowerCycle) => new(
                $"Recovery has tried a power cycle, and does not repeat it. If {node} does not rejoin, check its console."
            ),
            _ when Has(incident, AttachmentTypes.Power, "off") => new(
                $"The BMC reported {node} as powered off. Check its power supply before you switch it on.",
                $"rasctl power status {node}"
            ),
            _ when incident.IsUnauthenticatedPanic() => new(
                $"Wait for {node} to reboot. Only netconsole shows its panic, so check its console before you treat it as down."
            ),
            { Kind: EventKind.Silent } => new(
                $"Check the power, network and console of {node}. It may still be running."
            ),
            _ => new($"Wait for {node} to reboot. If it does not rejoin, check its console and reset it."),
        };

    private static NextStep AfterFailure(Incident incident, string node, CrashGroup? sameCrash)
    {
        var export = $"rasctl events export {incident.Id}";
        return (Diagnosis.Of(incident), sameCrash) switch
        {
            (_, { Nodes.Count: > 1 and var nodes }) => new(
                $"{nodes} nodes had this crash, so suspect their kernel, a driver or the workload. Send the evidence to the vendor.",
                export
            ),
            (_, { Count: > 1 }) => new(
                $"Only {node} has had this crash, {sameCrash.Count} times. Consider taking it out of service to check it.",
                $"rasctl nodes quarantine {node} --why 'incident {incident.Id}'"
            ),
            ({ Cause: "" }, _) => new(
                $"No evidence names a cause. Check on {node} that its next failure would be captured.",
                "rasctl doctor"
            ),
            ({ Signature: "" }, _) => new($"There is no stack trace. Check the hardware and logs of {node}.", export),
            _ => new("Read the stack trace, or send the evidence to the vendor of the kernel or driver.", export),
        };
    }
}
