namespace ClusterRas.Evidence.KernelLogs;

/// <summary>The messages of further architectures, file systems and devices. They are tried after <see cref="BuiltInRules"/>.</summary>
internal static class AddedRules
{
    private const string Address = "(?: (?:on read |on write )?at (?:address )?0x(?<address>[0-9a-f]+))";
    private const string Origin =
        @"Error: (?:(?<pid>\d+):\d+:)?\((?<file>[^:]+):(?<lineno>\d+):(?<function>\w+)\(\)\) ";
    private const string Record = @"(?:\{(?<seq>\d+)\} ?)?\[Hardware Error\]: +";
    private const string Xid = @"NVRM: Xid \((?:PCI:)?(?<device>[0-9a-fA-F:.]+)[^)]*\): ";
    private const string XidCode = @"(?<code>\d+)(?:, pid='?(?<pid>\d+))?(?:'?, name=(?<comm>[^,]+))?";
    private const string XidFailed =
        @"(?:46|48|54|62|64|74|79|95|109|110|119|120|136|140|143|151|155|156|158)\b|(?:14[4-9]|150), .* Fatal +XC"
        + @"|154, .* to 0x\w+ \((?:GPU Reset Required|Node Reboot Required|Drain and Reset)\)";
    private const string Nic = @"(?:\S+ ){0,2}(?<dev>\S+): ";

    public static readonly LineRule[] All =
    [
        // powerpc, then s390 and riscv.
        new("oops", "critical", "BUG", "BUG: Kernel NULL pointer dereference" + Address, ("sub", "null-deref")),
        new(
            "oops",
            "critical",
            "Unable to handle",
            @"(?:BUG: )?Unable to handle (?:kernel (?:paging request for (?:data|instruction fetch|unaligned access|unknown fault)"
                + "|data access|instruction fetch|unaligned access|pointer dereference)|unknown paging fault)"
                + $"{Address}?",
            ("sub", "page-fault")
        ),
        new(
            "oops",
            "critical",
            " [#",
            @"(?:Oops: (?<description>[^,]+), sig: \d+|(?<description>[A-Za-z -]+): (?<code>[0-9a-f]{4}) ilc:\d"
                + @"|(?<description>Oops(?: - [^[]+)?|Kernel BUG)) \[#(?<count>\d+)\]",
            ("sub", "die")
        ),
        new(
            "hardlockup",
            "critical",
            "LOCKUP",
            @"(?:watchdog: |Watchdog )?CPU[ :](?:\d+ detected [Hh]ard LOCKUP (?:on )?other CPU[sS][ :](?<cpu>\d+)|(?<cpu>\d+) (?:self-detected hard|Hard) LOCKUP)"
        ),
        new(
            "assertion",
            "critical",
            "Error: ",
            "(?:Lustre|LNet)" + Origin + @"(?:(?<expression>ASSERTION\(.*?\) failed)|LBUG$)",
            ("sub", "lustre")
        ),
        new("assertion", "critical", "SPL PANIC", $"SPL{Origin}SPL PANIC", ("sub", "zfs")),
        new("assertion", "critical", "VERIFY", @"(?<expression>VERIFY\w*\(.*\) failed)", ("sub", "zfs")),
        new("assertion", "critical", "ASSERT", @"(?<expression>ASSERT(?:[03]\w?)?\(.*\) failed)", ("sub", "zfs")),
        new(
            "assertion",
            "critical",
            "PANIC",
            @"PANIC at (?<file>[^: ]+):(?<lineno>\d+):(?<function>\w+)\(\)$"
                + @"|PANIC: (?<expression>(?:zfs: |(?:\S+: )?blkptr at |metaslab_\w+\(\): |I/O to pool ).*)",
            ("sub", "zfs")
        ),
        new("bert", "error", "BERT: ", "BERT: Error records from previous boot"),
        new("bert-severity", "error", "[Hardware Error]", @"\[Hardware Error\]: event severity: (?<level>\w+)"),
        new(
            "ghes-detail",
            "info",
            "[Hardware Error]",
            Record
                + @"(?:Error \d+, type: (?<level>\w+)|section_type: (?<section>.+)|fru_text: (?<fru>\S.*)|DIMM location: (?<dimm>.+)"
                + @"|device_id: (?<device>[0-9a-f]{4,}:[0-9a-f:.]+)|(?<location>(?:(?:node|card|module): ?\d+ ?)+))"
        ),
        // Those that set the condition gpu-failed; a test compares the two.
        new("gpu-xid", "critical", "NVRM: ", Xid + $"(?={XidFailed})" + XidCode),
        // What a faulty application causes.
        new("gpu-xid", "warning", "NVRM: ", Xid + @"(?=(?:13|31|43|45)\b)" + XidCode),
        new("gpu-xid", "error", "NVRM: ", Xid + XidCode),
        new("gpu-sxid", "error", "SXid", @"nvidia-nvswitch\d+: SXid \(PCI:(?<device>[^)]+)\): (?<code>\d+)"),
        new(
            "gpu-lost",
            "critical",
            "NVRM: ",
            @"NVRM: GPU (?:at )?(?<device>[0-9a-f:.]+?):? (?:GPU )?has fallen off the bus"
        ),
        new("gpu-hang", "error", "GPU reset begin", @"amdgpu (?<device>\S+): (?:amdgpu: )?GPU reset begin"),
        new("gpu-hang", "error", "GPU HANG", @"(?:i915 (?<device>\S+): )?(?:\[drm\] )?GPU HANG"),
        new("fs-error", "error", "BTRFS", @"BTRFS:? (?:error|critical|emergency|alert) \(device (?<dev>[^):\s]+)"),
        new(
            "fs-error",
            "error",
            "BTRFS",
            @"BTRFS(?:: Transaction aborted| info \(device (?<dev>[^):\s]+)[^)]*\): forced readonly)"
        ),
        new("fs-error", "error", "-fs error", @"LDISKFS-fs error \(device (?<dev>[^)]+)\)"),
        new("fs-error", "error", "WARNING: ", "WARNING: Pool '(?<dev>[^']+)' has encountered an uncorrectable I/O"),
        new("nic-hang", "error", "Unit Hang", Nic + "Detected (?:Hardware|Tx) Unit Hang"),
        new("nic-hang", "error", "TX timeout", Nic + "TX timeout (?:detected|on queue)"),
        new("nic-hang", "error", "tx_timeout", Nic + "tx_timeout(?:: VSI| recovery| count: )"),
        new("nic-hang", "error", "tx hang", Nic + @"tx hang \d+ detected"),
        new("nic-hang", "error", "mit timed out", Nic + "[Tt]ransmit timed out"),
        new("nic-hang", "error", "'s health", @"mlx5_core (?<dev>\S+): .*device's health compromised"),
        new(
            "fs-error",
            "error",
            "Remounting",
            @"(?:EXT[234]|LDISKFS)-fs \((?<dev>[^)]+)\): Remounting filesystem read-only"
        ),
        new(
            "nvme-down",
            "error",
            " failure",
            @"nvme (?<dev>nvme\d+): (?:Disabling device after reset|Removing after probe) failure"
        ),
        new("conntrack-full", "error", "nf_conntrack", "(?:nf_conntrack: ){1,2}table full, dropping packet"),
        new("files-full", "error", "VFS: ", @"VFS: file-max limit \d+ reached"),
        new("pids-limit", "warning", "fork rejected", "cgroup: fork rejected by pids controller in (?<cgroup>.+)"),
    ];
}
