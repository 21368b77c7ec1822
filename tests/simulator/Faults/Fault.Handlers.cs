using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.World;

namespace ClusterRas.Simulator.Faults;

/// <summary>How handlers behave.</summary>
internal enum HandlerTrouble
{
    /// <summary>As planned.</summary>
    None,

    /// <summary>They answer after their deadline.</summary>
    Late,

    /// <summary>They never answer.</summary>
    Hung,

    /// <summary>They answer that they failed.</summary>
    Failing,

    /// <summary>They answer twice.</summary>
    AnswersTwice,
}

internal abstract partial record Fault
{
    /// <summary>Every handler that is started meanwhile has this trouble.</summary>
    internal sealed record Handlers(TimeSpan At, TimeSpan For, HandlerTrouble Trouble) : Fault(At)
    {
        internal override string Kind =>
            Trouble switch
            {
                HandlerTrouble.Late => "late handlers",
                HandlerTrouble.Hung => "hung handlers",
                HandlerTrouble.Failing => "failing handlers",
                _ => "handlers answer twice",
            };

        // L1 asks for an answer by AckBy, whatever handlers do.
        internal override Unrest Unrest => Unrest.None;

        internal override bool Begin(Cluster cluster)
        {
            cluster.HandlerTrouble = Trouble;
            cluster.Agenda.At(cluster.EndOf(At + For), () => cluster.HandlerTrouble = HandlerTrouble.None);
            return true;
        }
    }

    /// <summary>An operator declares a handler whose program never comes, and drops it again.</summary>
    internal sealed record TrialHandler(TimeSpan At, TimeSpan For) : Fault(At)
    {
        internal override string Kind => "trial handler";

        internal override Unrest Unrest => Unrest.None;

        internal override bool Begin(Cluster cluster)
        {
            var trial = new HandlerDeclaration("trial", [EventKind.Panic], Ms(500), false, true, false);
            cluster.Operator.Proposal(new EntryPayload.HandlerDeclared(trial));
            cluster.Agenda.At(cluster.EndOf(At + For), () =>
                cluster.Operator.Proposal(new EntryPayload.HandlerDropped(trial.Name))
            );
            return true;
        }
    }

    /// <summary>A node declares its handlers, and after a while an operator drops them at another.</summary>
    internal sealed record DroppedHandlers(TimeSpan At, NodeId Node, NodeId AskedAt, TimeSpan For) : Fault(At)
    {
        internal override string Kind => "dropped handlers";

        internal override Unrest Unrest => Unrest.None;

        internal override bool Begin(Cluster cluster)
        {
            foreach (var (handler, _, _, _, _) in cluster.Plan.Handlers.Where(handler => handler.Node == Node))
            {
                cluster.Operator.Try(new EntryPayload.HandlerDeclared(handler), Node);
                cluster.Agenda.At(cluster.EndOf(At + For), () =>
                    cluster.Operator.Try(new EntryPayload.HandlerDropped(handler.Name), AskedAt)
                );
            }

            return true;
        }
    }

    /// <summary>The programs that handle events at a node are started anew: for so long none is connected.</summary>
    internal sealed record HandlersRestart(TimeSpan At, NodeId Node, TimeSpan For) : Fault(At)
    {
        internal override string Kind => "handlers restart";

        internal override NodeId Place => Node;

        internal override TimeSpan Lasts => For;

        internal override Unrest Unrest => Unrest.None;

        internal override bool Begin(Cluster cluster)
        {
            if (
                cluster.Host(Node).Process is not { } process
                || !cluster.Plan.Handlers.Any(handler => handler.IsAt(Node, cluster.Plan.Shape.NodeCount))
            )
            {
                return false;
            }

            process.DropHandlers(For);
            return true;
        }
    }
}
