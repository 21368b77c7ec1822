using System.CommandLine;
using System.Runtime.InteropServices;
using System.Text;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Text;
using ClusterRas.Evidence.Doctor;

namespace ClusterRas.Ctl.Doctor;

/// <summary><c>rasctl doctor self-test</c>.</summary>
internal static class SelfTestCommand
{
    public static readonly ((string Line, string Says)[] Examples, string Notes) Help = (
        [("rasctl doctor self-test", "after a change to a switch, router or firewall")],
        """
        Run it as root on the node. It crashes nothing, and also works with "panic_self_test": "off".
        Exit codes: 0 a peer passed on each interface that supports netpoll; 1 otherwise.
        """
    );

    private const string Device = "/dev/clusterras";
    private const int Busy = 16;
    private const int Invalid = 22;

    // A test takes two seconds at most, and may have to wait for one of rasd's.
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(20);

    public static Command Create(AskingOptions asking, Surroundings surroundings)
    {
        var command = new Command("self-test", "Test now whether an ack would reach this machine's kernel module.");
        command.SetAction(
            async (parsed, stop) =>
            {
                DoctorCommand.RefuseOwnOptions(parsed, "rasctl doctor self-test, on the node itself");
                var status = await RunAsync(stop);
                return Write(status, InterfaceName, surroundings, asking.IsJson(parsed));
            }
        );
        return command;
    }

    /// <param name="nameOf">The name of an interface.</param>
    /// <returns>The exit code.</returns>
    public static int Write(ModuleStatus status, Func<int, string> nameOf, Surroundings surroundings, bool isJson)
    {
        if (status.Links.Length == 0)
        {
            throw RefusedException.No(
                "the module has no peer to test.\n  start rasd; rasctl status says what it lacks"
            );
        }

        var hasPassed = SelfTestRun.HasPassed(status);
        var targets = Enumerable.Range(0, status.Links.Length).Select(index => Describe(status, index, nameOf));
        if (isJson)
        {
            surroundings.Out.WriteLine(new SelfTestJson(hasPassed, targets).ToJson());
        }
        else
        {
            var sheet = new Sheet("PEER", "INTERFACE", "RESULT");
            foreach (var target in targets)
            {
                var result = new Cell(Printable.Of(target.Result), target.Passed ? Tone.Good : Tone.Uneasy);
                sheet.Add(Printable.Of(target.Peer), Printable.Of(target.Interface), result);
            }

            var page = Page.On(surroundings);
            page.Table(sheet);
            page.Line(
                hasPassed
                    ? "Passed: an ack would arrive."
                    : "Failed: an interface would get no ack. Check its link and routes, and firewalls on the way."
            );
        }

        return hasPassed ? ExitCode.Done : ExitCode.Refused;
    }

    private static TargetJson Describe(ModuleStatus status, int index, Func<int, string> nameOf)
    {
        var test = status.Tests[index];
        var result = (status.Links[index], test.Outcome) switch
        {
            (ModuleLinkState.NoNetpoll, _) => "not used: the interface does not support netpoll",
            (ModuleLinkState.Detached, _) => "netpoll set-up failed",
            (ModuleLinkState.Down, _) => "the interface is down",
            (ModuleLinkState.SendOnly, _) => "the interface cannot receive in a panic",
            (_, SelfTestOutcome.Passed) => "passed",
            (_, SelfTestOutcome.Unanswered) => "no answer",
            (_, SelfTestOutcome.NotPolled) => $"answered on {nameOf(test.Interface)}, which cannot receive in a panic",
            _ => "not tested",
        };
        var label = status.Labels[index];
        return new(label.Peer, nameOf(label.Interface), status.HasPassed(index), result);
    }

    private static async Task<ModuleStatus> RunAsync(CancellationToken stop)
    {
        try
        {
            // On another thread, because the device blocks while the kernel's network lock is held.
            return await Task.Run(() => new SelfTestRun(Read, TryStart).RunAsync(stop), stop).WaitAsync(Limit, stop);
        }
        catch (TimeoutException)
        {
            throw RefusedException.No($"the module did not finish a test in {Limit.TotalSeconds} s; see dmesg");
        }
        catch (FileNotFoundException)
        {
            throw RefusedException.No($"{Device} is missing.\n  rasctl doctor says why the module is not loaded");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw RefusedException.No(
                $"cannot use {Device}: {Printable.Of(error.Message)}\n  run this as root, in the host's network namespace"
            );
        }
    }

    private static FileStream Open() => new(Device, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite, 0);

    private static ModuleStatus Read()
    {
        using var device = Open();
        var bytes = new byte[ModuleStatus.Length];
        var length = device.Read(bytes);
        return ModuleStatus.Parse(bytes[..length])
            ?? throw RefusedException.No($"{ModuleStatus.Unsupported}.\n  {ModuleStatus.Reload}");
    }

    private static bool TryStart(uint targets)
    {
        using var device = Open();
        try
        {
            device.Write(BitConverter.GetBytes(targets));
            return true;
        }
        catch (IOException error) when (error.HResult is Busy or Invalid)
        {
            return false;
        }
    }

    private static string InterfaceName(int index)
    {
        var name = new byte[16];
        return IndexToName(index, name) == 0 ? $"interface {index}" : Encoding.UTF8.GetString(name).Split('\0')[0];
    }

    [DllImport("libc", EntryPoint = "if_indextoname")]
    private static extern nint IndexToName(int index, [Out] byte[] name);
}
