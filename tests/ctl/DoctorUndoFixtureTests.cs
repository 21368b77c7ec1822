using System.Text.Json.Nodes;

namespace ClusterRas.Ctl.Tests;

/// <summary>This build undoes what <c>doctor --fix</c> of release 0.3.0 did; see tests/fixtures/README.md.</summary>
public sealed class DoctorUndoFixtureTests
{
    [Theory]
    [InlineData("debian")]
    [InlineData("grubby")]
    public async Task Undo_RestoresTheFiles_AndRunsTheReleasesCommands(string system)
    {
        var path = Path.Combine(
            AppContext.BaseDirectory,
            $"../../../../tests/fixtures/0.3.0/written/doctor-{system}.json"
        );
        var fixture = JsonNode.Parse(File.ReadAllText(path))!;
        using var image = ImageOf(fixture["fixed"]!);
        using var before = ImageOf(fixture["before"]!);

        var run = await Run.OfAsync("doctor", "--fix", "--undo", "--apply", "--json", "--root", image.Root);

        run.ExitCode.ShouldBe(0, run.Error);
        JsonNode.Parse(run.Out)!["commands"]!.ToJsonString().ShouldBe(fixture["undo_commands"]!.ToJsonString());
        image.Snapshot().Replace(image.Root, before.Root, StringComparison.Ordinal).ShouldBe(before.Snapshot());
    }

    private static SystemImage ImageOf(JsonNode files)
    {
        var image = new SystemImage();
        foreach (var (path, text) in files.AsObject())
        {
            image.Write(path, (string)text!);
        }

        return image;
    }
}
