using ClusterRas.Evidence.Store;
using ClusterRas.Protocol;

namespace ClusterRas.Local.Conditions;

/// <summary>Cuts a condition's texts to the sizes that the log accepts.</summary>
public static class ConditionBounds
{
    /// <summary>The condition as the log will have it.</summary>
    public static Condition Fit(Condition condition) =>
        condition with
        {
            Subject = Label(condition.Subject),
            Signature = Label(condition.Signature),
            Reason = Line(condition.Reason, Condition.MaxTextBytes),
            Location = Line(condition.Location, Condition.MaxTextBytes),
        };

    public static string Label(string text) => Line(text, Condition.MaxLabelBytes);

    private static string Line(string text, int maxBytes) =>
        string.Concat(
            AttachmentBounds.Head(text, maxBytes).Select(static letter => char.IsControl(letter) ? ' ' : letter)
        );
}
