using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace ClusterRas.Security;

/// <summary>Two settings of OpenSSL 3 for which .NET has no option. Each applies to all TLS contexts that the process creates afterwards.</summary>
/// <remarks>.NET does not expose its contexts, but OpenSSL shows each new one to whoever has registered a slot for extra data in it.</remarks>
internal static unsafe partial class OpenSsl
{
    private const string Library = "libssl.so.3";
    private const int ContextClass = 1; // CRYPTO_EX_INDEX_SSL_CTX
    private const int HandshakeStart = 0x10; // SSL_CB_HANDSHAKE_START
    private const int SetGroupsList = 92; // SSL_CTRL_SET_GROUPS_LIST

    private static string offeredGroups = "";

    /// <summary>Makes servers issue no session that a client could resume.</summary>
    /// <returns>False: .NET uses another library.</returns>
    public static bool TryForbidResumption() => TryObserveContexts(&ForbidResumption);

    /// <summary>Makes clients offer these key exchange groups, separated by colons.</summary>
    /// <returns>False: .NET uses another library.</returns>
    public static bool TryOfferGroups(string groups)
    {
        offeredGroups = groups;
        return TryObserveContexts(&WatchHandshakes);
    }

    private static bool TryObserveContexts(delegate* unmanaged<nint, nint, nint, int, CLong, nint, void> onCreated) =>
        OperatingSystem.IsLinux()
        && SafeEvpPKeyHandle.OpenSslVersion >> 28 == 3
        && NativeLibrary.TryLoad(Library, out _)
        && CRYPTO_get_ex_new_index(ContextClass, default, 0, onCreated, 0, 0) >= 0;

    [UnmanagedCallersOnly]
    private static void ForbidResumption(nint context, nint item, nint items, int index, CLong number, nint argument) =>
        SSL_CTX_set_not_resumable_session_callback(context, &IsNotResumable);

    [UnmanagedCallersOnly]
    private static int IsNotResumable(nint connection, int isForwardSecure) => 1;

    // The groups cannot be set yet, because the host's configuration is applied to the context after this.
    [UnmanagedCallersOnly]
    private static void WatchHandshakes(nint context, nint item, nint items, int index, CLong number, nint argument) =>
        SSL_CTX_set_info_callback(context, &OnProgress);

    [UnmanagedCallersOnly]
    private static void OnProgress(nint connection, int stage, int result)
    {
        if (stage == HandshakeStart && SSL_is_server(connection) == 0)
        {
            _ = SSL_ctrl(connection, SetGroupsList, default, offeredGroups);
        }
    }

    [LibraryImport(Library)]
    private static partial int CRYPTO_get_ex_new_index(
        int kind,
        CLong number,
        nint argument,
        delegate* unmanaged<nint, nint, nint, int, CLong, nint, void> onCreated,
        nint onCopied,
        nint onFreed
    );

    [LibraryImport(Library)]
    private static partial void SSL_CTX_set_not_resumable_session_callback(
        nint context,
        delegate* unmanaged<nint, int, int> callback
    );

    [LibraryImport(Library)]
    private static partial void SSL_CTX_set_info_callback(
        nint context,
        delegate* unmanaged<nint, int, int, void> callback
    );

    [LibraryImport(Library)]
    private static partial int SSL_is_server(nint connection);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    private static partial CLong SSL_ctrl(nint connection, int command, CLong number, string text);
}
