namespace ClusterRas.Evidence.SysRq;

/// <summary>A magic SysRq key.</summary>
/// <param name="Effect">What it does, as an imperative.</param>
/// <param name="Echo">How the kernel's confirmation starts.</param>
/// <param name="Mask">The bit of kernel.sysrq that allows it.</param>
public sealed record SysRqKey(char Key, string Effect, string Echo, int Mask, bool IsDestructive = false)
{
    /// <summary>The keys that can be sent.</summary>
    public static IReadOnlyList<SysRqKey> All { get; } =
    [
        .. "0123456789".Select(static level => new SysRqKey(
            level,
            "set the console log level",
            "Changing Loglevel",
            2
        )),
        new('b', "reboot without syncing", "Resetting", 128, IsDestructive: true),
        new('c', "crash the kernel", "Trigger a crash", 8, IsDestructive: true),
        new('d', "show held locks", "Show Locks Held", 8),
        new('e', "terminate all processes", "Terminate All Tasks", 64, IsDestructive: true),
        new('f', "run the OOM killer", "Manual OOM execution", 64, IsDestructive: true),
        new('h', "show the keys", "HELP", 0),
        new('i', "kill all processes", "Kill All Tasks", 64, IsDestructive: true),
        new('j', "thaw frozen file systems", "Emergency Thaw", 64, IsDestructive: true),
        new('l', "show all CPUs' stacks", "Show backtrace of all active CPUs", 8),
        new('m', "show memory", "Show Memory", 8),
        new('n', "demote real-time tasks", "Nice All RT Tasks", 256, IsDestructive: true),
        new('o', "power off", "Power Off", 128, IsDestructive: true),
        new('p', "show registers", "Show Regs", 8),
        new('q', "show timers", "Show clockevent devices", 1),
        new('s', "sync file systems", "Emergency Sync", 16),
        new('t', "show all tasks", "Show State", 8),
        new('u', "remount file systems read-only", "Emergency Remount", 32, IsDestructive: true),
        new('w', "show blocked tasks", "Show Blocked State", 8),
        new('z', "show the ftrace buffer", "Dump ftrace buffer", 8),
    ];

    /// <summary>The output has ended after this much silence.</summary>
    internal TimeSpan Quiet =>
        TimeSpan.FromSeconds(
            Key == 't' ? 5
            : Key == 'h' || char.IsAsciiDigit(Key) ? 0
            : 2
        );

    /// <summary>The longest that output is collected. A large task list takes minutes at 115200 baud.</summary>
    internal TimeSpan Limit =>
        TimeSpan.FromSeconds(
            IsDestructive ? 10
            : Key is 't' or 'z' ? 600
            : 60
        );

    /// <summary>Null: not a supported key.</summary>
    public static SysRqKey? Parse(string text) =>
        text is [var key] ? All.FirstOrDefault(known => known.Key == key) : null;

    internal static SysRqKey Of(char key) => All.First(known => known.Key == key);
}
