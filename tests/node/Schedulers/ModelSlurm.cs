using ClusterRas.Schedulers;

namespace ClusterRas.Node.Tests.Schedulers;

/// <summary>The node states of slurmctld 22.05, as far as the controller meets them. tests/schedulers checks the real one.</summary>
internal sealed class ModelSlurm(IEnumerable<string> names) : ModelScheduler
{
    private readonly List<Node> nodes = [.. names.Select(name => new Node(name))];

    public override IReadOnlyList<ModelNode> Nodes => nodes;

    public override IScheduler Adapt(Client client) => new SlurmScheduler(client, new ManualTime());

    public override string Run(IReadOnlyList<string> arguments, string input) =>
        arguments.ToArray() switch
        {
            ["--all", "show", "nodes"] => string.Concat(nodes.Select(node => node.Show())),
            ["--all", "show", "node", var name] => Find(name).Show(),
            ["reboot", var name] => Find(name).Reboot(isAsap: false, next: null, reason: null),
            ["update", var name, var state, .. var reason] => Find(name["NodeName=".Length..])
                .Update(state["State=".Length..], reason.SingleOrDefault()?["Reason=".Length..].Trim('"')),
            _ => throw new ArgumentException(string.Join(' ', arguments)),
        };

    private Node Find(string name) => nodes.Single(node => node.Name == name);

    private sealed class Node(string name) : ModelNode(name)
    {
        private readonly SortedSet<string> flags = [];
        private bool isDown;
        private string? reason;
        private string? nextState;

        public override bool TakesWork => !isDown && !flags.Contains("DRAIN");

        public override string? Mark => !IsHeld && reason?.Split(' ') is ["ClusterRas", var type, ..] ? type : null;

        public string Show()
        {
            var busy = HasJob ? "MIXED" : "IDLE";
            var state = string.Join('+', [isDown ? "DOWN" : busy, .. flags]);
            var why = reason is null ? "" : $"   Reason={reason} [root@1700000000]\n";
            return $"NodeName={Name} Arch=x86_64\n   State={state} ThreadsPerCore=1\n   BootTime=None SlurmdStartTime=None\n{why}\n";
        }

        public string Update(string state, string? newReason)
        {
            if (IsHeld)
            {
                (state, newReason).ShouldBe(("DOWN", reason), "an administrator's reason was replaced or resumed");
            }

            if (state is "RESUME" or "UNDRAIN")
            {
                HasRebootOrder.ShouldBeFalse("a node was released while a reboot was pending");
            }

            return Apply(state, newReason);
        }

        public string Reboot(bool isAsap, string? next, string? reason)
        {
            if (!HasRebootOrder)
            {
                (HasRebootOrder, nextState) = (true, next ?? (isAsap ? "RESUME" : null));
                flags.UnionWith(isAsap ? ["REBOOT_REQUESTED", "DRAIN"] : ["REBOOT_REQUESTED"]);
                this.reason = reason ?? this.reason ?? (isAsap ? "Reboot ASAP" : "reboot requested");

                // The order's next state takes the place of an earlier drain.
                IsHeld &= nextState is null;
            }

            return "";
        }

        public override string Disturb(Random random)
        {
            switch (random.Next(8))
            {
                case 0 when !HasRebootOrder:
                    Apply("DRAIN", reason is not null && random.Next(2) == 0 ? $"{reason} -- KEEP OUT" : "bad DIMM");
                    IsHeld = true;
                    return "drain";
                case 1:
                    Apply("RESUME", null);
                    IsHeld = false;
                    return "resume";
                case 2 when !IsHeld:
                    var (isAsap, next) = (random.Next(2) == 0, random.GetItems([null, "RESUME", "DOWN"], 1)[0]);
                    Reboot(isAsap, next, random.Next(3) == 0 ? "new kernel" : null);
                    return $"reboot asap={isAsap} nextstate={next}";
                case 3 or 4:
                    HasJob = TakesWork && !HasJob;
                    return $"job={HasJob}";
                case 5 when TakesWork && !HasJob && !HasRebootOrder:
                    flags.Add("POWERING_UP");
                    HasJob = true;
                    return "power up for a job";
                default:
                    flags.Remove("POWERING_UP");
                    AdvanceReboot();
                    return "tick";
            }
        }

        public override void Settle()
        {
            HasJob = false;
            flags.Remove("POWERING_UP");
            AdvanceReboot();
            AdvanceReboot();
        }

        private void AdvanceReboot()
        {
            if (flags.Remove("REBOOT_ISSUED"))
            {
                flags.RemoveWhere(flag => flag == "DRAIN" && nextState is not null);
                (isDown, HasRebootOrder) = (nextState == "DOWN", false);
                IsHeld |=
                    isDown || (flags.Contains("DRAIN") && !reason!.StartsWith("ClusterRas", StringComparison.Ordinal));
                reason = TakesWork ? null : reason + (isDown ? " : reboot complete" : "");
                nextState = null;
            }
            else if (!HasJob && flags.Remove("REBOOT_REQUESTED"))
            {
                flags.Add("REBOOT_ISSUED");
                (isDown, reason) = (true, $"{reason} : reboot issued");
            }
        }

        private string Apply(string state, string? newReason)
        {
            reason = newReason ?? reason;
            switch (state)
            {
                case "DOWN":
                    (isDown, HasJob) = (true, false);
                    break;
                case "DRAIN":
                    flags.Add("DRAIN");
                    HasJob &= !flags.Contains("POWERING_UP");
                    break;
                case "UNDRAIN":
                    flags.Remove("DRAIN");
                    break;
                default:
                    flags.Clear();
                    (isDown, HasRebootOrder, nextState) = (false, false, null);
                    break;
            }

            reason = TakesWork ? null : reason;
            return "";
        }
    }
}
