namespace ClusterRas.Evidence.KernelLogs;

/// <summary>The messages of Linux, its file systems and drivers, and of kdump and conman. The first match wins.</summary>
internal static class BuiltInRules
{
    private const string Address = @" +(?:0x)?(?<address>[0-9a-f]+|\(null\))";
    private const string Killed =
        @": Kill(?:ed)? process (?<pid>\d+) \((?:(?<comm>.*)\)(?: total-vm:\d+kB(?:, anon-rss:(?<anonRssKb>\d+)kB)?| score |$))?";
    private const string OomTask =
        @"(?:.*?(?:,task_memcg=(?<cgroup>[^,]*))?,task=(?<comm>.*),pid= *(?<pid>\d+),uid= *(?<uid>\d+))?";
    private const string Mce = @"(?:mce: )?\[Hardware Error\]: CPU (?<cpu>\d+): Machine Check";
    private const string Bank = @": [0-9a-f]+ Bank (?<bank>\d+): (?<status>[0-9a-f]+)";
    private const string Ghes = @"\{(?<seq>\d+)\}\[Hardware Error\]: ";
    private const string Dimm = @"(?:(?:.*? )?on (?<dimm>[^(]*[^( ]) +\()?";
    private const string Aer =
        @"\S+ (?<device>[0-9a-f]{4,}:[0-9a-f]{2}:[0-9a-f]{2}\.\d): (?:AER: )?PCIe Bus Error: severity=";
    private const string Kdump = @"kdump(?:\[\d+\])?:? ";
    private const string KdumpTools = @"(?:kdump-(?:config|tools)(?:\[\d+\])?: +(?:\* )?){1,2}";
    private const string Conman = @"<ConMan> Console \[(?<console>[^\]]+)\] ";
    private const string AtAddress = "(?: (?:on read |on write )?at (?:address )?0x(?<address>[0-9a-f]+))";
    private const string Origin =
        @"Error: (?:(?<pid>\d+):\d+:)?\((?<file>[^:]+):(?<lineno>\d+):(?<function>\w+)\(\)\) ";
    private const string Record = @"(?:\{(?<seq>\d+)\} ?)?\[Hardware Error\]: +";
    private const string Xid = @"NVRM: Xid \((?:PCI:)?(?<device>[0-9a-fA-F:.]+)[^)]*\): ";
    private const string XidCode = @"(?<code>\d+)(?:, pid='?(?<pid>\d+))?(?:'?, name=(?<comm>[^,]+))?";
    private const string XidFailed =
        @"(?:46|48|54|62|64|74|79|95|109|110|119|120|136|140|143|151|155|156|158)\b|(?:14[4-9]|150), .* Fatal +XC"
        + @"|154, .* to 0x\w+ \((?:GPU Reset Required|Node Reboot Required|Drain and Reset)\)";
    private const string Nic = @"(?:\S+ ){0,2}(?<dev>\S+): ";

    private static readonly (string, object) Terminal = ("terminal", true);

