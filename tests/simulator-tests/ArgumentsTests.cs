namespace ClusterRas.Simulator.Tests;

public sealed class ArgumentsTests
{
    [Fact]
    public void Arguments_Nothing_Sweeps() =>
        Parse("").ShouldBe(new Arguments(null, null, 3000, null, false) { KindRunsMin = 30 });

    [Theory]
    [InlineData("--count 3000")]
    [InlineData("--with pause")]
    [InlineData("--coverage")]
    [InlineData("--succession")]
    public void Arguments_ThatSayWhichRuns_GetNoOthers(string line) => Parse(line)!.KindRunsMin.ShouldBe(0);

    [Fact]
    public void Arguments_Everything_IsTaken() =>
        Parse("42 --count 7 --nodes 16 --first --from 9").ShouldBe(new Arguments(42, 9, 7, 16, true));

    [Fact]
    public void Arguments_DiesAndCores_AreTaken() =>
        Parse("--dies 1 --cores 3")
            .ShouldBe(
                new Arguments(null, null, 3000, null, false)
                {
                    DieCount = 1,
                    CoreCount = 3,
                    KindRunsMin = 30,
                }
            );

    [Fact]
    public void Arguments_Duration_LiftsTheCount() =>
        Parse("--for 8h --coverage --report")
            .ShouldBe(
                new Arguments(null, null, int.MaxValue, null, false)
                {
                    For = TimeSpan.FromHours(8),
                    Coverage = true,
                    Report = true,
                }
            );

    [Fact]
    public void Arguments_DurationAndCount_BothHold() =>
        Parse("--count 7 --for 30s")
            .ShouldBe(new Arguments(null, null, 7, null, false) { For = TimeSpan.FromSeconds(30) });

    [Fact]
    public void Sweep_WhoseTimeIsOver_StillPlaysItsLeastCount()
    {
        var least = Parse("--for 1s --at-least 2").ShouldNotBeNull().CountMin;
        var order = SweepOrder.Of(1, 9, 3) with { For = TimeSpan.Zero, CoreCount = 1, CountMin = least };
        Sweep.Play(order, static _ => { }).RunCount.ShouldBe(2);
    }

    [Theory]
    [InlineData("--at-least 2")]
    [InlineData("--for 8")]
    [InlineData("--for h")]
    [InlineData("--for 0m")]
    [InlineData("--for 1d")]
    [InlineData("--for")]
    [InlineData("--nodes 1")]
    [InlineData("--nodes 33")]
    [InlineData("--detection --nodes 4")]
    [InlineData("--detection --own-timing")]
    [InlineData("--dies 3")]
    [InlineData("--dies")]
    [InlineData("--cores 0")]
    [InlineData("--count 0")]
    [InlineData("--count")]
    [InlineData("--from -1")]
    [InlineData("1 2")]
    [InlineData("seed")]
    public void Arguments_Nonsense_IsRefused(string line) => Parse(line).ShouldBeNull();

    private static Arguments? Parse(string line) =>
        Arguments.Parse(line.Split(' ', StringSplitOptions.RemoveEmptyEntries));
}
