using System.Net;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Threading.Channels;
using ClusterRas.Harness.Core;
using ClusterRas.Schedulers;

namespace ClusterRas.Node.Tests.Schedulers;

public sealed class NodeCacheTests : IDisposable
{
    private readonly ManualTime time = new();
    private readonly Server server = new();
    private readonly NodeCache cache;

    public NodeCacheTests() => cache = new(server, time);

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public void Dispose() => cache.Forget();

    [Fact]
    public async Task AfterOnePagedList_TheWatchBringsTheChanges()
    {
        (await NamesAsync()).ShouldBe("a@1 b@2");
        await server.SendAsync("MODIFIED", Node("a", 11));
        cache.AreNamesCurrent.ShouldBeTrue();
        await server.SendAsync("DELETED", Node("b", 12));
        await server.SendAsync("ADDED", Node("c", 13));

        cache.AreNamesCurrent.ShouldBeFalse();
        (await NamesAsync()).ShouldBe("a@11 c@13");
        cache.AreNamesCurrent.ShouldBeTrue();
        server.Lists.ShouldBe(1);
    }

    [Fact]
    public async Task OurOwnWrite_ShowsAtOnce_AndAnOlderEventDoesNotUndoIt()
    {
        await NamesAsync();
        await server.SendAsync("DELETED", Node("b", 12));
        cache.Note(KubernetesNode.Parse(JsonElement.Parse(Node("a", 100))));
        cache.Note(KubernetesNode.Parse(JsonElement.Parse(Node("b", 11))));
        await server.SendAsync("MODIFIED", Node("a", 99));

        (await NamesAsync()).ShouldBe("a@100");
    }

    [Fact]
    public async Task AWatchThatTimesOut_ContinuesFromItsBookmark()
    {
        await NamesAsync();
        await server.SendAsync("BOOKMARK", """{"metadata": {"resourceVersion": "77"}}""");
        time.Advance(TimeSpan.FromMinutes(5));
        server.EndWatch();
        await server.SendAsync("MODIFIED", Node("a", 78));

        (await NamesAsync()).ShouldBe("a@78 b@2");
        server.Watches.ShouldBe(["10", "77"]);
    }

    [Fact]
    public async Task AnExpiredWatch_OrAnotherKubeconfig_LeadsToANewList()
    {
        await NamesAsync();
        await server.SendAsync("ERROR", """{"kind": "Status", "reason": "Expired", "code": 410}""");
        await new Wait(TimeSpan.FromMinutes(1), 5, Stop).UntilAsync("the watch ends", () =>
            Task.FromResult(!cache.AreNamesCurrent)
        );
        await NamesAsync();
        server.Lists.ShouldBe(2);

        server.Revision++;
        await NamesAsync();
        server.Lists.ShouldBe(3);
    }

    [Fact]
    public async Task WithARoleThatMayNotWatch_EachCallLists_AndItAsksAgainLater()
    {
        server.MayWatch = false;
        await NamesAsync();
        await NamesAsync();
        (server.Lists, server.Watches.Count, cache.AreNamesCurrent).ShouldBe((2, 1, false));
        cache.Refusal.ShouldNotBeNull().ShouldContain("Forbidden");

        server.MayWatch = true;
        time.Advance(TimeSpan.FromMinutes(1));
        await NamesAsync();
        await server.SendAsync("MODIFIED", Node("a", 11));

        (await NamesAsync(), cache.Refusal).ShouldBe(("a@11 b@2", null));
    }

    private static string Node(string name, int version) =>
        $$"""{"metadata": {"name": "{{name}}", "resourceVersion": "{{version}}"} }""";

    private async Task<string> NamesAsync() =>
        string.Join(' ', (await cache.ListAsync(Stop)).Select(node => $"{node.Name}@{node.Version}").Order());

    private sealed class Server : IKubernetesApi
    {
        private readonly Channel<(string Json, TaskCompletionSource Taken)?> events = Channel.CreateUnbounded<(
            string,
            TaskCompletionSource
        )?>();

        public int Revision { get; set; }

        public bool MayWatch { get; set; } = true;

        public int Lists { get; private set; }

        /// <summary>The version from which each began.</summary>
        public List<string> Watches { get; } = [];

        /// <summary>Returns once the cache has dealt with the event.</summary>
        public Task SendAsync(string type, string item)
        {
            var taken = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            events.Writer.TryWrite(($$"""{"type": "{{type}}", "object": {{item}} }""", taken));
            return taken.Task.WaitAsync(TimeSpan.FromMinutes(1));
        }

        public void EndWatch() => events.Writer.TryWrite(null);

        public Task<int> ConfigurationRevisionAsync(CancellationToken stop) => Task.FromResult(Revision);

        public Task<JsonDocument> SendAsync(ApiRequest request, CancellationToken stop)
        {
            var isLast = request.Path.EndsWith("&continue=x%2By", StringComparison.Ordinal);
            Lists += isLast ? 1 : 0;
            var (next, item) = isLast ? ("", Node("b", 2)) : ("x+y", Node("a", 1));
            var page = $$"""{"metadata": {"resourceVersion": "10", "continue": "{{next}}"}, "items": [{{item}}]}""";
            return Task.FromResult(JsonDocument.Parse(page));
        }

        public async IAsyncEnumerable<JsonElement> WatchAsync(
            string path,
            [EnumeratorCancellation] CancellationToken stop
        )
        {
            Watches.Add(path.Split("resourceVersion=")[1]);
            if (!MayWatch)
            {
                throw ApiStatus.Refusal(HttpStatusCode.Forbidden, default);
            }

            while (await events.Reader.ReadAsync(stop) is var (json, taken))
            {
                try
                {
                    yield return JsonElement.Parse(json);
                }
                finally
                {
                    taken.SetResult();
                }
            }
        }
    }
}
