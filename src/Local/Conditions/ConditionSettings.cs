using System.Collections.Immutable;
using ClusterRas.Options;

namespace ClusterRas.Node.Conditions;

/// <summary>The validated values of <see cref="ConditionOptions"/>.</summary>
/// <remarks>A missing program is a failed check, not a reason to stop: its mount may be the very thing that is broken.</remarks>
internal sealed record ConditionSettings(ImmutableArray<CheckSetting> Checks, ImmutableArray<WatchedProcess> Processes);
