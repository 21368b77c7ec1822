using ClusterRas.Protocol;
using ClusterRas.Views;

namespace ClusterRas.Console.Stream;

/// <summary>Why the serving server's ledger may be out of date. The console shows it on every page.</summary>
/// <param name="Title">Two words, for the tab's title.</param>
public sealed record Outage(string Title, string Text)
{
    /// <returns>Null: the ledger is current.</returns>
    public static Outage? Of(NodeStatus status)
    {
        var node = status.Of(status.Node);
        var blocker = HealthViewBuilder.Blocker(status);
        if (blocker is { Code: "no_master" or "no_quorum" })
        {
            return Because(blocker.Code == "no_master" ? "No master" : "No quorum", $"N{blocker.Message[1..]}");
        }

        if (blocker is not null)
        {
            return Because("Not current", $"Not current: {blocker.Message}");
        }

        return status.IsCatchingUp ? Because("Not current", $"Not current: {node} is still copying the ledger") : null;

        static Outage Because(string title, string cause) => new(title, $"{cause}. This page may be out of date.");
    }
}
