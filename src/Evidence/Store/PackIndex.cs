using ClusterRas.Files;

namespace ClusterRas.Evidence.Store;

/// <summary>The packs of a <see cref="TextStore"/>, and which one holds each text. Thread-safe; every call may block on the disk.</summary>
/// <param name="warn">Called once with each problem that <see cref="Problem"/> counts.</param>
internal sealed class PackIndex(string directory, Action<string> warn)
{
    private readonly Lock gate = new();
    private readonly Dictionary<string, (string Pack, PackedBundle Place)> texts = [];
    private readonly HashSet<string> packs = [];
    private bool isLoaded;
    private volatile string[] problems = [];

    /// <summary>Why packs cannot be read; null: all can. Never blocks.</summary>
    public string? Problem =>
        problems switch
        {
            [] => null,
            [var only] => only,
            [var first, .. var rest] => $"{first} (and {rest.Length} more)",
        };

    /// <summary>The path of the pack that lists a text; null: none.</summary>
    public string? PackOf(string digest) => Find(digest)?.Pack;

    /// <summary>Null: it is in no pack. The texts of a damaged bundle are forgotten, so that they are fetched again.</summary>
    public byte[]? Read(string digest)
    {
        lock (gate)
        {
            if (Find(digest) is not var (pack, place))
            {
                return null;
            }

            TextBundle[]? found = null;
            if (File.Exists(pack) && Try(pack, () => found = TextPack.Read(pack, place)) is { } problem)
            {
                // The next load tries it again.
                packs.Remove(pack);
                Show([.. problems.Union([problem])]);
            }

            if (found is null)
            {
                place.Texts.Where(text => IsAt(text, place)).ToList().ForEach(text => texts.Remove(text.Digest));
            }

            return found?.First(text => text.Texts[0].Digest == digest).Content.ToArray();
        }
    }

    public void Write(IReadOnlyCollection<TextBundle> batch)
    {
        var content = TextPack.Build(batch);
        var pack = Path.Combine(directory, TextPack.NameOf(content));
        lock (gate)
        {
            AtomicFile.Write(pack, content);
            Add(pack, TextPack.ReadIndex(content, content.Length));
        }
    }

    /// <summary>Deletes the old packs that are mostly expired, after it has moved their other texts to a new one.</summary>
    public void Expire(IReadOnlySet<string> retained, Func<FileInfo, bool> isOld)
    {
        lock (gate)
        {
            Load();
            var live = texts
                .Where(text => retained.Contains(text.Key))
                .ToLookup(text => text.Value.Pack, text => (Digest: text.Key, text.Value.Place));

            // Those that need no space first, since the disk may be full.
            foreach (var pack in packs.OrderBy(live.Contains).ToList())
            {
                var file = new FileInfo(pack);
                if (!isOld(file) || (live.Contains(pack) && IsMostlyLive(file, live[pack])))
                {
                    continue;
                }

                var moved = live[pack]
                    .GroupBy(text => text.Place, text => text.Digest)
                    .Select(digests => Reduce(pack, digests.Key, digests))
                    .OfType<TextBundle>()
                    .ToList();
                if (moved.Count > 0)
                {
                    Write(moved);
                }

                if (!moved.SelectMany(bundle => bundle.Texts).Any(text => texts[text.Digest].Pack == pack))
                {
                    file.Delete();
                }
            }

            Load();
        }
    }

    private static bool IsMostlyLive(FileInfo pack, IEnumerable<(string Digest, PackedBundle Place)> live) =>
        2 * live.Sum(static text => TextPack.RowLengthMax + ShareOf(text.Digest, text.Place)) >= pack.Length;

    /// <summary>A bundle's bytes count towards its texts in proportion to their lengths.</summary>
    private static long ShareOf(string digest, PackedBundle place) =>
        (long)place.Length
        * place.Texts.First(text => text.Digest == digest).Length
        / Math.Max(1, place.Texts.Sum(static text => text.Length));

    /// <summary>A bundle with only these texts, in the same format. Null: it is damaged.</summary>
    private static TextBundle? Reduce(string pack, PackedBundle place, IEnumerable<string> digests) =>
        TextPack.Read(pack, place)?.Where(text => digests.Contains(text.Texts[0].Digest)).ToList() switch
        {
            [var first, var second] => TextBundle.Compress(first.Content.Span, second.Content.Span),
            [var only] => place.IsCompressed ? only.Compress() : only,
            _ => null,
        };

    /// <returns>Why it failed; null: it did not.</returns>
    private static string? Try(string path, Action read)
    {
        try
        {
            read();
            return null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return $"{path}: {error.Message}";
        }
    }

    private (string Pack, PackedBundle Place)? Find(string digest)
    {
        lock (gate)
        {
            if (!isLoaded)
            {
                Load();
            }

            return texts.TryGetValue(digest, out var found) ? found : null;
        }
    }

    /// <summary>Follows the directory, which an operator may have emptied or restored.</summary>
    private void Load()
    {
        isLoaded = true;
        string[] present = [];
        if (
            Directory.Exists(directory)
            && Try(directory, () => present = Directory.GetFiles(directory, TextPack.Prefix + "*")) is { } unlisted
        )
        {
            Show([unlisted]);
            return;
        }

        packs.IntersectWith(present);
        foreach (var (digest, _) in texts.Where(text => !packs.Contains(text.Value.Pack)).ToList())
        {
            texts.Remove(digest);
        }

        // The texts of an unreadable pack count as missing, and are fetched from a peer.
        var added = present.Where(pack => IsPack(pack) && !packs.Contains(pack));
        Show([.. added.Select(pack => Try(pack, () => Index(pack))).OfType<string>()]);

        static bool IsPack(string path) => TextStore.IsDigest(Path.GetFileName(path)[TextPack.Prefix.Length..]);
    }

    private void Index(string pack)
    {
        var places = TextPack.ReadIndex(pack);

        // A damaged pack is listed too, so that it expires.
        Add(pack, places);
        if (places.Count == 0)
        {
            throw new IOException("it is damaged");
        }
    }

    private void Show(string[] current)
    {
        foreach (var problem in current.Except(problems))
        {
            warn(problem);
        }

        problems = current;
    }

    // A later bundle may have the same text.
    private bool IsAt(BundledText text, PackedBundle place) => texts.GetValueOrDefault(text.Digest).Place == place;

    private void Add(string pack, List<PackedBundle> places)
    {
        packs.Add(pack);
        foreach (var place in places)
        {
            foreach (var text in place.Texts)
            {
                texts[text.Digest] = (pack, place);
            }
        }
    }
}
