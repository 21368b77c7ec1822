using System.Collections.Immutable;

namespace ClusterRas.Security;

/// <summary>A console session whose user has signed out.</summary>
/// <param name="UntilUnixMs">When it would have expired.</param>
public sealed record EndedSession(string Holder, long UntilUnixMs);

/// <summary>When a token was issued, in Unix milliseconds. A range, because a sign-on provider has its own clock and gives whole seconds.</summary>
public readonly record struct IssueTime(long EarliestUnixMs, long LatestUnixMs)
{
    /// <param name="unixMs">Zero: the token does not say, so it is older than any revocation.</param>
    public IssueTime(long unixMs)
        : this(unixMs, unixMs) { }
}

/// <summary>The credentials that a server refuses although their signatures are valid. Immutable, and free of clocks and I/O.</summary>
public sealed record RevocationSet
{
    /// <summary>Refuses nothing.</summary>
    public static readonly RevocationSet Empty = new();

    /// <summary>Serial numbers from revocation lists. They apply to certificates and tokens.</summary>
    public ImmutableHashSet<string> Serials { get; init; } = [];

    /// <summary>Serial numbers that apply only to tokens.</summary>
    public ImmutableHashSet<string> TokenSerials { get; init; } = [];

    /// <summary>By name, in any letter case: the Unix time in milliseconds up to which its tokens are revoked.</summary>
    public ImmutableDictionary<string, long> Holders { get; init; } =
        ImmutableDictionary.Create<string, long>(StringComparer.OrdinalIgnoreCase);

    /// <summary>By the session's id.</summary>
    public ImmutableDictionary<string, EndedSession> Sessions { get; init; } = [];

    /// <summary>Tokens from before this time are older than the ledger, and have ended; 0: none have. See <see cref="AccessRoles.EndsWithLedger"/>.</summary>
    public long TokensEndedUnixMs { get; init; }

    /// <summary>Also revokes a name's tokens up to this time. An earlier time changes nothing.</summary>
    public RevocationSet WithHolder(string name, long untilUnixMs) =>
        Holders.TryGetValue(name, out var known) && known >= untilUnixMs
            ? this
            : this with
            {
                Holders = Holders.SetItem(name, untilUnixMs),
            };

    /// <summary>Why a token is refused; null: it is not. Its signature and expiry are checked elsewhere.</summary>
    public string? Refusal(Credential token, IssueTime issued)
    {
        if (
            Serials.Contains(token.Serial)
            || TokenSerials.Contains(token.Serial)
            || (Holders.TryGetValue(token.Name, out var until) && issued.EarliestUnixMs <= until)
        )
        {
            return $"the token of {token.Name} is revoked";
        }

        // The latest time counts here, so that a sign-in right after a restore works.
        if (token.Role.EndsWithLedger() && issued.LatestUnixMs < TokensEndedUnixMs)
        {
            var ended = DateTimeOffset.FromUnixTimeMilliseconds(TokensEndedUnixMs);
            return $"the token of {token.Name} has ended: since the ledger was restored or created, only tokens dated after {ended:u} are valid;"
                + " get a new one from rasctl token create or from your sign-on provider";
        }

        return null;
    }
}
