using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using Synod.Engine.Hosts;
using Synod.Engine.Ports;
using Synod.Engine.Votes;
using Synod.Hosting;
using Synod.Index;
using Synod.Simulation;
using Synod.Storage.Memory;
using Synod.Storage.Sqlite;
using IdleBarrier = Synod.TestKit.IdleBarrier;

namespace Synod.Gateway.Tests;

/// <summary>After any large request, an idle shard keeps no more memory than the limit on state counts for it.</summary>
public sealed class IdleShardTests : IDisposable
{
    private const string Ledger = "/v1/ledgers/tenant";
    private const int Many = 2_000;
    private const int LimitMib = 1_024;
    private const string StoreId = "0123456789abcdef0123456789abcdef";

    // The stores, and the memory that all shards of a process share within a budget.
    private static readonly Type[] Shared =
    [
        typeof(ISlotStore), typeof(IIndexBlobs), typeof(IPageDisk), typeof(SqliteFile), typeof(SqliteSession), typeof(OpenFiles),
        typeof(AbortedIds), typeof(BlockCache),
    ];

    private static readonly Request Payments = Post(Many, n => $$"""{"id":"p{{n}}","transfers":[{{Move(n)}}],"metadata":{"k":"{{n}}"} }""");
    private static readonly Request Pending = Post(Many, n => $$"""{"id":"r{{n}}","transfers":[{{Move(n)}}],"pending":{} }""");

