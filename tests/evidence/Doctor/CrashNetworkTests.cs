using System.Runtime.Versioning;
using ClusterRas.Evidence.Doctor;
using ClusterRas.Evidence.Kdump;
using static ClusterRas.Evidence.Doctor.CheckStatus;

namespace ClusterRas.Evidence.Tests;

/// <summary>The network of kdump-tools' crash kernel. The units have the dependencies that Debian 12 gives them.</summary>
[SupportedOSPlatform("linux")]
public sealed class CrashNetworkTests : IDisposable
{
    private const string Etc = "etc/systemd/system/";
    private const string Lib = "lib/systemd/system/";
    private const string Boot = $"{Etc}multi-user.target.wants/";
    private const string Online = $"{Etc}network-online.target.wants/";
    private const string DropIns = $"{Etc}kdump-tools-dump.service.d/";
    private const string Before = "Before=network-online.target";
    private const string Wait = "systemd-networkd-wait-online.service";
    private const string Networkd = $"{Boot}systemd-networkd.service>x & etc/systemd/network/a.network=";
    private const string Manager = $"{Boot}NetworkManager.service>x";
    private const string ManagerWaits = $"{Manager} & {Online}NetworkManager-wait-online.service>x";
    private const string Ifupdown =
        $@"{Boot}networking.service>x & {Online}networking.service>x & etc/network/interfaces=auto lo\n";
    private const string Yaml = @"etc/netplan/a.yaml=network:\n  ethernets:\n    eno1: {}";
    private const string Netplan =
        $"{Yaml} & run/systemd/network/10-netplan-eno1.network="
        + " & run/systemd/generator/multi-user.target.wants/systemd-networkd.service>x"
        + $" & run/systemd/generator/network-online.target.wants/{Wait}>x";
    private const string Site = $"{Etc}site.service={Before}";
    private const string Added = $"{Etc}kdump-tools-dump.service.wants/site.service>x";

    private readonly MachineTree _tree = new();

    public CrashNetworkTests() =>
        _tree.Edit(
            $"""
            etc/default/kdump-tools=NFS=192.0.2.9:/d & bin/crash-notify= & key=boot abcd\npeer 1
            {DropIns}50-clusterras.conf=ExecStartPre=-/bin/crash-notify /key
            {Lib}kdump-tools-dump.service=Wants=network-online.target & {Lib}network-online.target=[Unit]
            {Lib}systemd-networkd.service=[Unit] & lib/systemd/network/80-container-ve.network=
            {Lib}{Wait}=BindsTo=systemd-networkd.service\n{Before}\nExecStart=systemd-networkd-wait-online
            {Lib}systemd-networkd-wait-online@.service=BindsTo=systemd-networkd.service\n{Before}
            {Lib}NetworkManager.service=[Unit]
            {Lib}NetworkManager-wait-online.service=Requires=NetworkManager.service\n{Before}\nExecStart=nm-online
            {Lib}networking.service={Before} & {Lib}ifup@.service={Before} & {Lib}ifupdown-wait-online.service={Before}
            """
        );

    public void Dispose() => _tree.Dispose();

