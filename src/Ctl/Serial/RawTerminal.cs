using System.Runtime.InteropServices;

namespace ClusterRas.Ctl.Serial;

/// <summary>Keeps standard input in raw mode, if it is a terminal, so that Ctrl-C goes to the console.</summary>
internal sealed partial class RawTerminal : IDisposable
{
    // Larger than struct termios.
    private readonly byte[] saved = new byte[256];
    private readonly bool isTerminal;

    public RawTerminal()
    {
        isTerminal = GetAttributes(0, saved) == 0;
        if (isTerminal)
        {
            byte[] raw = [.. saved];
            MakeRaw(raw);
            _ = SetAttributes(0, 0, raw);
        }
    }

    public void Dispose()
    {
        if (isTerminal)
        {
            _ = SetAttributes(0, 0, saved);
        }
    }

    [LibraryImport("libc", EntryPoint = "tcgetattr")]
    private static partial int GetAttributes(int descriptor, Span<byte> termios);

    [LibraryImport("libc", EntryPoint = "tcsetattr")]
    private static partial int SetAttributes(int descriptor, int when, ReadOnlySpan<byte> termios);

    [LibraryImport("libc", EntryPoint = "cfmakeraw")]
    private static partial void MakeRaw(Span<byte> termios);
}
