using System.Runtime.InteropServices;
using ClusterRas.Local.Sources;

namespace ClusterRas.Node.Sources;

/// <summary>libobmm, which knows the memory region that a physical address belongs to.</summary>
internal static partial class Obmm
{
    private const string Library = "libobmm.so.1";

    /// <returns>Why the lookup failed, or null.</returns>
    public static string? Find(ulong physicalAddress, out ulong memId, out ulong offset)
    {
        try
        {
            return Query(physicalAddress, out memId, out offset) < 0
                ? LibC.Describe(Marshal.GetLastPInvokeError())
                : null;
        }
        catch (Exception error) when (error is DllNotFoundException or EntryPointNotFoundException)
        {
            memId = offset = 0;
            return $"cannot load {Library}; install it";
        }
    }

    [LibraryImport(Library, EntryPoint = "obmm_query_memid_by_pa", SetLastError = true)]
    private static partial int Query(ulong physicalAddress, out ulong memId, out ulong offset);
}
