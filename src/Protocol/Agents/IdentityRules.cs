using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>What the servers know of the machine that last joined with a name.</summary>
internal enum AgentPresence
{
    /// <summary>It sends heartbeats.</summary>
    Heard,

    /// <summary>The servers have not listened or probed for long enough.</summary>
    Undecided,

    /// <summary>It is not heard, but something answers at its address: its agent may only be stopped.</summary>
    Answers,

    /// <summary>It is not heard, and has failed, does not answer, or has lost its address to another machine.</summary>
    Gone,
}

/// <summary>Decides whether a joining machine may have the name and addresses that it asks for (docs/guides/agents.md).</summary>
/// <remarks>
/// Two running machines must never share a name, or the heartbeats of one would hide the failure of the other. A request with a
/// <c>Holder</c> was authenticated by that node's own credential, and any other by a join token. A "duplicate" is a machine that was
/// found running at the same time as the one that has its name.
/// </remarks>
internal static class IdentityRules
{
    /// <summary>
    /// The servers cannot tell yet whether the previous holder is down. This is not recorded, and the machine should retry soon.
    /// </summary>
    public static readonly JoinRefusal Undecided = new(JoinRefusalCause.NameInUse, MasterReply.Undecided.Refusal);

    /// <returns>Null: the machine may have the name and the addresses.</returns>
    public static JoinRefusal? Refusal(
        ClusterState state,
        EntryPayload.AgentJoinRequested request,
        Func<NodeId, AgentPresence> presenceOf
    )
    {
        var known = state.Agents.Find(request.Name);
        if (request.Holder is { } holder && known?.Node != holder)
        {
            return new(
                JoinRefusalCause.Token,
                $"the credential is not that of {request.Name}, or the node was removed"
            );
        }

        request = state.RefusedJoins.IsApproved(request) ? request with { IsApproved = true } : request;
        return RenameRules.Refusal(state, request, presenceOf)
            ?? (known is null ? InventoryRules.Refusal(state, request) : NameRefusal(state, known, request, presenceOf))
            ?? request
                .Addresses.Select(address => AddressRefusal(state, known, request, address.Host, presenceOf))
                .FirstOrDefault(static refusal => refusal is not null);
    }

    /// <summary>A credential keeps the terms of the token that the node last joined with.</summary>
    public static AgentTerms TermsOf(EntryPayload.AgentJoinRequested request, AgentRecord? known) =>
        request.Holder is null ? request.Terms : known!.Terms;

    private static JoinRefusal? NameRefusal(
        ClusterState state,
        AgentRecord known,
        EntryPayload.AgentJoinRequested request,
        Func<NodeId, AgentPresence> presenceOf
    )
    {
        var (name, boots) = (known.Name, state.NodeBoots.GetValueOrDefault(known.Node));
        var isCurrentBoot = boots?.Current.Id == request.Boot;
        if (request.IsApproved)
        {
            // An operator's approval overrides the checks below, but cannot take the name from a machine that may still send
            // heartbeats.
            return presenceOf(known.Node) switch
            {
                AgentPresence.Heard => new(JoinRefusalCause.NameInUse, $"{name} still sends heartbeats: stop it first"),
                AgentPresence.Undecided => Undecided,
                _ => null,
            };
        }

        if (!isCurrentBoot && boots?.Previous?.Id == request.Boot)
        {
            return new(
                JoinRefusalCause.Duplicate,
                $"boot {request.Boot} of {name} has ended: another machine has joined with this name"
            );
        }

        if (!isCurrentBoot && state.RefusedJoins.IsDuplicate(request))
        {
            return JoinRefusal.OfDuplicate(name);
        }

        // The name's own address is accepted without waiting, since this is how a rebooted node returns. The server that takes the call
        // watches for duplicates (DuplicateWatch). A new address is accepted if the current boot shows its credential.
        var isAtHome = known.Addresses.Any(address => address.Host == request.Source);
        if (isAtHome || (isCurrentBoot && request.Holder is not null))
        {
            return null;
        }

        // A duplicate that has rebooted has another boot id, so it is known by its address.
        var duplicates = isCurrentBoot ? [] : state.RefusedJoins.DuplicatesOf(name).ToList();
        if (duplicates.Exists(duplicate => duplicate.Source == request.Source))
        {
            return JoinRefusal.OfDuplicate(name);
        }

        if (request.Holder is null && !request.Terms.HasDynamicAddresses)
        {
            return new(
                JoinRefusalCause.Moved,
                $"the name {name} is bound to other addresses: if the machine has moved, run rasctl nodes approve {name}"
            );
        }

        // The name has a known duplicate, and a request from a third address could be from either machine. The cause is NameInUse and
        // not Duplicate, so that this refusal stops once the duplicate's record has ended.
        if (duplicates.Count > 0)
        {
            return new(
                JoinRefusalCause.NameInUse,
                $"two machines claim the name {name}, and this may be either: if it is {name}, run rasctl nodes approve {name} --address {request.Source}"
            );
        }

        // The name moves only once its previous holder is gone. A credential is no exception, because a cloned disk has it too.
        return presenceOf(known.Node) switch
        {
            AgentPresence.Gone => null,
            AgentPresence.Answers => new(
                JoinRefusalCause.NameInUse,
                $"a machine still answers at the last address of {name}: if that is not {name}, run rasctl nodes approve {name}"
            ),
            _ => Undecided,
        };
    }

    private static JoinRefusal? AddressRefusal(
        ClusterState state,
        AgentRecord? known,
        EntryPayload.AgentJoinRequested request,
        string host,
        Func<NodeId, AgentPresence> presenceOf
    )
    {
        var owners = state.Agents.At(host);

        // A node with a credential may take the address that it calls from, since the call shows that the previous owner has left it.
        var isProven = request.Holder is not null && host == request.Source;
        if (owners.IsEmpty || isProven || (known is not null && owners.Contains(known.Node)))
        {
            return null;
        }

        if (request.IsApproved || TermsOf(request, known).HasDynamicAddresses)
        {
            switch (presenceOf(owners[^1]))
            {
                case AgentPresence.Gone:
                case AgentPresence.Answers when request.IsApproved:
                    return null;
                case AgentPresence.Undecided:
                    return Undecided;
                default:
                    break;
            }
        }

        var owner = state.Agents.Active[owners[^1]].Name;
        owner += state.Conditions.IsQuarantined(owners[^1]) ? ", whose quarantine stays with that name" : "";
        return new(
            JoinRefusalCause.AddressTaken,
            $"{host} belongs to another node, {owner}: once that is down, run rasctl nodes approve {request.Name}"
        );
    }
}
