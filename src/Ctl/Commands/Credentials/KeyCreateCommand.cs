using System.CommandLine;
using System.Runtime.InteropServices;
using System.Text;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Text;
using ClusterRas.Ctl.TopologyFiles;
using ClusterRas.Files;
using ClusterRas.Options;

namespace ClusterRas.Ctl.Commands.Credentials;

/// <summary><c>rasctl key create FILE</c>.</summary>
internal static class KeyCreateCommand
{
    private const int AlreadyExists = 17;

    public static Command Create(AskingOptions asking, Surroundings surroundings)
    {
        var file = new Argument<string>("FILE") { Description = $"The new file, usually {ClusterKeyFile.PathDefault}" };
        var command = new Command("create", "Create a cluster key file with mode 0600. Never overwrites a file.")
        {
            file,
        };
        command.SetAction(parsed =>
        {
            var path = parsed.GetRequiredValue(file);
            Write(path);
            OutputStream
                .ResultWriter(path, surroundings)
                .WriteLine(
                    asking.IsJson(parsed)
                        ? OneMemberJson.Of("file", path).ToJson()
                        : $"Created {Printable.Of(path)}. Copy it to every node and keep its mode 0600."
                );
            return ExitCode.Done;
        });
        return command;
    }

    private static void Write(string path)
    {
        if (Path.GetFileName(path) is "" or "-")
        {
            throw Failure(path, "expected the name of a file");
        }

        var content = Encoding.ASCII.GetBytes(ClusterKeyFile.Generate());
        if (OutputStream.IsAt(path))
        {
            OutputStream.Write(path, new MemoryStream(content), mayOverwrite: false);
            return;
        }

        var folder = Path.GetDirectoryName(Path.GetFullPath(path));
        if (!Directory.Exists(folder))
        {
            throw Failure(path, "its directory does not exist; create that first");
        }

        try
        {
            using var key = new AtomicFile(path, content, AtomicFile.OwnerOnly);

            // Unlike a check followed by a rename, link(2) cannot replace a key that appears in between.
            if (Link(Encoding.UTF8.GetBytes(key.DraftPath + '\0'), Encoding.UTF8.GetBytes(path + '\0')) != 0)
            {
                throw Failure(
                    path,
                    Marshal.GetLastPInvokeError() == AlreadyExists
                        ? "it already exists; name another file"
                        : Marshal.GetLastPInvokeErrorMessage()
                );
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw Failure(path, error.Message);
        }
    }

    private static RefusedException Failure(string path, string reason) =>
        RefusedException.Usage(Printable.Of($"cannot create \"{path}\": {reason}"));

    [DllImport("libc", EntryPoint = "link", SetLastError = true)]
    private static extern int Link(byte[] existing, byte[] name);
}
