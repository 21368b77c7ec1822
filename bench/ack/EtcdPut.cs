using System.Diagnostics;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;

namespace ClusterRas.AckBench;

/// <summary>Puts a new key, with the gRPC client and channel settings that the reports use.</summary>
internal sealed class EtcdPut(GrpcChannel channel) : IEventInjector
{
    private static readonly ByteString Value = ByteString.CopyFrom(new byte[128]);

    private readonly KV.KVClient kv = new(channel);

    public string Name => "KV.Put";

    public async Task<Sample> SayAsync(CancellationToken stop)
    {
        var key = $"/bench/{Guid.NewGuid():N}";
        var request = new PutRequest { Key = ByteString.CopyFromUtf8(key), Value = Value };
        var start = Stopwatch.GetTimestamp();
        try
        {
            await kv.PutAsync(request, cancellationToken: stop);
            return new Sample(key, start, Stopwatch.GetTimestamp());
        }
        catch (RpcException error) when (!stop.IsCancellationRequested)
        {
            throw new FixtureFailedException($"an etcd put failed: {error.Status}");
        }
    }

    public void Dispose()
    {
        // The channel belongs to the caller.
    }
}
