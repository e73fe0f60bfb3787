using Synod.Ledger;

namespace Synod.Runtime.Tests;

/// <summary>Who raises the store's format for a large index.</summary>
public sealed class IndexFormatTests
{
    private readonly IndexSplits _splits = new();

    [Fact]
    public async Task A_store_of_this_version_is_raised_when_a_shard_has_grown_large_and_not_before()
    {
        var store = new Declared(creator: 10);
        var keeping = KeepAsync(store);
        await Simulated.AdvanceAsync(TimeSpan.FromHours(1));
        Assert.Equal((1, false), (store.Format, _splits.AreAllowed));

        Assert.False(_splits.Request());
        await keeping;

        Assert.Equal((10, true, null), (store.Format, _splits.AreAllowed, _splits.Advice));
    }

    [Theory]
    [InlineData(0, null, "synod store raise-format")]
    [InlineData(10, 9, "--max-format")]
    public async Task An_older_store_or_a_limit_gets_advice_until_the_format_is_raised(int creator, int? limit, string advice)
    {
        var store = new Declared(creator);
        var keeping = KeepAsync(store, limit);
        _splits.Request();
        await Simulated.AdvanceAsync(TimeSpan.FromMinutes(5));

        Assert.Equal((1, false), (store.Format, _splits.AreAllowed));
        Assert.Contains(advice, _splits.Advice, StringComparison.Ordinal);

        await store.RaiseAsync(10, default);
        await keeping;
        Assert.Equal((true, null), (_splits.AreAllowed, _splits.Advice));
    }

    [Fact]
    public async Task An_older_process_keeps_the_format_down_until_it_has_gone()
    {
        var (store, peers) = (new Declared(creator: 10), new Peers { All = [new FormatPeer("silo-2", NewestFormat: 9, null)] });
        var keeping = KeepAsync(store, peers: peers);
        _splits.Request();
        await Simulated.AdvanceAsync(TimeSpan.FromMinutes(5));

        Assert.Equal((1, false), (store.Format, _splits.AreAllowed));
        Assert.Contains("silo-2", _splits.Advice, StringComparison.Ordinal);

        peers.All = [];
        await keeping;
        Assert.Equal((10, true), (store.Format, _splits.AreAllowed));
    }

    private Task KeepAsync(Declared store, int? limit = null, Peers? peers = null) => IndexFormat.KeepAsync(
        _splits, new FormatGate(store, Simulated.Time) { MaxFormat = limit, Peers = peers }, store, Simulated.Time, default);

    internal sealed class Declared(int creator) : IStoreFormat
    {
        public int Format { get; private set; } = StoreFormats.First;

        public int CreatorFormat => creator;

        public ValueTask RaiseAsync(int format, CancellationToken cancellationToken)
        {
            Format = Math.Max(Format, format);
            return default;
        }

        public ValueTask<int> ReadAsync(CancellationToken cancellationToken) => new(Format);
    }

    private sealed class Peers : IFormatPeers
    {
        public IReadOnlyList<FormatPeer> All { get; set; } = [];

        public ValueTask<IReadOnlyList<FormatPeer>> ListAsync(CancellationToken cancellationToken) => new(All);
    }
}
