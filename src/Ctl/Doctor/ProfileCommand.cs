using System.CommandLine;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Text;
using ClusterRas.Evidence.Doctor;

namespace ClusterRas.Ctl.Doctor;

/// <summary><c>rasctl doctor profile</c>.</summary>
internal static class ProfileCommand
{
    public static readonly ((string Line, string Says)[] Examples, string Notes) Help = (
        [
            ("rasctl doctor profile debug", "print it"),
            ("rasctl doctor profile production --install", "then run sysctl --system"),
        ],
        $"To undo, remove {SysctlProfile.InstalledPath} and reboot."
    );

    public static Command Create(AskingOptions asking, Surroundings surroundings)
    {
        var name = new Argument<string>("NAME") { Description = "The profile" };
        name.AcceptOnlyFromAmong([.. SysctlProfile.Names]);
        var install = new Option<bool>("--install") { Description = $"Write it to {SysctlProfile.InstalledPath}" };
        var root = new Option<string?>("--root") { Description = "Install below this directory", HelpName = "DIR" };
        var command = new Command("profile", "Print or install a sysctl profile.") { name, install, root };
        command.SetAction(parsed =>
        {
            DoctorCommand.RefuseOwnOptions(parsed, "rasctl doctor profile NAME [--install] [--root DIR]");
            var profile = parsed.GetRequiredValue(name);
            var text = SysctlProfile.Text(profile);
            var path = parsed.GetValue(install) ? Install(profile, DoctorCommand.RootOf(parsed.GetValue(root))) : null;
            surroundings.Out.WriteLine(
                asking.IsJson(parsed) ? new ProfileJson(profile, text, path).ToJson()
                : path is null ? text.TrimEnd()
                : $"Wrote {Printable.Of(path)}. It takes effect at the next boot, or after sysctl --system."
            );
            return ExitCode.Done;
        });
        return command;
    }

    private static string Install(string profile, string root)
    {
        try
        {
            return SysctlProfile.Install(profile, root);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw RefusedException.No($"cannot install the profile: {Printable.Of(error.Message)}");
        }
    }
}
