namespace ClusterRas.GrowthBench;

internal sealed record RunSettings(string Rasd, string Data, bool Keep, CancellationToken Stop);
