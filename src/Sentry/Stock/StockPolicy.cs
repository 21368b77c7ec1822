using System.Globalization;
using System.Numerics;
using System.Text.Json;

namespace ClusterRas.Sentry.Stock;

/// <summary>The value of <c>--oom_policy</c>, as the service turns it into the driver's text.</summary>
internal static class StockPolicy
{
    private static readonly string[] Names = ["RR_KSWAPD", "RR_DIRECT_RECLAIM", "RR_HUGEPAGE_RECLAIM"];

    /// <summary>What the service says against it; null: nothing.</summary>
    public static string? Refusal(string text, out string rates)
    {
        rates = "";
        var limits = new OrderedDictionary<string, JsonElement>();
        try
        {
            var policy = JsonElement.Parse(text);
            if (policy.ValueKind != JsonValueKind.Object)
            {
                return "oom_policy must be a JSON object";
            }

            foreach (var member in policy.EnumerateObject())
            {
                limits[member.Name] = member.Value;
            }
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            return "oom_policy must be valid JSON format";
        }

        var parts = new List<string>();
        foreach (var (name, value) in limits)
        {
            if (!Names.Contains(name))
            {
                return $"Invalid event type: {name}.";
            }

            // A truth is a number to Python; the driver finds out.
            var isNumber = BigInteger.TryParse(value.GetRawText(), CultureInfo.InvariantCulture, out var limit);
            if (!isNumber && value.ValueKind is not (JsonValueKind.True or JsonValueKind.False))
            {
                return $"Limit value for {name} must be an integer";
            }

            if (limit < 0)
            {
                return $"Limit value for {name} must be >= 0";
            }

            parts.Add(string.Create(CultureInfo.InvariantCulture, $"{name}:{(isNumber ? limit : value)}"));
        }

        if (parts.Count == 0)
        {
            return "oom_policy must contain at least one event type";
        }

        rates = string.Join(',', parts);
        return null;
    }
}
