using System.Collections.Immutable;
using System.Security.Cryptography;
using ClusterRas.Fabric;
using ClusterRas.Local;
using ClusterRas.Local.Collectors.Boots;
using ClusterRas.Protocol;
using ClusterRas.Storage;
using ClusterRas.Transport;
using ClusterRas.Transport.Recording;

namespace ClusterRas.Node;

/// <summary>What a core starts from: the open ledger, and the topology, timing and addresses that follow from it.</summary>
internal sealed record CoreState(
    NodeOptions Options,
    Ledger Ledger,
    BootIdentity Boot,
    RunStart Start,
    TopologyStatus TopologyStatus,
    TopologyFileStatus TopologyFileStatus,
    ImmutableArray<HostPort> Listening
)
{
    /// <summary>The process has one, which every ledger that it opens gets.</summary>
    public required ArchiveProgress Archive { get; init; }

    /// <summary>The data directory had no ledger.</summary>
    public bool IsLedgerNew { get; private init; }

    /// <summary>Opens the ledger. May wait some seconds for an address of this machine, unless <paramref name="stopped"/> completes.</summary>
    /// <exception cref="LedgerException">The ledger cannot be used; the message says why and what to do.</exception>
    public static CoreState Open(
        NodeOptions options,
        ArchiveProgress archive,
        ILogger log,
        Task stopped,
        bool renewDiskId = false
    )
    {
        EtcdMarker.Check(options);
        var opening = Ledger.Open(
            new LedgerOptions
            {
                IsCopy = options.Etcd is not null,
                Folder = options.DataFolder,
                RenewDiskId = renewDiskId,
                Archive = archive,
            }
        );
        log.LedgerOpened(opening);
        LedgerOwner.Check(options, opening.State);
        if (options is { VotePreference: VotePreference.Fallback, VolatileStorage: { } memory, Etcd: null })
        {
            log.LedgerVolatile(options.DataFolder, memory);
        }

        var boot = BootCounterFile.Take(options.Boot, options.BootCounterPath, opening.Ledger, log);
        var identity = new NodeIdentity(options.Node.Id, boot, BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(8)))
        {
            UsesStore = options.Etcd is not null,
            VotePreference = options.VotePreference,
            WasStoppedInOrder = BootFile.WasStoppedInOrder(BootFile.PathIn(options.DataFolder)),
            HasLostLedger = opening.IsLost,
        };
        var start = new RunStart(
            identity,
            options.Topology,
            options.Protocol,
            opening.State,
            MonotonicClock.Now,
            RasdHost.Version,
            RunStart.ThisCore
        );

        // The state machine chooses between the file's topology and the ledger's, and the timing follows from that.
        var trial = start.NewMachine();
        options = options with { Protocol = TunedProtocol.Of(trial.TopologyStatus.Topology) };
        opening.Ledger.MakeRoomFor(options.Protocol.UnpersistedMax);
        var listening = StartupTopology.Listen(
            log,
            options,
            trial.TopologyFileStatus,
            trial.TopologyStatus,
            StartupTopology.IsHere,
            stopped.Wait
        );
        return new CoreState(
            options,
            opening.Ledger,
            boot,
            start with
            {
                Options = options.Protocol,
            },
            trial.TopologyStatus,
            trial.TopologyFileStatus,
            listening
        )
        {
            Archive = archive,
            IsLedgerNew = opening.Condition == LedgerCondition.Fresh,
        };
    }
}
