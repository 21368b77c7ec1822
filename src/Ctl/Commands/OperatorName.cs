using System.Globalization;
using System.Runtime.InteropServices;

namespace ClusterRas.Ctl.Commands;

/// <summary>Who runs this command, for the audit.</summary>
internal static partial class OperatorName
{
    /// <summary>Who has run sudo; null: nobody, or root.</summary>
    public static string? SudoUser =>
        Environment.GetEnvironmentVariable("SUDO_USER") is { Length: > 0 } name and not "root" ? name : null;

    /// <summary>The name of the user, or of the one who has run sudo; <c>uid 0</c> where the system has no name for the number, as in many containers.</summary>
    public static string OfThisProcess()
    {
        try
        {
            if ((SudoUser ?? Environment.UserName) is { Length: > 0 } name)
            {
                return name;
            }
        }
        catch (IOException)
        {
            // There is no list of users at all.
        }

        return string.Create(CultureInfo.InvariantCulture, $"uid {EffectiveUserId()}");
    }

    [LibraryImport("libc", EntryPoint = "geteuid")]
    private static partial uint EffectiveUserId();
}
