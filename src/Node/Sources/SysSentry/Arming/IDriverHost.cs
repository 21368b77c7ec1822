using ClusterRas.Sentry.Settings;

namespace ClusterRas.Node.Sources;

/// <summary>The machine that runs the sysSentry drivers. Every call may block.</summary>
internal interface IDriverHost
{
    /// <summary>Whether crash_kexec_post_notifiers is on; true if the kernel does not say.</summary>
    bool RunsPanicNotifiers { get; }

    bool HasNumaRemote { get; }

    /// <summary>The reporter drivers that are not loaded.</summary>
    string[] Missing();

    /// <returns>Why it failed, or null.</returns>
    string? Load(string driver);

    /// <returns>Null if the file cannot be read.</returns>
    string? Read(DriverFile file);

    /// <returns>The errno.</returns>
    int Write(DriverFile file, string text);
}