    [Theory]
    [InlineData(Fail, "nothing starts systemd-networkd", Networkd)]
    [InlineData(Fail, "systemd-networkd", $"{Networkd} & {Online}{Wait}>x & {Etc}{Wait}>/dev/null")]
    [InlineData(Fail, "systemd-networkd", $"{Networkd} & {Online}{Wait}>x & {Etc}network-online.target>/dev/null")]
    [InlineData(Fail, "systemd-networkd", $"{Networkd} & run/systemd/system/network-online.target.wants/{Wait}>x")]
    [InlineData(Fail, "systemd-networkd", $"{Networkd} & {Ifupdown}")]
    [InlineData(Fail, "systemd-networkd", $"{Networkd} & lib!")]
    [InlineData(Fail, "systemd-networkd", $"{Netplan} & {Etc}{Wait}>/dev/null")]
    [InlineData(Fail, "systemd-networkd", $"{Networkd} & {Online}{Wait}>x & proc/cmdline=ro systemd.mask={Wait}")]
    [InlineData(Fail, "systemd-networkd", Yaml)]
    [InlineData(Fail, "nothing starts NetworkManager", $"{Manager} & {Ifupdown}")]
    [InlineData(Fail, "NetworkManager", "run/systemd/units/invocation:NetworkManager.service>1")]
    [InlineData(Fail, "nothing starts ifupdown", $"{Ifupdown}auto eno1 & {Online}networking.service!")]
    [InlineData(Unknown, "its interfaces stay down", $"{Manager} & {Ifupdown}auto eno1")]
    [InlineData(Warn, "does not wait", $"{Ifupdown}auto eno1 & {Lib}networking.service=[Unit]")]
    [InlineData(Warn, "allow-hotplug", $"{Ifupdown}allow-hotplug eno1")]
    [InlineData(Warn, "allow-hotplug", $@"{Ifupdown}auto a\nallow-hotplug b & {Online}ifupdown-wait-online.service>x")]
    [InlineData(Warn, "does not wait", $@"{Netplan} & {Etc}{Wait}.d/a.conf=ExecStart=\nExecStart=/bin/true")]
    public async Task A_missing_or_late_network_is_found_and_fixed(CheckStatus status, string text, string edits)
    {
        _tree.Edit(edits);
        await ExpectAsync(status, text);

        var files = Fix();

        await ExpectAsync(Ok, "waits for it");
        Fix().ShouldBe(files);
        files.ShouldNotMatch("Wants=.*wait-online");
        files
            .Split('\n')
            .Where(line => line.StartsWith("Exec", StringComparison.Ordinal))
            .ToList()
            .ForEach(line => line.ShouldMatch("^ExecStartPre=-.*timeout[= ][36]0"));
    }

    [Theory]
    [InlineData(Ok, "systemd-networkd", $"{Networkd} & {Online}{Wait}>x")]
    [InlineData(Ok, "systemd-networkd", $"{Networkd} & {Online}{Wait}>x & lib!")]
    [InlineData(Ok, "systemd-networkd", $"{Networkd} & {Online}systemd-networkd-wait-online@eno1.100.service>x")]
    [InlineData(Ok, "systemd-networkd", Netplan)]
    [InlineData(Ok, "NetworkManager", $@"{ManagerWaits} & {Yaml}\n  renderer: NetworkManager")]
    [InlineData(Ok, "NetworkManager", $"{ManagerWaits} & {Boot}systemd-networkd.service>x")]
    [InlineData(Ok, "ifupdown", $"{Ifupdown}source *.d/* & etc/network/i.d/a=allow-auto a & etc/network/i.d/b/c=")]
    [InlineData(Ok, "ifupdown", $"{Ifupdown}source-directory /etc/i & etc/i/a=auto a & etc/i/b.old=allow-hotplug b")]
    [InlineData(Ok, "hotplug", $"{Ifupdown}allow-hotplug eno1 & {Online}ifupdown-wait-online.service>x")]
    [InlineData(Ok, "site.service", $"{Site} & {Added}")]
    [InlineData(Ok, "site.service", $"{Etc}site.service=Before=network.target & {Added}")]
    [InlineData(Unknown, "found no", $"{Etc}site.service=[Unit] & {Added}")]
    [InlineData(Unknown, "found no", $@"{Site}\nRequisite=other.service & {Added}")]
    [InlineData(Unknown, "found no", $"{Site} & {Online}site.service>x")]
    [InlineData(Unknown, "found no", $"{Ifupdown}auto eno1 & etc/default/networking=CONFIGURE_INTERFACES=no")]
    [InlineData(Unknown, "found no", $"{Networkd}ActivationPolicy=manual & {Online}{Wait}>x")]
    [InlineData(Unknown, "Open vSwitch", $"{ManagerWaits} & run/systemd/units/invocation:openvswitch-switch.service>1")]
    [InlineData(Unknown, "found no", $@"{Ifupdown}# auto eno1\nsource ../network/interfaces")]
    [InlineData(Unknown, "found no", $"{ManagerWaits} & {Etc}NetworkManager.service>/dev/null")]
    [InlineData(Unknown, "found no", $"{ManagerWaits} & {Lib}NetworkManager.service!")]
    [InlineData(
        Fail,
        "masked",
        $"{ManagerWaits} & {Etc}NetworkManager.service>/dev/null & run/systemd/units/invocation:NetworkManager.service>1"
    )]
    [InlineData(
        Fail,
        "masked",
        $"{ManagerWaits} & run/systemd/units/invocation:NetworkManager.service>1"
            + " & etc/default/kdump-tools=KDUMP_CMDLINE=systemd.mask=NetworkManager.service"
    )]
    public async Task Nothing_is_written_where_it_is_not_needed_or_cannot_help(
        CheckStatus status,
        string text,
        string edits
    )
    {
        _tree.Edit(edits);
        await ExpectAsync(status, text);
        Fix().ShouldBeEmpty();
    }

