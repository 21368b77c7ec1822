using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace ClusterRas.Daemon.Tests;

/// <summary>A conmand with hung kernels behind it, for cases that need several. <c>./x e2e console</c> uses the real ones.</summary>
internal sealed class SimulatedConmand : IDisposable
{
    private readonly TcpListener listener = new(IPAddress.Loopback, 0);
    private readonly ConcurrentQueue<(string Console, char Key)> received = new();
    private readonly ConcurrentQueue<Socket> followers = new();
    private readonly string[] consoles;

    public SimulatedConmand(params string[] consoles)
    {
        this.consoles = consoles;
        listener.Start();
        _ = AcceptAsync();
    }

    public string Option => $"--conman={listener.LocalEndpoint}";

    /// <summary>The SysRq keys that a console got, and a comma for each one typed.</summary>
    public string KeysOf(string console) =>
        string.Concat(received.Where(one => one.Console == console).Select(one => one.Key));

    /// <summary>Sends a line to those who follow a console.</summary>
    public void Print(string line)
    {
        foreach (var follower in followers)
        {
            follower.Send(Encoding.Latin1.GetBytes($"{line}\r\n"));
        }
    }

    public void Dispose() => listener.Dispose();

    private async Task AcceptAsync()
    {
        while (true)
        {
            _ = ServeAsync(await listener.AcceptSocketAsync());
        }
    }

    private async Task ServeAsync(Socket socket)
    {
        using var reader = new StreamReader(new NetworkStream(socket, ownsSocket: true), Encoding.Latin1);
        await reader.ReadLineAsync();
        Send("OK\n");
        var request = (await reader.ReadLineAsync())!.Split('\'');
        Send($"OK {string.Join(' ', consoles.Select(name => $"CONSOLE='{name}'"))}\n");
        var (typed, next) = ("", new char[1]);
        while (request is [_, var console, _] && await reader.ReadAsync(next) > 0)
        {
            typed += next[0];
            if (typed is [.., ','] or [.., '\u00ff', 'B', _])
            {
                received.Enqueue((console, next[0]));
            }

            if (typed == "\u00ffL")
            {
                followers.Enqueue(socket);
            }

            Send(
                typed switch
                {
                    "\u00ffL" => $"output of {console}\r\n",
                    "\u00ffBh" => "sysrq: HELP : loglevel(0-9)\r\n",
                    "\u00ffB7" => "sysrq: Changing Loglevel\r\n",
                    "\u00ffBt" => "sysrq: Show State\r\ntask:rasd            state:D stack:0\r\n",
                    "\u00ffBm" => "sysrq: Show Memory\r\nMem-Info:\r\n",
                    "\u00ffBc" => "sysrq: Trigger a crash\r\n",
                    _ => "",
                }
            );
        }

        void Send(string text) => socket.Send(Encoding.Latin1.GetBytes(text));
    }
}