    // Each sort of request. Some need earlier ones, and the last one is the one that a shard might keep.
    private static readonly (string Name, Request[] Requests)[] Kinds =
    [
        ("payments", [Payments]),
        ("retries", [Payments]),
        ("backdated", [Post(Many, n => $$"""{"id":"d{{n}}","transfers":[{{Move(n)}}],"effectiveAt":"2026-01-01T00:00:00Z"}""")]),
        ("payout runs", [Post(4, n => $$"""{"id":"w{{n}}","transfers":[{{Join(1_000, Move)}}]}""")]),
        ("long metadata", [Post(200, n => $$"""{"id":"m{{n}}","transfers":[{{Move(n)}}],"metadata":{"k":"{{n,4_000}}"} }""")]),
        ("refusals", [Post(50, n => $$"""{"id":"x{{n}}","transfers":[{"debit":"c:{{n}}","credit":"c:99","amount":"999999999"}]}""")]),
        ("pending", [Pending]),
        ("voids of all but one", [Batch("", Many - 1, n => $$"""{"void":{"transaction":"r{{n}}"} }""")]),
        ("refunds", [Batch("", 500, n => $$"""{"reverse":{"transaction":"p{{n}}","id":"b{{n}}"} }""")]),
        ("pages", [Get("transactions?limit=1000"), Get("events?limit=1000&wait=0"), Get("journal?limit=1000")]),
        ("a replica's blocks", [Get("shards/0/blocks?from=1"), Post(Many, n => $$"""{"id":"z{{n}}","transfers":[{{Move(n)}}]}""")]),
        ("accounts", [new Request("accounts", $"[{Join(Many, n => $$"""{"id":"n:{{n}}","asset":"EUR/2"}""")}]")]),
    ];

    private static readonly (string Name, Request[] Requests)[] KindsOfOneShard =
    [
        ("an atomic batch", [Batch("\"atomic\":true,", 500, n => $$"""{"reverse":{"transaction":"d{{n}}","id":"a{{n}}"} }""")]),
        ("a preview", [Batch("\"preview\":true,", 4, n => $$"""{"reverse":{"transaction":"w{{n}}","id":"v{{n}}"} }""")]),
    ];

    private readonly Scratch _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Theory]
    [InlineData(1, false)]
    [InlineData(1, true)]
    [InlineData(4, false)]
    public async Task Its_live_bytes_stay_within_what_is_counted(int shards, bool hasIndexInBlobs)
    {
        // As in a process whose other shards have taken the whole budget.
        var memtables = new MemtableBudget(limit: 0);
        var index = OpenIndex(new SegmentOptions { Memtables = memtables }, hasIndexInBlobs);
        await using var closing = (IAsyncDisposable)index;
        var store = new MemoryStore();
        var ports = new HostPorts(
            [.. store.Acceptors.Select(StoredAcceptor.Over)], index, store.Signer, new CryptographicEntropy(), TimeProvider.System,
            store.Origin);
        await using var ledgers = new LocalLedgers(ports, new ShardOptions { StateLimitMib = LimitMib }, NullLoggerFactory.Instance);
        await Task.Run(() => ledgers.StartAsync(default));
        await using var host = await GatewayHost.StartAsync(service: ledgers, sendsWebhooks: false);
        var before = Measure(ledgers);
        await CreateAsync(host, shards);

        foreach (var (name, requests) in shards == 1 ? [.. Kinds, .. KindsOfOneShard] : Kinds)
        {
            foreach (var request in requests)
            {
                await SendAsync(host, request);
            }

            await SettleAsync(host, ledgers, index, memtables);
            var after = Measure(ledgers);
            var live = after.Live - before.Live;
            var counted = after.Counted - before.Counted;
            Assert.True(live <= counted, $"After {name}, {live} bytes are live and {counted} are counted. The largest: {after.Largest}.");
        }
    }

    private static Request Post(int count, Func<int, string> item) => new("transactions", $"[{Join(count, item)}]");

    private static Request Batch(string option, int count, Func<int, string> item) =>
        new("batches", $$"""{ {{option}} "items":[{{Join(count, item)}}]}""");

    private static Request Get(string path) => new(path, Body: null);

    private static string Move(int number) => $$"""{"debit":"bank","credit":"c:{{number % 100}}","amount":"10"}""";

    private static string Join(int count, Func<int, string> item) => string.Join(',', Enumerable.Range(0, count).Select(item));

    private static async Task CreateAsync(GatewayHost host, int shards)
    {
        const string Chart =
            """{"rules":[{"accounts":"bank","asset":"EUR/2","normalSide":"debit"},{"accounts":"*","asset":"EUR/2"}]}""";
        (await host.PutAsync(Ledger, $$"""{"shards":{{shards}}}""")).EnsureSuccessStatusCode();
        (await host.PutAsync($"{Ledger}/chart", Chart)).EnsureSuccessStatusCode();
    }

    private static async Task SendAsync(GatewayHost host, Request request)
    {
        var path = $"{Ledger}/{request.Path}";
        using var response = await (request.Body is null ? host.Client.GetAsync(path) : host.PostAsync(path, request.Body));
        var text = await response.TextAsync();
        var isExpected = response.StatusCode == HttpStatusCode.MultiStatus
            ? text.Contains("insufficient-funds", StringComparison.Ordinal)
            : response.IsSuccessStatusCode;
        Assert.True(isExpected, $"{path}: {text[..Math.Min(text.Length, 500)]}");
    }

    private static async Task SettleAsync(GatewayHost host, LocalLedgers ledgers, IShardIndex index, MemtableBudget memtables)
    {
        await IdleBarrier.WhenIdleAsync(ledgers);

        // A strong search waits for the next turn of each shard's loop, and for the appends to its index.
        await SendAsync(host, Get("transactions?reference=none"));

        // An append skips the shards that are busy.
        await memtables.FlushAsync();
        if (index is SqliteShardIndex local)
        {
            await local.WhenIdleAsync();
        }
    }

    private static (long Live, long Counted, string Largest) Measure(LocalLedgers ledgers)
    {
        var bytes = new LiveObjects(IsShared).Measure(ledgers);
        var largest = bytes.OrderByDescending(owner => owner.Value).Take(12);
        return (bytes.Values.Sum(), (long)(ledgers.StateMemory.Share * (LimitMib << 20)), string.Join(", ", largest));
    }

    // The cache counts its items, with their places in a shard's tree of cached blocks.
    private static bool IsShared(Type type) => Shared.Any(type.IsAssignableTo) || IsCached(type)
        || (type is { Name: "SortedDictionary`2" } && IsCached(type.GenericTypeArguments[1]));

    private static bool IsCached(Type type) => type.GetInterfaces().Any(item => item.DeclaringType == typeof(BlockCache));

    private IShardIndex OpenIndex(SegmentOptions options, bool isInBlobs) => isInBlobs
        ? new BlobShardIndex(new MemoryBlobs(), new MemoryPages(), new BlobIndexOptions(StoreId, new byte[32]) { Segments = options })
        : SqliteShardIndex.Open(_scratch["index.db"], StoreId, SqliteShardIndex.Options, options);

    private sealed record Request(string Path, string? Body);
}
