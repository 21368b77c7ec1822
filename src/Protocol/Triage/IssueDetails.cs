using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>How another crash with a known issue's signature is notified.</summary>
public enum IssuePaging
{
    /// <summary>Not set. A request keeps the issue's value.</summary>
    None = 0,
    Normal = 1,

    /// <summary>Its severity is at most "warning".</summary>
    Lowered = 2,
    Muted = 3,
}

/// <summary>What an operator says about a crash signature, which is a hash of the kind of crash and its top functions. In a request, an
/// empty value keeps the current one.</summary>
public sealed record IssueDetails(string Signature, string Note, string Link, IssuePaging Paging)
{
    /// <summary>As the link of a request, it removes the current one.</summary>
    public const string NoLink = "none";

    private const int SignatureDigits = 16;

    /// <summary>Why the details are invalid; null if they are valid.</summary>
    public string? Problem()
    {
        if (Signature.Length != SignatureDigits || !Signature.All(char.IsAsciiHexDigitLower))
        {
            return $"a signature has {SignatureDigits} hex digits, not {Spelling.Shown(Signature)}; rasctl events crashes lists them";
        }

        if (Note.Length > FreeText.LengthMax || Link.Length > FreeText.LengthMax)
        {
            return $"a note and a link have at most {FreeText.LengthMax} characters each";
        }

        if (Link is not ("" or NoLink) && !IsWebLink(Link))
        {
            return $"the link must be an http:// or https:// URL in ASCII, without spaces or a user name, not {Spelling.Shown(Link)}";
        }

        return Enum.IsDefined(Paging) ? null : "paging must be normal, lowered or muted";
    }

    /// <summary>The details after a request.</summary>
    internal IssueDetails With(IssueDetails request) =>
        new(
            Signature,
            request.Note.Length > 0 ? request.Note : Note,
            request.Link switch
            {
                "" => Link,
                NoLink => "",
                var link => link,
            },
            request.Paging != IssuePaging.None ? request.Paging : Paging
        );

    // This avoids System.Uri, because the log's decoder must accept the same links on every runtime.
    private static bool IsWebLink(string link) =>
        link.Split("://", 2) is ["http" or "https", var rest]
        && rest.Split('/', '?', '#')[0] is [not ':', ..] host
        && !host.Contains('@', StringComparison.Ordinal)
        && rest.All(static letter => letter is > ' ' and <= '~' and not ('\\' or '"' or '<' or '>'));
}
