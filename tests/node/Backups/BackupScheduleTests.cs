using ClusterRas.Node.Backups;

namespace ClusterRas.Node.Tests;

public sealed class BackupScheduleTests
{
    private const long Hour = 3600;

    private readonly Clock clock = new();

    [Theory]
    [InlineData(null, true, false)]
    [InlineData(23, false, false)]
    [InlineData(25, true, false)]
    [InlineData(27, true, true)]
    [InlineData(-5, true, false)]
    public void Start_ContinuesFromTheLastBackup(int? hoursAgo, bool isDue, bool isOverdue)
    {
        var schedule = new BackupSchedule(clock, clock.UnixSeconds - (hoursAgo * Hour));

        schedule.IsDue.ShouldBe(isDue);
        Codes(schedule).ShouldBe(isOverdue ? ["backup_overdue"] : []);
    }

    [Fact]
    public void Failure_WarnsAndIsRetriedWithinAnHour_UntilASuccess()
    {
        var schedule = new BackupSchedule(clock, null);
        schedule.NoteFailure("the disk is full");
        Codes(schedule).ShouldBe(["backup_failed"]);
        for (var attempt = 0; attempt < 10; attempt++)
        {
            schedule.IsDue.ShouldBeFalse();
            clock.Uptime += Hour;
            schedule.IsDue.ShouldBeTrue();
            schedule.NoteFailure("the disk is full");
        }

        Codes(schedule).ShouldBe(["backup_failed", "backup_overdue"]);
        schedule.NoteSuccess();
        Codes(schedule).ShouldBeEmpty();
    }

    [Fact]
    public void NextBackup_IsDueAfterADay_WhateverTheWallClockDoes()
    {
        var schedule = new BackupSchedule(clock, null);
        schedule.NoteSuccess();

        (clock.UnixSeconds, clock.Uptime) = (clock.UnixSeconds + (1000 * Hour), 23 * Hour);
        schedule.IsDue.ShouldBeFalse();
        (clock.UnixSeconds, clock.Uptime) = (0, 24 * Hour);
        schedule.IsDue.ShouldBeTrue();
        Codes(schedule).ShouldBeEmpty();
        clock.Uptime = 27 * Hour;
        Codes(schedule).ShouldBe(["backup_overdue"]);
    }

    [Theory]
    [InlineData("nas:/b /mnt/nas nfs rw 0 0", false)]
    [InlineData("systemd-1 /mnt autofs rw 0 0", false)]
    [InlineData("/dev/sdb /mnt/nas2 ext4 rw 0 0", true)]
    [InlineData("/dev/sdb /mnt ext4 rw 0 0", true)]
    [InlineData("#nas:/b /mnt/nas nfs rw 0 0", true)]
    public void Directory_IsUnmounted_IfItWouldLandOnTheFileSystemBeneath(string mount, bool isUnmounted) =>
        new MountTable(["/dev/sda / ext4 rw 0 0", mount]).IsUnmounted("/mnt/nas", "/mnt/nas/ras").ShouldBe(isUnmounted);

    private static string[] Codes(BackupSchedule schedule) => [.. schedule.Problems("n1").Select(one => one.Code)];

    private sealed class Clock : TimeProvider
    {
        public long UnixSeconds { get; set; } = 1_800_000_000;

        public long Uptime { get; set; }

        public override long TimestampFrequency => 1;

        public override long GetTimestamp() => Uptime;

        public override DateTimeOffset GetUtcNow() => DateTimeOffset.FromUnixTimeSeconds(UnixSeconds);
    }
}
