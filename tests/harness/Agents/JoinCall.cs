using System.Diagnostics;
using System.Net;
using System.Security.Cryptography;
using ClusterRas.Wire.V1;
using Grpc.Core;

namespace ClusterRas.Harness.Agents;

/// <summary>A synthetic agent's join, on a TLS connection of its own from its address.</summary>
public sealed record JoinCall(SiteCluster Cluster, string Name, IPAddress Address)
{
    private const int ProbedPort = 7400;

    private static readonly TimeSpan RetriedFor = TimeSpan.FromMinutes(2);

    /// <summary>A join token or an agent's credential.</summary>
    public string Bearer { get; init; } = Cluster.JoinToken;

    public UInt128 Boot { get; init; } = BitConverter.ToUInt128(RandomNumberGenerator.GetBytes(16));

    /// <summary>The only server to ask; null: all in turn.</summary>
    public int? Server { get; init; }

    /// <summary>Joins and describes the boot. Repeats the calls that the API says may be repeated.</summary>
    /// <exception cref="JoinRefusedException">A server has refused it.</exception>
    public async Task<SyntheticAgent> SendAsync()
    {
        var clock = Stopwatch.StartNew();
        for (var attempt = (int)Address.GetAddressBytes()[^1]; ; attempt++)
        {
            try
            {
                return await SendAsync(Server ?? (attempt % SiteCluster.ServerCount));
            }
            catch (RpcException error) when (IsRefusal(error.StatusCode))
            {
                throw new JoinRefusedException($"{error.StatusCode}: {error.Status.Detail}");
            }
            catch (RpcException error) when (clock.Elapsed > RetriedFor)
            {
                throw new FixtureFailedException($"synthetic agent {Name} cannot join: {error.Status}");
            }
            catch (RpcException)
            {
                await Task.Delay(Random.Shared.Next(100, 300));
            }
        }
    }

    private static bool IsRefusal(StatusCode code) =>
        code
            is StatusCode.Unauthenticated
                or StatusCode.PermissionDenied
                or StatusCode.FailedPrecondition
                or StatusCode.InvalidArgument
                or StatusCode.Unimplemented;

    private async Task<SyntheticAgent> SendAsync(int server)
    {
        using var channel = Cluster.Connect(server, Address);
        var client = new Wire.V1.Agents.AgentsClient(channel);
        var request = new AgentJoinRequest
        {
            Name = Name,
            Addresses = { $"{new IPEndPoint(Address, ProbedPort)}" },
            Boot = $"{Boot:x32}",
            Version = "synthetic",
            Details = new() { Kernel = "6.1.0-synthetic", Model = "synthetic agent" },
        };
        var reply = await client.JoinAsync(request, SiteCluster.As(Bearer));
        if (reply.History.Details is null)
        {
            await client.DescribeBootAsync(request.Details, SiteCluster.As(reply.Credential));
        }

        return SyntheticAgent.Of(Name, Address, reply);
    }
}

/// <param name="message">The gRPC status and the server's reason.</param>
public sealed class JoinRefusedException(string message) : Exception(message);
