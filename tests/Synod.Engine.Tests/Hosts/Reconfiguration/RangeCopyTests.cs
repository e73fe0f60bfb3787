using Synod.Consensus;
using Synod.Storage.Memory;
using static Synod.Engine.Tests.Machine;

namespace Synod.Engine.Tests;

/// <summary>Small votes reach a new acceptor in ranges. Acceptor 4 replaces acceptor 3, which is lost.</summary>
public sealed class RangeCopyTests : IAsyncDisposable
{
    private const ulong Odd = 200;

    private static readonly Ballot First = new(0, new ProposerId(1));
    private static readonly Ballot Later = new(1, new ProposerId(1));

    private readonly ChangingStore _store = new(3);
    private readonly List<NewSlot[]> _ranges = [];

    public ValueTask DisposeAsync() => _store.DisposeAsync();

    [Theory]
    [InlineData(8, 12_300, new[] { 128, 256, 512, 1_024, 2_048, 4_096, 4_096, 140 })]
    [InlineData(4_000, 1_000, new[] { 128, 256, 262, 262, 92 })]
    [InlineData(20_000, 200, new int[0])]
    public async Task Ranges_grow_to_a_mebibyte_and_have_no_large_values(int bytes, ulong slots, int[] expected)
    {
        await FillAsync(slots, bytes);

        await SettleAsync(slots, 4);

        Assert.Equal(expected, _ranges.Select(range => range.Length));
        AssertCopied(slots, 4);
    }

    [Theory]
    [InlineData("a higher promise")]
    [InlineData("two ballots")]
    [InlineData("a large value")]
    public async Task A_range_ends_before_a_slot_that_needs_its_own_requests(string oddity)
    {
        await FillAsync(600);
        var state = _store[1].Peek(BankShard, Odd)!;
        var odd = oddity switch
        {
            "a higher promise" => state with { Promised = Later },
            "two ballots" => new(Later, state.Vote! with { Ballot = Later }),
            _ => new(First, new(First, new byte[20_000])),
        };
        foreach (var number in oddity == "a large value" ? [1, 2] : new[] { 2 })
        {
            var stored = await _store[number].ReadAsync(BankShard, new(Odd), default);
            await _store[number].WriteAsync(BankShard, new(Odd), odd, stored!.Version, default);
        }

        await SettleAsync(600, 4);

        Assert.Equal([(1UL, 128UL), (129, Odd - 1), (Odd + 128, Odd + 255), (Odd + 256, 600)], _ranges.Select(EndsOf));
        AssertCopied(600, 4);
    }

    [Fact]
    public async Task A_range_that_was_read_before_an_erasure_does_not_undo_it()
    {
        await FillAsync(300);
        var erased = new SlotState(Later, new(Later, "erased"u8.ToArray()));
        await _store[4].WriteAsync(BankShard, new(Odd), erased, SlotVersion.None, default);
        _store[1].AfterRange = async range =>
        {
            // The erasure reaches the old set after the copy has read the slot.
            foreach (var number in _ranges.Count == 2 ? [1, 2] : Array.Empty<int>())
            {
                var stored = await _store[number].ReadAsync(BankShard, new(Odd), default);
                await _store[number].WriteAsync(BankShard, new(Odd), erased, stored!.Version, default);
            }

            return range;
        };

        await SettleAsync(300, 4);

        Assert.Equal((129UL, 300UL), EndsOf(_ranges[1]));
        Assert.Equal(erased.Vote!.Value.ToArray(), _store[4].Peek(BankShard, Odd)!.Vote!.Value.ToArray());
        AssertCopied(300, 4);
    }

    [Fact]
    public async Task A_read_ahead_is_dropped_if_the_range_before_it_ends_early()
    {
        await FillAsync(1_000);
        _store[4].TakeOfRange = range => range[0].Slot.Number == 129 ? 10 : range.Length;

        await SettleAsync(1_000, 4);

        AssertCopied(1_000, 4);
    }

    [Fact]
    public async Task A_slot_counts_only_when_every_new_acceptor_has_it()
    {
        await FillAsync(300);
        _store[5].TakeOfRange = range => Math.Min(range.Length, 100);

        await SettleAsync(300, 4, 5, 6);

        AssertCopied(300, 4, 5, 6);
    }

    [Fact]
    public async Task Reads_do_not_grow_if_acceptors_only_leave()
    {
        await FillAsync(1_000);
        var reads = new List<int>();
        _store[1].AfterRange = range =>
        {
            reads.Add(range.Count);
            return Task.FromResult(range);
        };
        await _store.RequestChangeAsync([2, 3], 0);

        await SettleRequestedAsync(1_000);

        Assert.Equal(SlotSettler.SlotsAtOnce, reads.Max());
    }

    [Fact]
    public async Task The_time_left_follows_from_the_speed_since_the_copy_last_began()
    {
        await _store.RequestChangeAsync([3], 1);
        var store = _store.Open();
        store.NoteProgress(store.Plan, 100, 1_000);
        await Simulated.AdvanceAsync(TimeSpan.FromSeconds(10));

        store.NoteProgress(store.Plan, 400, 1_000);
        Assert.Equal("400 of 1,000 blocks are copied, about 20 s left.", store.Progress);
        store.NoteProgress(store.Plan, 200, 1_000);
        Assert.Equal("200 of 1,000 blocks are copied.", store.Progress);
    }

    private static (ulong, ulong) EndsOf(NewSlot[] range) => (range[0].Slot.Number, range[^1].Slot.Number);

    private async Task FillAsync(ulong slots, int bytes = 8)
    {
        for (var slot = 1UL; slot <= slots; slot++)
        {
            var value = new byte[bytes];
            BitConverter.TryWriteBytes(value, slot);
            await _store[1].WriteAsync(BankShard, new(slot), new(First, new(First, value)), SlotVersion.None, default);
            await _store[2].WriteAsync(BankShard, new(slot), new(First, new(First, value)), SlotVersion.None, default);
        }

        _store.Lose(3);
        _store[6].TakeOfRange = range => range.Length;
        _store[4].TakeOfRange = range =>
        {
            _ranges.Add(range);
            return range.Length;
        };
    }

    private async Task SettleAsync(ulong slots, params int[] added)
    {
        await _store.RequestChangeAsync([3], added.Length);
        await SettleRequestedAsync(slots);
    }

    private async Task SettleRequestedAsync(ulong slots)
    {
        var settler = new SlotSettler(BankShard, _store.Open(), _store.Plan, TimeSpan.FromSeconds(5), new SeededEntropy(9), Simulated.Time);
        while (settler.Settled < slots)
        {
            await settler.SettleSomeAsync((slots, null), default);
        }
    }

    private void AssertCopied(ulong slots, params int[] added)
    {
        for (var slot = 1UL; slot <= slots; slot++)
        {
            Assert.All(added, number => Assert.Equal(_store[2].Peek(BankShard, slot)!.Vote, _store[number].Peek(BankShard, slot)?.Vote));
        }
    }
}
