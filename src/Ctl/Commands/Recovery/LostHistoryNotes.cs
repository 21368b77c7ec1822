namespace ClusterRas.Ctl.Commands.Recovery;

/// <summary>What an operator has to do after a restore or an empty start.</summary>
internal static class LostHistoryNotes
{
    public const string Orders =
        "Quarantines, maintenance and other orders given since the backup are lost: give them again.";

    public const string EndedCredentials =
        "People's earlier tokens and console sessions have ended: make new ones with rasctl token create.";

    public const string Marks =
        "Nodes that the lost ledger had drained in a scheduler stay drained: rasctl health names them.";
}
