namespace ClusterRas.Harness.Core;

/// <summary>The files of one ipmi_sim, OpenIPMI's BMC simulator. Its event log records are synthetic.</summary>
public sealed class SimulatedBmc(string directory, string host, int port)
{
    /// <summary>Of the user ops.</summary>
    public const string Password = "s3cret;&pw";

    /// <summary>Switching the power off ends the process whose id is in this file of the directory.</summary>
    public const string PidFile = "machine.pid";

    /// <summary>A power supply has lost its input.</summary>
    public const string AcLost = "0x08 2 0x6f 3";

    /// <summary>A processor's internal error.</summary>
    public const string CpuError = "0x07 3 0x6f 0";

    /// <summary>An uncorrectable error at the sensor DIMM_B2.</summary>
    public const string DimmError = "0x0c 1 0x6f 1";

    /// <summary>The default of <see cref="Uuid"/>.</summary>
    public const string DefaultUuid = "01234567-89ab-cdef-0123-456789abcdef";

    /// <summary>The machine has been powered up.</summary>
    public const string Boot = "0x1d 4 0x6f 0";

    /// <summary>While this file of the directory exists, the BMC ignores "power on".</summary>
    public const string StuckFile = "stuck";

    /// <summary>Its system GUID, and the SMBIOS UUID of a machine that matches it.</summary>
    public string Uuid { get; init; } = DefaultUuid;

    /// <summary>How many records its event log holds.</summary>
    public int LogSize { get; init; } = 1000;

    /// <summary>Its UDP port.</summary>
    public int Port => port;

    /// <summary>The power changes so far: 0 for off, 1 for on. A resent packet counts once.</summary>
    public string Switches => File.ReadAllText($"{directory}/switches");

    /// <summary>Its line for sol_consoles, without the password.</summary>
    public string ConsoleLine(string node) =>
        $"CONSOLE name=\"{node}\" dev=\"ipmi:{host}:{port}\" ipmiopts=\"U:ops,C:3\"\n";

    /// <summary>Writes the files, with the power on, and returns the command that runs the simulator.</summary>
    /// <param name="serialPort">A telnet server on loopback, for serial over LAN.</param>
    public string[] Prepare(int? serialPort = null)
    {
        Directory.CreateDirectory(directory);
        File.WriteAllText(
            $"{directory}/lan.conf",
            $"""
            name "bmc"
            set_working_mc 0x20
            startlan 1
            addr {host} {port}
            priv_limit admin
            allowed_auths_admin md5
            guid {Guid.Parse(Uuid):N}
            endlan
            chassis_control "sh chassis"
            {(serialPort is null ? "" : $"sol \"telnet:127.0.0.1:{serialPort}\" 115200")}
            user 2 true "ops" "{Password}" admin 10 md5

            """
        );

        // The SDR is an event-only record that names memory sensor 1.
        File.WriteAllText(
            $"{directory}/bmc.emu",
            $"""
            mc_setbmc 0x20
            mc_add 0x20 0 no-device-sdrs 1 1 1 0x9f 1 1
            sel_enable 0x20 {LogSize} 0x0a
            main_sdr_add 0x20 0 0 0x51 3 19 0x20 0 1 0x20 1 0x0c 0x6f 0 0 0 0 0xc7 {string.Join(
                ' ',
                "DIMM_B2"u8.ToArray()
            )}
            mc_enable 0x20

            """
        );
        File.WriteAllText(
            $"{directory}/chassis",
            $"""
            case "$*" in
            "get power") if [ -e off ]; then echo power:0; else echo power:1; fi ;;
            "set power 0") [ -e off ] && exit; printf 0 >>switches; : >off; [ ! -e {PidFile} ] || kill "$(cat {PidFile})" ;;
            "set power 1") [ -e off ] && [ ! -e {StuckFile} ] || exit 0; printf 1 >>switches; rm -f off ;;
            esac
            """
        );
        File.WriteAllText($"{directory}/switches", "");
        return ["env", "-C", directory, "ipmi_sim", "-c", "lan.conf", "-f", "bmc.emu", "-s", ".", "-n"];
    }

    /// <summary>Runs ipmitool against it, as an administrator would.</summary>
    public Task<string> RunAsync(string command) =>
        Command.OutputOfAsync(
            $"env IPMITOOL_PASSWORD={Password} ipmitool -I lanplus -E -C 3 -H {host} -p {port} -U ops {command}".Split(
                ' '
            )
        );

    /// <summary>Adds a record such as <see cref="AcLost"/> to the event log.</summary>
    public Task LogAsync(string record) => RunAsync($"raw 0x0a 0x44 0 0 2 0 0 0 0 0x20 0 4 {record} 0xff 0xff");
}
