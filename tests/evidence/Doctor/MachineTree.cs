using System.Runtime.Versioning;
using ClusterRas.Evidence.Doctor;
using ClusterRas.Options;
using ClusterRas.Security;

namespace ClusterRas.Evidence.Tests;

/// <summary>The files of a healthy node with kdump.conf, in a temporary directory. Its system programs are stand-ins.</summary>
[SupportedOSPlatform("linux")]
internal sealed class MachineTree : IDisposable
{
    private static readonly DateTime Installed = DateTime.UtcNow.AddDays(-1);

    public MachineTree()
    {
        Edit(
            """
            proc/cmdline=ro crashkernel=256M console=ttyS0,115200 crash_kexec_post_notifiers
            proc/meminfo=MemTotal: 8000000 kB\nMemFree: 7990000 kB
            proc/loadavg=0.1 0.1 0.1 1/200 999
            proc/mounts=pstore /sys/fs/pstore pstore rw 0 0
            proc/1/comm=systemd & proc/1/fd/9>/dev/watchdog0
            K/osrelease=6.1.0 & K/hostname=n1 & K/arch=x86_64 & K/random/boot_id=ab-cd
            K/sysrq=186 & K/printk=4 4 1 7 & K/watchdog=1 & K/nmi_watchdog=1 & K/watchdog_thresh=10
            K/kexec_load_disabled=0 & K/core_pattern=/var/crash/core.%p & K/core_pipe_limit=0
            K/pid_max=32768 & K/threads-max=60000
            sys/kernel/kexec_crash_size=268435456 & sys/kernel/kexec_crash_loaded=1
            sys/module/pstore/parameters/backend=erst & sys/module/clusterras/initstate=live
            W/identity=i6300ESB timer & W/state=active & W/timeout=120 & W/device/driver/module>/sys/module/i6300esb
            sys/class/net/eno1/device/driver/module>/sys/module/e1000
            etc/kdump.conf=path /var/crash & boot/vmlinuz-6.1.0= & boot/initramfs-6.1.0kdump.img=
            var/crash/127.0.0.1-2026-01-01-00:00:00/vmcore=
            etc/systemd/system.conf=[Manager]\nRuntimeWatchdogSec=2min
            usr/lib/systemd/logind.conf.d/90-clusterras.conf=[Login]\nInhibitDelayMaxSec=40
            etc/systemd/system/multi-user.target.wants/kdump.service>x & run/systemd/units/invocation:kdump.service>1
            etc/systemd/system/multi-user.target.wants/rasd.service>x & run/systemd/units/invocation:rasd.service>2
            etc/clusterras/rasd.json={"version":1,"topology":"topology.json","tls":"tls","sources":["all"]}
            etc/clusterras/topology.json={"version":1,"cluster":"lab","nodes":[{"id":0,"name":"n1","dies":[{"grpc":"127.0.0.1:7400"}]}]}
            bin/sh=exec sh "$@" & bin/test=test "$@" & bin/makedumpfile=echo zstd disabled & bin/mount.nfs=false
            bin/lsinitrd=echo lib/e1000.ko.xz lib/i6300esb.ko bin/pre & bin/ip=echo 127.0.0.1 dev eno1
            """
        );
        foreach (var (key, value) in SysctlProfile.Settings("production"))
        {
            Edit($"proc/sys/{key.Replace('.', '/')}={value}");
        }

        Edit("dev/clusterras=");
        WriteModuleStatus(SelfTestOutcome.Passed, SelfTestOutcome.Passed);
        Write("etc/clusterras/cluster.key", ClusterKeyFile.Generate());
        IssueCertificate("n1", days: 365);
    }

    public string Root { get; } = Directory.CreateTempSubdirectory("doctor-").FullName;
    public DoctorOptions Live =>
        new()
        {
            Root = Root,
            IsLive = true,
            Timeout = TimeSpan.FromMinutes(1),
        };
    public DoctorRunner Runner { get; } = new();