    [Fact]
    public async Task The_files_follow_a_new_target_and_a_new_manager()
    {
        _tree.Edit($"{Networkd} & etc/default/kdump-tools=");
        Fix().ShouldNotContain("timeout=60");
        await ExpectAsync(Ok, "systemd-networkd");

        _tree.Edit("etc/default/kdump-tools=SSH=u@192.0.2.9");
        await ExpectAsync(Warn, "does not wait");

        _tree.Edit($"{Boot}systemd-networkd.service! & {ManagerWaits}");
        await ExpectAsync(Warn, "systemd-networkd.service, which this machine no longer uses");
        Fix().ShouldBeEmpty();
        await ExpectAsync(Ok, "NetworkManager");
    }

    [Theory]
    [InlineData("NFS=192.0.2.9:/d", Fail)]
    [InlineData("SSH=u@192.0.2.9", Fail)]
    [InlineData("KDUMP_COREDIR=/d", Skip)]
    public async Task A_remote_target_needs_the_network_without_the_notifier(string target, CheckStatus status)
    {
        _tree.Edit($"{Networkd} & {DropIns}50-clusterras.conf! & etc/default/kdump-tools={target}");
        var result = await _tree.CheckAsync("KD39");
        (result.Status, result.Fix).ShouldBe(
            (status, status == Fail ? "rasctl kdump setup --no-notifier --apply" : "")
        );
    }

    /// <summary>KD39 has this result, CR03 follows it, and the kernel module relies only on a notifier that passes.</summary>
    private async Task ExpectAsync(CheckStatus status, string text)
    {
        var results = await _tree.RunAsync(
            new() { Root = _tree.Root, Skip = [.. CheckCatalog.Ids.Except(["CR03", "KD39"])] }
        );
        results["KD39"].Status.ShouldBe(status, results["KD39"].Seen);
        results["KD39"].Seen.ShouldContain(text);
        results["CR03"].Status.ShouldBe(status == Warn ? Ok : status, results["CR03"].Seen);
        PanicSafeguards.Read(_tree.Root).HasCrashNotifier.ShouldBe(status <= Warn);
    }

    private string Fix()
    {
        var config = KdumpToolsReader.Parse(File.ReadAllText(_tree.Root + KdumpToolsReader.FilePath));
        var files = new SetupFacts(_tree.Root, null).CrashNetworkFiles(config);
        foreach (var (path, text) in files)
        {
            File.Delete(_tree.Root + path);
            if (text is not null)
            {
                File.WriteAllText(_tree.Root + path, text);
            }
        }

        return string.Concat(files.Select(file => file.Text));
    }
}
