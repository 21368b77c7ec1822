using System.Globalization;
using System.Net;

namespace ClusterRas.Harness;

/// <summary>Where namespaces are forbidden: 127.x.y.z for each node and DIE, and a relay for each rail.</summary>
/// <remarks>The topology has the relay's address, 127.77.die.node; the rasd listens on 127.78.die.node.</remarks>
public sealed class LoopbackFixture(string reason) : NetworkFixture
{
    private const byte TopologyNetwork = 77;
    private const byte RealNet = 78;
    private readonly List<Relay> relays = [];
    private readonly Dictionary<IPAddress, Rail> rails = [];
    private readonly int port = Ports.Next();

    /// <inheritdoc />
    public override string Description => $"loopback addresses with a relay per rail (no namespaces: {reason})";

    /// <inheritdoc />
    public override string GrpcOf(int number, int die) =>
        new IPEndPoint(Address(TopologyNetwork, number, die), port).ToString();

    /// <inheritdoc />
    public override IEnumerable<string> RasdOptions(int number)
    {
        for (var die = 0; die < FixtureTopology.DieCount; die++)
        {
            yield return "--listen";
            yield return string.Create(CultureInfo.InvariantCulture, $"{die}={Address(RealNet, number, die)}:{port}");
        }
    }

    /// <inheritdoc />
    public override Task OpenAsync(int nodeCount, CancellationToken stop)
    {
        for (var number = 1; number <= nodeCount; number++)
        {
            for (var die = 0; die < FixtureTopology.DieCount; die++)
            {
                var rail = new Rail();
                var real = new IPEndPoint(Address(RealNet, number, die), port);
                var inTopology = new IPEndPoint(Address(TopologyNetwork, number, die), port);
                var relay = new Relay(inTopology, real, rail, source => rails.GetValueOrDefault(source));
                rails.Add(real.Address, rail);
                relays.Add(relay);
                relay.Open();
            }
        }

        return Task.CompletedTask;
    }

    /// <inheritdoc />
    public override Task SetRailAsync(int number, int die, bool isUp)
    {
        rails[Address(RealNet, number, die)].Set(isUp);
        return Task.CompletedTask;
    }

    /// <inheritdoc />
    public override ValueTask DisposeAsync()
    {
        relays.ForEach(relay => relay.Dispose());
        return base.DisposeAsync();
    }

    private static IPAddress Address(byte net, int number, int die) => new([127, net, (byte)die, (byte)number]);
}
