using System.Text;
using ClusterRas.Files;
using ClusterRas.Sentry.Settings;

namespace ClusterRas.Node.Sources;

/// <summary>The file in which <c>rasctl set</c> persists: one <c>path=value</c> per line.</summary>
internal sealed class SavedSettings(string path)
{
    /// <exception cref="SettingsRefusedException">The file is unreadable or damaged.</exception>
    public Dictionary<DriverFile, string> Load()
    {
        var values = new Dictionary<DriverFile, string>();
        try
        {
            foreach (var (index, line) in (File.Exists(path) ? File.ReadAllLines(path) : []).Index())
            {
                if (
                    line.Split('=', 2, StringSplitOptions.TrimEntries) is [var name, var value]
                    && DriverFile.Find(name) is { } file
                )
                {
                    values[file] = file.Normalize(value);
                }
                else if (line.Trim() is not ("" or ['#', ..]))
                {
                    throw new SettingsRefusedException(
                        $"{path}:{index + 1}: expected DRIVER/FILE=VALUE; correct the line and run rasctl set --reload, or run rasctl set --reset"
                    );
                }
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new SettingsRefusedException($"cannot read {path}: {error.Message}");
        }

        return values;
    }

    /// <summary>Replaces the file atomically.</summary>
    /// <returns>Why it failed, or null.</returns>
    public string? Save(IReadOnlyDictionary<DriverFile, string> values)
    {
        try
        {
            AtomicFile.Write(
                path,
                Encoding.UTF8.GetBytes(string.Concat(values.Select(one => $"{one.Key.Path}={one.Value}\n")))
            );
            return null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return $"cannot save {path}: {error.Message}";
        }
    }
}

/// <summary>A change of driver settings was not made. The message is for the operator.</summary>
internal sealed class SettingsRefusedException(string message) : Exception(message);
