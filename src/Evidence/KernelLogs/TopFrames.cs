namespace ClusterRas.Evidence.KernelLogs;

/// <summary>The frames of a stack trace that show the code at fault: those of its signature, without the panic machinery.</summary>
public static class TopFrames
{
    private const int MaxLength = 160;

    /// <summary>Innermost first, as the kernel printed them, such as "nvme_poll+0x1a/0x90 [nvme]". Untrusted text.</summary>
    public static List<string> Of(string trace)
    {
        var lines = trace.Split('\n').Select(static line => line[LinePrefix.Parse(line).Length..].Trim()).ToList();
        return [.. KernelLogClassifier.BuiltIn.Analyze(trace).Frames.Select(Printed)];

        string Printed(string function)
        {
            var line = lines.Find(line => FrameLine.Parse(line) is { IsStale: false } frame && frame.Name == function);
            var text = line?[line.IndexOf(function, StringComparison.Ordinal)..];
            return text is { Length: <= MaxLength } && !text.AsSpan().ContainsAnyExceptInRange(' ', '~')
                ? text
                : function;
        }
    }
}