    public static readonly LineRule[] All =
    [
        new(
            "panic-end",
            "fatal",
            "Kernel panic",
            @"---\[ end Kernel panic - not syncing: (?<reason>.*?)(?: \]---)?$",
            Terminal
        ),
        new("panic", "fatal", "Kernel panic", "Kernel panic - not syncing: ?(?<reason>.*)", Terminal),
        new("panic-reboot", "fatal", "Rebooting in", @"Rebooting in (?<seconds>\d+) seconds?\.\.", Terminal),
        new(
            "context-cpu",
            "info",
            "Comm: ",
            @"CPU: (?<cpu>\d+) (?:UID: (?<uid>\d+) )?PID: (?<pid>\d+) Comm: (?<comm>.{0,64}?) (?<kdumpLoaded>Kdump: loaded )?(?<tainted>Not tainted|Tainted: [A-Za-z -]+) (?<release>\d\S*)",
            ("kdumpLoaded", false)
        ),
        new("kernel-bug", "critical", "BUG", @"kernel BUG at (?<file>[^:]+):(?<lineno>\d+)!"),
        new(
            "oops",
            "critical",
            "BUG",
            "BUG: (?:unable to handle )?kernel NULL pointer dereference(?:(?:, address:| at)" + Address + ")?",
            ("sub", "null-deref")
        ),
        new(
            "oops",
            "critical",
            "BUG",
            "BUG: unable to handle (?:page fault for address:|kernel paging request at)" + Address,
            ("sub", "page-fault")
        ),
        new("oops", "critical", "BUG", @"BUG: (?:\S+ )?stack guard page was hit", ("sub", "stack-overflow")),
        new(
            "oops",
            "critical",
            "Unable to handle",
            "Unable to handle kernel NULL pointer dereference at virtual address" + Address,
            ("sub", "null-deref")
        ),
        new(
            "oops",
            "critical",
            "Unable to handle",
            "Unable to handle kernel .+ at virtual address" + Address,
            ("sub", "page-fault")
        ),
        new("oops", "critical", "PANIC: ", "PANIC: double fault|traps: PANIC: double fault", ("sub", "double-fault")),
        new(
            "oops",
            "critical",
            " [#",
            @"Internal error: (?<description>.+): (?<code>[0-9a-f]+) \[#(?<count>\d+)\]",
            ("sub", "die")
        ),
        new(
            "oops",
            "critical",
            " [#",
            @"(?:Oops: )?(?<description>[A-Za-z][A-Za-z0-9 ,()_/-]*): (?<code>[0-9a-f]{4}) \[#(?<count>\d+)\](?: |$)",
            ("sub", "die")
        ),
        new("serror", "critical", "SError", @"SError Interrupt on CPU(?<cpu>\d+)(?:, code (?<code>0x[0-9a-f]+))?"),
        new("trace-begin", "info", "-[ ", @"-+\[ cut here \]-+"),
        new("trace-end", "info", "-[ ", @"---\[ end trace [0-9a-f]+ \]---"),
        new(
            "warn",
            "warning",
            "WARNING: ",
            @"WARNING: (?:CPU: (?<cpu>\d+) PID: (?<pid>\d+) )?at (?:(?<file>[^: ]+):(?<lineno>\d+))?"
        ),
        new(
            "warn",
            "warning",
            "WARNING: ",
            @"WARNING: (?:\[.*\] )?(?<file>[^: ]+):(?<lineno>\d+) at .*CPU#(?<cpu>\d+)(?:: (?<comm>.*)/(?<pid>\d+))?"
        ),
        new(
            "softlockup",
            "critical",
            "BUG",
            @"(?:(?:NMI )?watchdog: )?BUG: soft lockup - CPU#(?<cpu>\d+) stuck for (?<seconds>\d+)s! \[(?<comm>.*):(?<pid>\d+)\]"
        ),
        new(
            "hardlockup",
            "critical",
            "LOCKUP",
            @"(?:(?:NMI )?watchdog: )?(?:CPU\d+: )?Watchdog detected hard LOCKUP on cpu (?<cpu>\d+)"
        ),
        new(
            "rcu-stall",
            "critical",
            "INFO: ",
            @"(?:rcu: )?INFO: (?<flavor>rcu_\w+) (?:(?<self>self-detected stall on CPU)|detected (?:expedited )?stalls on )",
            ("self", false)
        ),
        new(
            "hung-task",
            "error",
            "INFO: ",
            @"INFO: task (?<comm>.+):(?<pid>\d+) blocked (?:in I/O wait )?for more than (?<seconds>\d+) seconds"
        ),
        new(
            "oom-summary",
            "error",
            "oom-kill",
            @"oom-kill:constraint=(?<constraint>CONSTRAINT_MEMCG),(?:.*?oom_memcg=(?<memcg>[^,]*))?" + OomTask,
            ("scope", "memcg")
        ),
        new(
            "oom-summary",
            "error",
            "oom-kill",
            @"oom-kill:constraint=(?<constraint>\w+)" + OomTask,
            ("scope", "global")
        ),
        new(
            "oom-kill",
            "error",
            "of memory",
            @"Out of memory(?: \(oom_kill_allocating_task\))?" + Killed,
            ("scope", "global")
        ),
        new("oom-kill", "warning", "of memory", "Memory cgroup out of memory" + Killed, ("scope", "memcg")),
        new(
            "oom-invoked",
            "error",
            "oom-kill",
            @"(?!\S+ \S+: )(?<comm>(?:\\x..|.){1,16}) invoked oom-killer: gfp_mask=(?:.*order=(?<order>\d+))?"
        ),
        new("mce", "critical", "[Hardware Error]", Mce + " Exception" + Bank, ("exception", true)),
        new("mce", "warning", "[Hardware Error]", Mce + Bank, ("exception", false)),
        new("mce-logged", "info", "[Hardware Error]", @"(?:mce: )?\[Hardware Error\]: Machine check events logged"),
        new(
            "ghes",
            "error",
            "[Hardware Error]",
            Ghes + @"Hardware error from APEI Generic Hardware Error Source: (?<sourceId>\d+)"
        ),
        new("ghes-severity", "fatal", "[Hardware Error]", Ghes + "event severity: (?<level>fatal)"),
        new("ghes-severity", "error", "[Hardware Error]", Ghes + "event severity: (?<level>recoverable)"),
        new("ghes-severity", "info", "[Hardware Error]", Ghes + @"event severity: (?<level>\w+)"),
        new("edac-ce", "warning", "EDAC MC", @"EDAC MC(?<mc>\d+): (?<count>\d+) CE " + Dimm),
        new("edac-ue", "critical", "EDAC MC", @"EDAC MC(?<mc>\d+): (?<count>\d+) UE " + Dimm),
        new("pcie-aer", "critical", "PCIe Bus", Aer + @"(?<severityText>Unc\w+ \(Fatal\)),"),
        new("pcie-aer", "info", "PCIe Bus", Aer + @"(?<severityText>Correct\w+),"),
        new("pcie-aer", "error", "PCIe Bus", Aer + "(?<severityText>[^,]+),"),
        new(
            "memory-failure",
            "error",
            "Memory failure",
            @"Memory failure: (?<pfn>0x[0-9a-f]+): recovery action for (?:(?<page>.+): (?<result>\w+))?"
        ),
        new(
            "nmi-unknown",
            "warning",
            "NMI",
            @"Uhhuh\. NMI received for unknown reason (?<reason>[0-9a-f]{2}) on CPU (?<cpu>\d+)"
        ),
        new(
            "nmi-serr",
            "critical",
            "NMI",
            @"NMI: (?:PCI system error \(SERR\)|IOCK error \(debug interrupt\?\)) for reason (?<reason>[0-9a-f]{2}) on CPU (?<cpu>\d+)"
        ),
        new("watchdog-nostop", "warning", "did not stop", @"watchdog:? (?<device>watchdog\d+): watchdog did not stop!"),
        new("watchdog-fired", "fatal", "softdog: ", "(?<driver>softdog): Initiating (?:system reboot|panic)", Terminal),
        new(
            "watchdog-init",
            "info",
            "i6300ESB",
            @"i6300ESB timer \S+: initialized.*heartbeat=(?<heartbeat>\d+) sec \(nowayout=(?<nowayout>\d+)\)",
            ("driver", "i6300esb")
        ),
        new("reboot", "notice", "reboot: ", "reboot: Restarting system", ("action", "restart"), Terminal),
        new("reboot", "notice", "reboot: ", "reboot: Power down", ("action", "poweroff"), Terminal),
        new(
            "reboot",
            "notice",
            "reboot: ",
            "reboot: (?:Power off not available: )?System halted",
            ("action", "halt"),
            Terminal
        ),
        new("reboot", "notice", "kexec", "kexec(?:_core)?: Starting new kernel", ("action", "kexec"), Terminal),
        .. SysRq("SysRq : "),
        .. SysRq("sysrq: "),
        new(
            "io-error",
            "error",
            ", sector ",
            @"(?:(?:blk_update_request|print_req_error|end_request): )?(?:I/O|critical [a-z ]+|recoverable transport|protection|timeout|device offline) error, dev (?<dev>\S+), sector (?<sector>\d+)"
        ),
        new("nvme-down", "error", "ler is down", @"nvme (?<dev>nvme\d+): controller is down"),
        new(
            "netdev-watchdog",
            "error",
            "NETDEV W",
            @"\S+ \S+ (?<dev>\S+): NETDEV WATCHDOG: CPU|NETDEV WATCHDOG: (?<dev>\S+) \("
        ),
        new("fs-error", "error", "-fs error", @"EXT[234]-fs error \(device (?<dev>[^)]+)\)"),
        new(
            "fs-error",
            "error",
            "XFS (",
            @"XFS \((?<dev>[^)]+)\): .*(?:Shutting down|has been shut down|[Cc]orruption)"
        ),
        new("boot", "notice", "Linux version", @"Linux version (?<release>\S+) \("),
        new(
            "kdump-failed",
            "error",
            "kdump",
            Kdump + "saving vmcore failed|" + KdumpTools + @"failed to save vmcore in (?<path>\S*[^\s.])"
        ),
        new(
            "kdump-complete",
            "notice",
            "kdump",
            Kdump + "saving vmcore complete|" + KdumpTools + @"saved vmcore in (?<path>\S*[^\s.])"
        ),
        new("kdump-start", "notice", "kdump", Kdump + @"saving to (?<path>\S+)"),
        new("printk-dropped", "warning", " dropped **", @"\*\* (?<count>\d+) printk messages dropped \*\*"),
        new("conman-notice", "info", "<ConMan>", Conman + "log opened", ("event", "log-opened")),
        new("conman-notice", "info", "<ConMan>", Conman + "log closed", ("event", "log-closed")),
        new("conman-notice", "info", "<ConMan>", Conman + "(?<event>connected|disconnected|joined|departed|stolen) "),
        new(
            "pstore-header",
            "info",
            " Part",
            @"(?<reason>Panic|Oops|Emergency|Shutdown|Restart|Halt|Poweroff|Unknown)#(?<count>\d+) Part(?<part>\d+)$"
        ),
        // powerpc, then s390 and riscv.
        new("oops", "critical", "BUG", "BUG: Kernel NULL pointer dereference" + AtAddress, ("sub", "null-deref")),
        new(
            "oops",
            "critical",
            "Unable to handle",
            @"(?:BUG: )?Unable to handle (?:kernel (?:paging request for (?:data|instruction fetch|unaligned access|unknown fault)"
                + "|data access|instruction fetch|unaligned access|pointer dereference)|unknown paging fault)"
                + $"{AtAddress}?",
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

    // Linux 4 prints both prefixes. "sysrq always enabled" is a boot message, not a key.
    private static LineRule[] SysRq(string prefix) =>
        [
            new("sysrq-disabled", "warning", prefix, $@"(?:sysrq: )?{prefix}This sysrq operation is disabled\."),
            new("sysrq-help", "info", prefix, $"(?:sysrq: )?{prefix}HELP :"),
            new("sysrq", "notice", prefix, $"(?:sysrq: )?{prefix}(?!sysrq always)(?<action>.+)"),
        ];
}
