using System.Runtime.InteropServices;

namespace ClusterRas.Node.Sources.KernelModule;

/// <summary>Zeroed bytes outside the managed heap. They cost the garbage collector nothing, and are freed at once.</summary>
internal sealed unsafe class NativeBuffer : SafeHandle
{
    private readonly int length;

    public NativeBuffer(int length)
        : base(0, ownsHandle: true)
    {
        this.length = length;
        SetHandle((nint)NativeMemory.AllocZeroed((nuint)length));
    }

    public override bool IsInvalid => handle == 0;

    /// <summary>Valid while this object is referenced and not disposed.</summary>
    public Span<byte> Span =>
        IsClosed ? throw new ObjectDisposedException(nameof(NativeBuffer)) : new((void*)handle, length);

    protected override bool ReleaseHandle()
    {
        NativeMemory.Free((void*)handle);
        return true;
    }
}
