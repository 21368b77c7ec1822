using ClusterRas.Fabric;
using ClusterRas.Harness.History;
using ClusterRas.Master.Notifications;
using ClusterRas.Node.Archive;
using ClusterRas.Node.Schedulers;
using ClusterRas.Node.Security;
using ClusterRas.Node.Tests.Schedulers;
using ClusterRas.Options;
using ClusterRas.Protocol;
using ClusterRas.Schedulers;
using ClusterRas.Security;
using ClusterRas.Storage.Archive;

namespace ClusterRas.Node.Tests.Restoring;

/// <summary>S21 over seeded histories of orders, faults, backups, damaged rows and losses: no node is released, no token revived
/// and no key repeated.</summary>
public sealed class RestorePropertyTests
{
    public static MatrixTheoryData<int, bool> Runs => new(Enumerable.Range(1, 8), [false, true]);

    [Theory]
    [MemberData(nameof(Runs))]
    public async Task LostHistory_UndoesNoSafetyDecision(int seed, bool usesEtcd)
    {
        using var server = new SteppedServer(usesEtcd);
        await new Site(server, new(seed), isSlurm: seed % 2 == 0).RunAsync();
    }

    /// <summary>All that outlasts the server: the machines, the scheduler, people's decisions and a channel's receiver.</summary>
    private sealed class Site(SteppedServer server, Random random, bool isSlurm)
    {
        private static readonly string[] Names = ["n0", "n1", "n2"];
        private static readonly SchedulerSettings Settings = new() { DrainMaxPercent = 100 };

        private readonly ModelScheduler model = isSlurm ? new ModelSlurm(Names) : new ModelKubernetes(Names);
        private readonly HashSet<string> quarantined = [];
        private readonly HashSet<string> faulty = [];
        private readonly List<(string Path, LogIndex Sent)> backups = [];
        private readonly List<(Credential Token, IssueTime Issued)> revoked = [];
        private readonly Dictionary<string, object> received = [];
        private readonly List<string> history = [];
        private RevocationSet saved = RevocationSet.Empty;
        private LogIndex sent;

        private ClusterState State => server.Status.State;

        private IScheduler Scheduler =>
            model.Adapt((arguments, input, _) => Task.FromResult(model.Run(arguments, input)));

        private string Story => string.Join(", ", history);

        public async Task RunAsync()
        {
            Array.ForEach(Names, Report);
            backups.Add((await server.BackUpAsync(), sent));
            for (var turn = 0; turn < 60; turn++)
            {
                await DisturbAsync(Names[random.Next(Names.Length)], turn % 20 == 19 ? 0 : random.Next(1, 12));
                Notify();
                CheckTokens();
                if (random.Next(3) > 0)
                {
                    await ControlAsync();
                }
            }

            // Nothing is held for ever: once people have dealt with everything, every node works again.
            faulty.Clear();
            AcceptLoss();
            Array.ForEach(Names, Report);
            Array.ForEach(Names, Release);
            (await ControlAsync())
                .LostMarks.ToList()
                .ForEach(mark => model.RunByHand(mark.Command(isSlurm ? "slurm" : "kubernetes")));
            await ControlAsync();
            model.Nodes.ShouldAllBe(node => node.TakesWork, Story);
        }

        private async Task DisturbAsync(string name, int choice)
        {
            history.Add($"{choice} {name}");
            switch (choice)
            {
                case 0 or 1:
                    await LoseAsync();
                    break;
                case 2 or 3:
                    server.Order(audit => new Order.Quarantine("bad DIMM", audit) { Nodes = [IdOf(name)] });
                    quarantined.Add(name);
                    break;
                case 4:
                    Release(name);
                    break;
                case 5 or 6:
                    faulty.SymmetricExceptWith([name]);
                    Report(name);
                    break;
                case 7:
                    Revoke();
                    break;
                case 8:
                    backups.Add((await server.BackUpAsync(), sent));
                    break;
                case 9:
                    await server.FlushAsync();
                    var (table, column) = random.Next(2) == 0 ? ("stories", "entries") : ("acts", "payload");
                    ArchivedLedger.Execute(
                        ArchiveFile.PathIn(server.Folder),
                        $"UPDATE {table} SET {column} = x'ffffffff' WHERE id % 3 = {random.Next(3)}"
                    );
                    break;
                case 10:
                    server.Restart();
                    break;
                default:
                    AcceptLoss();
                    break;
            }
        }

        private async Task LoseAsync()
        {
            // An order that the scheduler has not seen yet is simply lost.
            quarantined.RemoveWhere(name => NodeOf(name).TakesWork);
            saved = RevocationSet.Empty;
            if (random.Next(4) == 0)
            {
                server.Replace(backup: null);
                sent = default;
                await ControlAsync();
                server.Ask(new EntryPayload.LedgerLost(new("rasd", "an agent of an earlier cluster", server.UnixMs)));
            }
            else
            {
                (var path, sent) = backups[random.Next(backups.Count)];
                server.Replace(path);
            }

            // The controller may look before the nodes have reported their faults again.
            await ControlAsync();
            Array.ForEach(Names, Report);
        }

