namespace ClusterRas.Files;

/// <summary>Paths in a system image.</summary>
public static class ChrootPath
{
    private const int LinksMax = 40;

    /// <summary>Follows symbolic links as a chroot would, so that the result is always below <paramref name="root"/>.</summary>
    /// <exception cref="IOException">The links form a loop.</exception>
    public static string Resolve(string root, string path)
    {
        List<string> done = [root];
        List<string> rest = [.. path.Split('/')];
        for (var links = 0; rest.Count > 0; )
        {
            var part = rest[0];
            rest.RemoveAt(0);
            if (part is "" or "." or "..")
            {
                done = part == ".." && done.Count > 1 ? done[..^1] : done;
            }
            else if (new FileInfo(Path.Join([.. done, part])).LinkTarget is { } target)
            {
                if (++links > LinksMax)
                {
                    throw new IOException($"{path}: too many levels of symbolic links");
                }

                done = target.StartsWith('/') ? [root] : done;
                rest.InsertRange(0, target.Split('/'));
            }
            else
            {
                done.Add(part);
            }
        }

        return Path.Join([.. done]);
    }
}
