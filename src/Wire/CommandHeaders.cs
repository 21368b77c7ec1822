namespace ClusterRas.Wire;

/// <summary>The headers of a command, in HTTP and as gRPC metadata (docs/reference/commands.md).</summary>
public static class CommandHeaders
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
}
