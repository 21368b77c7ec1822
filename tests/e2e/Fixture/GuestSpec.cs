namespace ClusterRas.E2e.Fixture;

/// <summary>The hardware and software of one guest boot.</summary>
internal sealed record GuestSpec(string Kernel = "6.1", string Nic = "virtio-net", int Cpus = 1)
{
    /// <summary>Boot Debian with systemd instead of staying in the BusyBox initramfs.</summary>
    public bool Systemd { get; init; }

    /// <summary>Boot the persistent root.img, without rasd, and mount data.img on /mnt.</summary>
    public bool Clean { get; init; }

    /// <summary>Load clusterras.ko before rasd starts.</summary>
    public bool Module { get; init; } = true;

    /// <summary>Load a crash kernel before rasd starts. Doing it later stalls the guest for seconds.</summary>
    public bool CrashKernel { get; init; }

    public string Sources { get; init; } = "module";
    public string RasdOptions { get; init; } = "";
    public LinkKind Link { get; init; }

    /// <summary>What the <c>run</c> script has to prepare.</summary>
    public string[] Images => Systemd ? [Kernel, "debian"] : [Kernel];

    public override string ToString() => $"Linux {Kernel}, {Nic}, {Cpus} vCPU";
}

/// <summary>The kind of interface that holds the guest's addresses.</summary>
internal enum LinkKind
{
    Plain,
    Bond,
    Vlan,
    Bridge,
}