    /// <summary>K/ and W/ stand for the kernel's sysctls and the watchdog.</summary>
    public string In(string path) =>
        Path.Join(
            Root,
            path switch
            {
                ['K', .. var rest] => $"proc/sys/kernel{rest}",
                ['W', .. var rest] => $"sys/class/watchdog/watchdog0{rest}",
                _ => path,
            }
        );

    /// <summary>A module with two ready targets. Without outcomes, it is too old to have a self-test.</summary>
    internal void WriteModuleStatus(params SelfTestOutcome[] outcomes)
    {
        var bytes = new byte[outcomes.Length > 0 ? ModuleStatus.Length : 40];
        (bytes[0], bytes[4], bytes[16], bytes[17], bytes[32]) = (1, 2, 1, 1, 2);
        foreach (var (index, outcome) in outcomes.Index())
        {
            bytes[48 + (12 * index)] = (byte)outcome;
            bytes[40] |= outcome == SelfTestOutcome.Passed ? (byte)60 : (byte)0;
        }

        File.WriteAllBytes(In("dev/clusterras"), bytes);
    }

    /// <summary>PATH=TEXT writes, PATH>TARGET links, PATH! removes and PATH^ touches. Files in bin are shell scripts.</summary>
    public void Edit(string edits)
    {
        foreach (var edit in edits.Split(["\n", " & "], StringSplitOptions.RemoveEmptyEntries))
        {
            var at = edit.AsSpan().IndexOfAny("=>!^");
            var (path, value) = (In(edit[..at]), edit[(at + 1)..]);
            switch (edit[at])
            {
                case '=':
                    Write(edit[..at], value.Replace(@"\n", "\n", StringComparison.Ordinal));
                    break;
                case '>':
                    Directory.CreateDirectory(Path.GetDirectoryName(path)!);
                    File.Delete(path);
                    File.CreateSymbolicLink(path, value);
                    break;
                case '^':
                    File.SetLastWriteTimeUtc(path, DateTime.UtcNow);
                    break;
                case '!' when Directory.Exists(path):
                    Directory.Delete(path, recursive: true);
                    break;
                default:
                    File.Delete(path);
                    break;
            }
        }
    }

    public void IssueCertificate(string node, int days)
    {
        var (ca, caKey) = CertificateAuthority.CreateRoot("lab");
        using var issuer = System.Security.Cryptography.X509Certificates.X509Certificate2.CreateFromPem(ca, caKey);
        var authority = new CertificateAuthority(issuer, "lab");
        var lifetime = TimeSpan.FromDays(days) - TimeSpan.FromMinutes(1);
        var (certificate, key) = authority.SignCertificate(
            authority.NewCredential(AccessRole.Node, node, lifetime),
            [node]
        );
        Write("etc/clusterras/tls/ca.crt", ca);
        Write("etc/clusterras/tls/node.crt", certificate);
        Write("etc/clusterras/tls/node.key", key);
    }

    public async Task<Dictionary<string, CheckResult>> RunAsync(DoctorOptions options) =>
        (await Runner.RunAsync(options, TestContext.Current.CancellationToken)).ToDictionary(check => check.Id);

    public async Task<CheckResult> CheckAsync(string id, DoctorOptions? options = null) =>
        (await RunAsync((options ?? Live) with { Skip = [.. CheckCatalog.Ids.Where(other => other != id)] }))[id];

    public void Dispose() => Directory.Delete(Root, recursive: true);

    private void Write(string name, string text)
    {
        var path = In(name);
        var isProgram = name.StartsWith("bin/", StringComparison.Ordinal);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, isProgram ? $"#!/bin/sh\n{text}\n" : text + "\n");
        File.SetUnixFileMode(
            path,
            UnixFileMode.UserRead | UnixFileMode.UserWrite | (isProgram ? UnixFileMode.UserExecute : 0)
        );
        File.SetLastWriteTimeUtc(path, Installed.Date);
    }
}
