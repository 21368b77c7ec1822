using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Views.Tests;

/// <summary>The timeline of an incident that has reached a limit says that it may be incomplete.</summary>
public sealed class FullIncidentTests
{
    [Theory]
    [InlineData(63, 0, 1, null)]
    [InlineData(64, 0, 1, "an incident stores 64 reports; further ones are acked, but not listed")]
    [InlineData(1, 31, 4, null)]
    [InlineData(
        1,
        32,
        4,
        "an incident holds 32 attachments; further ones are refused and logged as attachment.refused"
    )]
    [InlineData(1, 11, 1, null)]
    [InlineData(
        1,
        12,
        1,
        "an incident holds 12 attachments of type t0; further ones are refused and logged as attachment.refused"
    )]
    public void Timeline_NamesTheLimitThatIsReached(int reports, int attachments, int types, string? expected)
    {
        var incident = new V1.Incident
        {
            Reports = { Enumerable.Range(0, reports).Select(_ => new V1.ReportView()) },
            Attachments =
            {
                Enumerable.Range(0, attachments).Select(at => new V1.Attachment { Type = $"t{at % types}" }),
            },
        };

        var steps = IncidentTimeline.Of(new(incident, (_, name) => name));

        (steps.SingleOrDefault(step => step.What == "limit")?.Text).ShouldBe(expected);
    }
}
