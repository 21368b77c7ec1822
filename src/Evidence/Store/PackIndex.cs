using ClusterRas.Files;

namespace ClusterRas.Evidence.Store;

/// <summary>The packs of a <see cref="TextStore"/>, and which one holds each text. Thread-safe; every call may block on the disk.</summary>
/// <param name="warn">Called once with each problem that <see cref="Problem"/> counts.</param>
internal sealed class PackIndex(string directory, Action<string> warn)
{
    private readonly Lock gate = new();
    private readonly Dictionary<string, (string Pack, PackedText Place)> texts = [];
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

    /// <summary>Null: it is in no pack. A damaged text is forgotten, so that it is fetched again.</summary>
    public byte[]? Read(string digest)
    {
        lock (gate)
        {
            if (Find(digest) is not var (pack, place))
            {
                return null;
            }

            byte[]? text = null;
            if (File.Exists(pack) && Try(pack, () => text = TextPack.Read(pack, place)) is { } problem)
            {
                // The next load tries it again.
                packs.Remove(pack);
                Show([.. problems.Union([problem])]);
            }

            if (text is null)
            {
                texts.Remove(digest);
            }

            return text;
        }
    }

    public void Write(IReadOnlyCollection<KeyValuePair<string, byte[]>> batch)
    {
        var (name, content, places) = TextPack.Build(batch);
        var pack = Path.Combine(directory, name);
        lock (gate)
        {
            AtomicFile.Write(pack, content);
            Add(pack, places);
        }
    }

    /// <summary>Deletes the old packs that are mostly expired, after it has moved their other texts to a new one.</summary>
    public void Expire(IReadOnlySet<string> retained, Func<FileInfo, bool> isOld)
    {
        lock (gate)
        {
            Load();
            var live = texts
                .Values.Where(text => retained.Contains(text.Place.Digest))
                .ToLookup(text => text.Pack, text => text.Place);

            // Those that need no space first, since the disk may be full.
            foreach (var pack in packs.OrderBy(live.Contains).ToList())
            {
                var file = new FileInfo(pack);
                if (!isOld(file) || (live.Contains(pack) && IsMostlyLive(file, live[pack])))
                {
                    continue;
                }

                var moved = new Dictionary<string, byte[]>();
                foreach (var place in live[pack])
                {
                    if (TextPack.Read(pack, place) is { } text)
                    {
                        moved[place.Digest] = text;
                    }
                }

                if (moved.Count > 0)
                {
                    Write(moved);
                }

                if (!moved.Keys.Any(digest => texts[digest].Pack == pack))
                {
                    file.Delete();
                }
            }

            Load();
        }
    }

    private static bool IsMostlyLive(FileInfo pack, IEnumerable<PackedText> live) =>
        2 * live.Sum(static place => (long)place.Length) >= pack.Length;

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

    private (string Pack, PackedText Place)? Find(string digest)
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

    private void Add(string pack, IEnumerable<PackedText> places)
    {
        packs.Add(pack);
        foreach (var place in places)
        {
            texts[place.Digest] = (pack, place);
        }
    }
}
