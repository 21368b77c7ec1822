using System.Text;

namespace ClusterRas.Evidence.ConmanFiles;

/// <summary>Reads console configuration files and inventories, with a size limit.</summary>
public static class ConmanText
{
    private const int MaxLength = 16 << 20;

    /// <summary>The text without a byte order mark.</summary>
    /// <exception cref="IOException">It is missing, unreadable or over 16 MiB.</exception>
    public static string Read(string path)
    {
        try
        {
            using var reader = new StreamReader(path);
            var text = new StringBuilder();
            var buffer = new char[8192];
            while (reader.Read(buffer) is > 0 and var count)
            {
                if (text.Append(buffer, 0, count).Length > MaxLength)
                {
                    throw new IOException("it is larger than 16 MiB");
                }
            }

            return text.ToString();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            var reason = error switch
            {
                FileNotFoundException or DirectoryNotFoundException or ArgumentException => "no such file",
                UnauthorizedAccessException => Directory.Exists(path) ? "it is a directory" : "permission denied",
                _ => error.Message,
            };
            throw new IOException($"cannot read \"{path}\": {reason}", error);
        }
    }
}
