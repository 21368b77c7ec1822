using ClusterRas.Node.Security;
using ClusterRas.Security;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Agents;

/// <summary>Answers the periodic call with which an agent tests its connection and its files.</summary>
internal static class AgentChecks
{
    // About 17 TLS handshakes a second in all, up to 10,000 agents.
    private const int IntervalPerAgentMs = 60;
    private const int IntervalMinMs = 30_000;
    private const int IntervalMaxMs = 600_000;

    public static uint IntervalMs(int agents) =>
        (uint)Math.Clamp(agents * IntervalPerAgentMs, IntervalMinMs, IntervalMaxMs);

    public static async Task<V1.AgentCheckResult> RunAsync(
        V1.AgentCheck request,
        string name,
        CertificateWatcher certificates
    )
    {
        var trust = certificates.Current.Trust;
        return new()
        {
            Authorities = trust.Authorities.ExportCertificatePems(),
            TokenProblem = request.JoinToken.Length == 0 ? "" : await TokenProblemAsync(request.JoinToken, name, trust),
        };
    }

    private static async Task<string> TokenProblemAsync(string token, string name, TrustStore trust)
    {
        try
        {
            return await trust.VerifyAsync(token) switch
            {
                { Scope: null } => "the token is not a join token",
                { Scope: var scope } when !scope.Admits(name) => $"the token does not admit the name {name}",
                _ => "",
            };
        }
        catch (CredentialException error)
        {
            return error.Message;
        }
    }
}
