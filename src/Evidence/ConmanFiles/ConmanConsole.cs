namespace ClusterRas.Evidence.ConmanFiles;

/// <summary>How conmand reaches a console.</summary>
public enum ConmanDeviceKind
{
    /// <summary>A local serial port.</summary>
    Serial,

    /// <summary>A terminal server's HOST:PORT.</summary>
    Telnet,

    /// <summary>IPMI serial over LAN through FreeIPMI.</summary>
    Ipmi,

    /// <summary>A program, such as ipmitool.exp.</summary>
    Process,

    /// <summary>A Unix socket, which cannot carry a serial break.</summary>
    Unix,

    /// <summary>conman's test device.</summary>
    Test,
}

/// <summary>One CONSOLE directive. Safe to print: it keeps no program arguments, and its login hides its secrets.</summary>
/// <param name="Device">The path, HOST:PORT, BMC or program, without prefix or arguments.</param>
/// <param name="Line">Where the directive starts.</param>
public sealed record ConmanConsole(string Name, ConmanDeviceKind Kind, string Device, int Line)
{
    /// <summary>With %N, %D and %% expanded; date and pid conversions stay. Null: not logged.</summary>
    public string? LogPath { get; init; }

    /// <summary>The BMC of an ipmi:, ipmitool.exp or ipmiconsole.exp console; otherwise null.</summary>
    public string? Bmc { get; init; }

    /// <summary>The BMC of a redfish: device, which only sol_consoles understands; otherwise null.</summary>
    internal string? RedfishBmc =>
        Kind == ConmanDeviceKind.Process && Device.StartsWith("redfish:", StringComparison.OrdinalIgnoreCase)
            ? Device["redfish:".Length..]
            : null;

    /// <summary>What conman.conf says about the BMC's login; see also <see cref="ConmanPasswords"/>.</summary>
    public BmcLogin Login { get; init; } = BmcLogin.None;

    /// <summary>Equal for consoles that compete for one port or SOL session; null: unknown.</summary>
    public string? Resource =>
        Bmc?.ToLowerInvariant()
        ?? Kind switch
        {
            ConmanDeviceKind.Telnet => Device.ToLowerInvariant(),
            ConmanDeviceKind.Serial or ConmanDeviceKind.Unix => Device,
            _ => null,
        };
}

/// <summary>A BMC login; empty strings are unset.</summary>
/// <param name="Key">The K_g key as written: text, or 0x and hex digits.</param>
public sealed record BmcLogin(string User, string Password, string Key)
{
    /// <summary>Nothing is set.</summary>
    public static readonly BmcLogin None = new("", "", "");

    /// <summary>The IPMI cipher suite id.</summary>
    public string Cipher { get; init; } = "";

    /// <summary>The IPMI privilege level for the console and power control: user, operator or administrator.</summary>
    internal string Privilege { get; init; } = "";

    /// <summary>Whether it has a password or a key.</summary>
    public bool HasSecret => Password.Length + Key.Length > 0;

    /// <summary>Only the user, so that logging a login leaks nothing.</summary>
    public override string ToString() => User;
}

/// <summary>A fault in a file. The message never quotes text that could be part of a password.</summary>
/// <param name="IsError">The line is ignored; otherwise it works, though probably not as meant.</param>
public sealed record ConmanProblem(int Line, bool IsError, string Message);
