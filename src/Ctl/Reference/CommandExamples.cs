namespace ClusterRas.Ctl.Reference;

/// <summary>Examples that need no notes. <see cref="HelpPage"/> shows each under the command that it runs.</summary>
internal static class CommandExamples
{
    public static (string Line, string Says)[] All { get; } =
    [
        ("rasctl init --cluster lab n1=10.0.0.1 n2=10.0.0.2 n3=10.0.0.3", "three nodes"),
        ("rasctl init --cluster site --hosts hosts.csv --servers 5", "five servers, and agents for the rest"),
        ("rasctl init --add n4=10.0.0.4", "a bundle for one more node"),
        ("rasctl nodes list 'cn[001-040]' --state silent", "the unresponsive nodes of a range"),
        ("rasctl fleet forget old-lab", "after that cluster has been shut down"),
        ("rasctl top", "the whole cluster"),
        ("rasctl events cat 17 stack-trace", "the trace of incident 17"),
        ("rasctl events cat 17 kernel-log --source kdump", "the log that kdump saved"),
        ("rasctl events crashes --since 30d", "what has crashed most this month"),
        ("rasctl events export 17", "write incident-17.tar.gz"),
        ("rasctl events attach 17 dmesg.txt", "add a log that you recovered"),
        ("rasctl events analyze 17", "after installing the kernel's debug symbols"),
        ("rasctl events release --all --why \"the PDU failed\"", "the nodes really are down"),
        ("rasctl events release 17 18", "only these two incidents"),
        ("rasctl console tail n03 --lines 200", "what n03 printed last"),
        ("rasctl console tail n03 -f", "watch it boot"),
        ("rasctl console attach n03 --why \"stuck in fsck\"", "open an audited session"),
        ("rasctl power status n03", "ask its BMC"),
        ("rasctl power is-off n03", "before starting its work elsewhere"),
        ("rasctl sysrq n03 w", "list the blocked tasks"),
        ("rasctl sysrq n03 c --why hung", "CRASH n03 to get a dump"),
        ("rasctl kdump setup --nfs nas:/srv/crash", "show what would change"),
        ("rasctl kdump setup --local /var/crash --apply", "save dumps on this machine"),
        ("rasctl kdump test n03", "CRASH n03 through its serial console"),
        ("rasctl kdump test n03 --ssh root@n03", "the same over SSH"),
        ("rasctl pki issue alice --role operator --out alice", "then use --credentials alice"),
        ("rasctl pki show", "see what expires when"),
        ("rasctl pki rotate n03", "then copy its bundle to n03"),
        ("rasctl pki rotate-ca", "create the new CA"),
        ("rasctl pki rotate-ca --finish", "once all credentials are from the new CA"),
        ("rasctl pki revoke alice", "all of alice's certificates and tokens"),
        ("rasctl token create prometheus --role viewer", "for scraping /metrics"),
        ("rasctl token create site --role join --names 'cn*'", "let these agents join"),
        ("rasctl set sentry_reporter --oom=on", "report OOM events"),
        ("rasctl set --reset", "follow the topology again"),
        ("rasctl get", "all drivers of this node"),
        ("rasctl get sentry_reporter --node n03", "one driver of n03"),
        ("rasctl classify console.log --crashes", "each crash, with its cause"),
        ("dmesg | rasctl classify -", "the faults of this boot"),
    ];
}
