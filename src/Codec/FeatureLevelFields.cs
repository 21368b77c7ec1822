using ClusterRas.Protocol;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Codec;

/// <summary>Feature levels on the wire and on disk.</summary>
internal static class FeatureLevelFields
{
    /// <summary>A peer may support more than this build does.</summary>
    public static int ReadSupported(uint level) => (int)Math.Clamp(level, FeatureLevels.Initial, int.MaxValue);

    /// <summary>Refuses a level above this build's, so neither a ledger nor a replicated log is read past that entry.</summary>
    public static EntryPayload.FeatureLevelRaised Read(V1.FeatureLevelRaised wire, ref FieldCheck check)
    {
        if (wire.Level > FeatureLevels.Supported)
        {
            check.Refuse(
                $"the cluster is at feature level {wire.Level}, but this build supports only level {FeatureLevels.Supported}: upgrade rasd"
            );
        }
        else if (wire.Level <= FeatureLevels.Initial)
        {
            check.Refuse($"the feature level cannot be raised to {wire.Level}");
        }

        return new EntryPayload.FeatureLevelRaised(ReadSupported(wire.Level));
    }
}
