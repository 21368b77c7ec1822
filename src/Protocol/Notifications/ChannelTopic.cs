namespace ClusterRas.Protocol;

/// <summary>A class of messages that a channel takes, such as those of panics.</summary>
/// <param name="Name">A DNS label. Apart from bookmarks, only the notifier gives it a meaning.</param>
/// <param name="Since">The topic applies only after this entry, so adding it to a channel does not send old incidents.</param>
public readonly record struct ChannelTopic(string Name, LogIndex Since)
{
    public const string BookmarkPrefix = "bookmark-";

    /// <summary>
    /// A bookmark selects no messages, and only remembers a position, such as where a channel stopped sending the audit log. A removed
    /// channel can still have bookmarks.
    /// </summary>
    public bool IsBookmark => Name.StartsWith(BookmarkPrefix, StringComparison.Ordinal);
}
