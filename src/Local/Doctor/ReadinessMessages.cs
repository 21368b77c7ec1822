using ClusterRas.Evidence.Doctor;
using ClusterRas.Wire.V1;

namespace ClusterRas.Local;

/// <summary>Converts the doctor's reports to and from the API's messages.</summary>
public static class ReadinessMessages
{
    public static NodeReadiness Write(NodeReport report) =>
        new()
        {
            Node = report.Node,
            Error = report.Error,
            Checks =
            {
                report.Checks.Select(check => new ReadinessCheck
                {
                    Id = check.Id,
                    Title = check.Title,
                    Status = check.Status.Name(),
                    Seen = check.Seen,
                    Fix = check.Fix,
                }),
            },
            Agents = report.Agents is { } group
                ? new()
                {
                    Count = (uint)group.Count,
                    Hosts = group.Hosts,
                    AgeSeconds = (uint)group.AgeSeconds,
                }
                : null,
        };

    /// <summary>The checks that one node has run on itself.</summary>
    public static NodeReport Read(NodeReadiness node) =>
        new(
            node.Node,
            [
                .. node.Checks.Select(check => new CheckResult(
                    check.Id,
                    check.Title,
                    CheckStatuses.Parse(check.Status),
                    check.Seen,
                    check.Fix
                )),
            ]
        );
}
