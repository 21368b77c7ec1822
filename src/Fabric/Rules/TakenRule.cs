using ClusterRas.Fabric.Drafts;

namespace ClusterRas.Fabric.Rules;

/// <summary>No two nodes or DIEs may claim the same id, name, CNA, eid or address.</summary>
internal static class TakenRule
{
    public static void Check(TopologyDraft draft, ProblemList problems)
    {
        // Keys are of different types (int, string, Eid, ...), so one table serves all.
        var taken = new Dictionary<object, (string Owner, Place At)>();
        foreach (var node in draft.Nodes.TakeWhile(_ => !problems.IsFull))
        {
            var isIdFree = Claim(node.Id, node.Owner, TopologyProblemCode.IdTaken, id => $"id {id}");
            Claim(node.Name, node.Owner, TopologyProblemCode.NameTaken, name => $"name {Spelling.Shown(name)}");
            Claim(node.Cna, node.Owner, TopologyProblemCode.CnaTaken, cna => $"cna {cna}");
            foreach (var (index, die) in node.Dies.Index())
            {
                var placeholder =
                    die.IsAddressOnly && isIdFree && node.Id is { } id
                        ? new Located<Eid>(TopologyDie.Placeholder(id.Value, index), id.At)
                        : null;
                var isFree = Claim(die.Eid ?? placeholder, die.Owner, TopologyProblemCode.EidTaken, eid =>
                    $"eid {eid}"
                );

                // The default address of an eid that is taken would be taken too: one mistake, one problem.
                if (isFree || !die.IsGrpcDefault)
                {
                    var more = die.IsGrpcDefault ? " (by default from the eid)" : "";
                    var (owner, member) = die.IsAddressOnly ? (node.Owner, "address") : (die.Owner, "grpc");
                    Claim(die.Grpc, owner, TopologyProblemCode.AddressTaken, grpc => $"{member} {grpc}{more}");
                }
            }
        }

        bool Claim<T>(Located<T>? located, string owner, TopologyProblemCode code, Func<T, string> shown)
            where T : notnull
        {
            if (located is null || taken.TryAdd(located.Value, (owner, located.At)))
            {
                return true;
            }

            var first = taken[located.Value];
            problems.Add(
                located.At,
                code,
                $"{owner}: {shown(located.Value)} is already taken by {first.Owner} on {first.At.SeenFrom(located.At)}",
                "a unique value",
                "change one of the two"
            );
            return false;
        }
    }
}
