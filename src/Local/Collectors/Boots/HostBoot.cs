using System.Globalization;
using ClusterRas.Evidence.Store;
using ClusterRas.Protocol;

namespace ClusterRas.Local.Collectors.Boots;

/// <summary>Reads what this machine runs from /proc and /sys. What cannot be read is left empty.</summary>
public sealed class HostBoot(string root = "/")
{
    /// <summary>The kernel release.</summary>
    public string Kernel => Text("proc/sys/kernel/osrelease");

    /// <summary>Since the kernel started, suspended time included.</summary>
    public long UptimeMs =>
        double.TryParse(Text("proc/uptime").Split(' ')[0], CultureInfo.InvariantCulture, out var seconds)
            ? (long)(seconds * 1000)
            : Environment.TickCount64;

    public BootDetails Read() =>
        new(
            Kernel,
            ulong.TryParse(Text("proc/sys/kernel/tainted"), CultureInfo.InvariantCulture, out var taint) ? taint : 0,
            Dmi("sys_vendor", "product_name") is { Length: > 0 } model
                ? model
                : Text("sys/firmware/devicetree/base/model"),
            Dmi("bios_version", "bios_date")
        )
        {
            SystemUuid = Text("sys/class/dmi/id/product_uuid"),
        };

    private static string Cut(string text) => AttachmentBounds.Head(text, BootDetails.MaxFieldBytes).Trim();

    private string Dmi(string first, string second) =>
        Cut($"{Text($"sys/class/dmi/id/{first}")} {Text($"sys/class/dmi/id/{second}")}");

    private string Text(string path)
    {
        try
        {
            return Cut(string.Concat(File.ReadAllText(Path.Join(root, path)).Where(letter => !char.IsControl(letter))));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }
}