        private void AcceptLoss()
        {
            if (State.LostHistory.IsUnconfirmed)
            {
                server.Ask(new EntryPayload.LedgerLossAccepted(new("ana", "no backup", server.UnixMs)));
            }
        }

        private void Release(string name)
        {
            if (State.Conditions.IsQuarantined(IdOf(name)))
            {
                server.Order(audit => new Order.Release(audit) { Nodes = [IdOf(name)] });
                quarantined.Remove(name);
            }
        }

        /// <summary>The agent joins if it has to, and brings its condition up to date.</summary>
        private void Report(string name)
        {
            var (host, boot) = ($"192.0.2.1{name[1..]}", new BootId((UInt128)name[1]));
            if (State.Agents.Find(name) is null)
            {
                HostPort.TryParse(host, 7400, out var address).ShouldBeTrue();
                server.Ask(new EntryPayload.AgentJoinRequested(name, [address], host, boot, default, null, "01"));
            }

            var fault = new Condition("gpu-failed", "", ConditionSeverity.Critical, "Xid 79", ConditionClearing.Reboot)
            {
                Boot = boot,
            };
            var isShown = State.Conditions.ActiveOf(IdOf(name)).Any(one => one.Condition.Key == fault.Key);
            if (faulty.Contains(name) != isShown)
            {
                server.Ask(new EntryPayload.ConditionRequested(IdOf(name), fault, isShown, server.Status.CommitIndex));
            }
        }

        private void Revoke()
        {
            var token = NewToken();
            revoked.Add((token, new(server.UnixMs - 1)));
            var byName = random.Next(2) == 0;
            server.Order(audit => new Order.Revoke(!byName, byName ? token.Name : token.Serial, audit));
        }

        private Credential NewToken() =>
            new("lab", AccessRole.Admin, $"user{revoked.Count}", $"a{revoked.Count}", DateTimeOffset.MaxValue);

        private void CheckTokens()
        {
            saved = saved.With(State, server.UnixMs);
            revoked.ShouldAllBe(one => saved.Refusal(one.Token, one.Issued) != null, Story);
            saved.Refusal(NewToken(), new(server.UnixMs)).ShouldBeNull(Story);
        }

        /// <summary>A receiver that drops repeated keys gets each incident and each audit entry.</summary>
        private void Notify()
        {
            foreach (var incident in State.Incidents.Values)
            {
                Receive(incident.Id, null, (incident.OpenedUnixMs, incident.Victim));
            }

            while (AuditBacklog.Of(State.Audit, sent, null, _ => false).Entries is [_, ..] entries)
            {
                entries.ForEach(one => Receive(default, new(one.AuditEntry.Index, "", "", "", ""), one.AuditEntry));
                sent = entries[^1].AuditEntry.Index;
            }
        }

        private void Receive(IncidentId incident, AuditEvent? audit, object content)
        {
            var key = new Notification
            {
                Audit = audit,
                Channel = "pager",
                Moment = NotificationMoment.Opened,
                Cluster = "lab",
                ClusterId = server.Status.Cluster,
                Incident = incident,
                Node = "",
                Kind = default,
                At = default,
                Master = "",
            }.Key;
            received.TryAdd(key, content);
            received[key].ShouldBe(content, Story);

            // People and scripts know an incident by its number alone.
            received.TryAdd($"{audit?.Index ?? incident.Index}", content);
            received[$"{audit?.Index ?? incident.Index}"].ShouldBe(content, Story);
        }

        /// <summary>One pass of the scheduler controller. Every node runs and passes its checks, so only the record holds it back.</summary>
        private async Task<Plan> ControlAsync()
        {
            await server.FlushAsync();
            var (scheduler, status) = (Scheduler, server.Status);
            var listed = await scheduler.ListAsync(default);
            using var reader = new ArchiveReader(server.Folder);
            var record = new ClusterRecord(status, reader);
            var archived = listed
                .Select(target => target.Mark is { } mark ? record.Find((long)mark.Incident) : null)
                .OfType<Incident>()
                .DistinctBy(incident => incident.Id)
                .ToDictionary(incident => (ulong)incident.Id.Index.Value, incident => incident.Victim);
            var snapshot = SchedulerView.Of(status, new(TimeProvider.System), null, server.UnixMs, archived);
            snapshot = snapshot with
            {
                Nodes =
                [
                    .. snapshot.Nodes.Select(node => node with { Presence = Presence.Running, AwaitedChecks = null }),
                ],
            };

            var held = Names
                .Where(name => !NodeOf(name).TakesWork && (quarantined.Contains(name) || faulty.Contains(name)))
                .ToList();
            var plan = Planner.Make(snapshot, listed, Settings);
            foreach (var step in plan.Steps.Where(step => step.Kind is StepKind.Drain or StepKind.Release))
            {
                history.Add($"{step.Kind} {step.Node}");
                await scheduler.ApplyAsync(step, listed.First(target => target.Name == step.Name), Settings, default);
            }

            held.ShouldAllBe(name => !NodeOf(name).TakesWork, Story);
            return plan;
        }

        private NodeId IdOf(string name) => State.Agents.Find(name)!.Node;

        private ModelNode NodeOf(string name) => model.Nodes[Array.IndexOf(Names, name)];
    }
}
