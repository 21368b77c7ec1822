using System.Globalization;
using System.Text.RegularExpressions;

namespace ClusterRas.Wire;

/// <summary>The headers of a command, in HTTP and as gRPC metadata (docs/reference/commands.md).</summary>
public static partial class CommandHeaders
{
    /// <summary>In a request, the command's id.</summary>
    public const string Id = "idempotency-key";

    /// <summary>In a request, an RFC 3339 time.</summary>
    public const string Deadline = "command-deadline";

    /// <summary>In a request, the person who uses a shared credential. Percent-encoded.</summary>
    public const string OnBehalfOf = "on-behalf-of";

    /// <summary>In a reply, the result's word or <see cref="NotSent"/>. In gRPC it is a trailer.</summary>
    public const string Result = "command-result";

    /// <summary>This server has not passed the command to a master. Another attempt of it may still take effect.</summary>
    public const string NotSent = "not_sent";

    /// <summary>A deadline must name its moment exactly, because asking for a result with too early a one cancels the command.</summary>
    /// <returns>Null: the text is not an RFC 3339 time after 1970.</returns>
    public static DateTimeOffset? ParseDeadline(string text) =>
        Rfc3339().IsMatch(text)
        && DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, out var deadline)
        && deadline > DateTimeOffset.UnixEpoch
            ? deadline
            : null;

    [GeneratedRegex(@"^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]\d\d:\d\d)$")]
    private static partial Regex Rfc3339();
}
