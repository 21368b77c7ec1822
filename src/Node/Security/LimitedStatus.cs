using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Security;

/// <summary>The status for a token that may have been revoked. It has every state, but no text from kernel logs or operators.</summary>
internal static class LimitedStatus
{
    /// <param name="caller">Null: this server has no TLS.</param>
    public static V1.Status For(Caller? caller, V1.Status whole)
    {
        if (caller?.TokenDoubt is not { } doubt)
        {
            return whole;
        }

        var status = whole.Clone();
        status.TokenRefusal = doubt;
        foreach (var mute in status.Mutes)
        {
            (mute.By, mute.Why) = ("", "");
        }

        foreach (var condition in status.Conditions.Select(static group => group.Latest))
        {
            (condition.Subject, condition.Reason, condition.Location) = ("", "", "");
        }

        foreach (var problem in status.Health.Problems)
        {
            problem.Message = problem.Code switch
            {
                "quarantined" => "some nodes are quarantined",
                "condition_critical" => "some nodes have a critical condition",
                "condition_warning" => "some nodes have a warning condition",
                _ => problem.Message,
            };
        }

        return status;
    }
}
