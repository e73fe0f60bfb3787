using Synod.Consensus;

namespace Synod.Engine.Tests;

/// <summary>The slots that are read while earlier ones are executed.</summary>
public class ChainReadingTests
{
    private static readonly ShardOptions Options = new() { CatchUpSlots = 4, CatchUpBytes = 1_000 };

    [Fact]
    public async Task Each_slot_comes_once_and_in_order_however_the_chain_grows_meanwhile()
    {
        var random = new Random(1);
        for (var run = 0; run < 200; run++)
        {
            var chain = new Chain { Length = random.Next(40), BlockSize = random.Next(1, 400) };
            var first = random.Next(1, 10);
            var reading = Read(chain, first);
            var rounds = new List<uint>();
            while (rounds.Count < 60)
            {
                var (slots, _) = await reading.NextAsync();
                rounds.AddRange(slots.Select(states => states[0]!.Promised.Round));
                chain.Length += random.Next(8);
            }

            Assert.Equal(Enumerable.Range(first, rounds.Count).Select(slot => (uint)slot), rounds);
        }
    }

    [Fact]
    public async Task More_is_asked_for_as_soon_as_an_answer_is_full()
    {
        var chain = new Chain { Length = 100, BlockSize = 250 };
        var reading = Read(chain, 1);

        Assert.True((await reading.NextAsync()).AreFull);
        Assert.Equal([(1, 4), (5, 4), (9, 4)], chain.Asked);
    }

    [Fact]
    public async Task Of_small_blocks_more_and_more_are_read_at_once()
    {
        var chain = new Chain { Length = 200, BlockSize = 10 };
        var reading = Read(chain, 1);
        while ((await reading.NextAsync()).AreFull)
        {
        }

        Assert.Equal([4, 8, 8, 16, 16, 32, 32], chain.Asked.Take(7).Select(asked => asked.Limit));
        Assert.All(chain.Asked, asked => Assert.InRange(asked.Limit, 4, 100));
    }

    [Fact]
    public async Task At_its_end_the_chain_is_read_from_there_again()
    {
        var chain = new Chain { Length = 5 };
        var reading = Read(chain, 1);
        Assert.True((await reading.NextAsync()).AreFull);
        Assert.Equal((1, false), await CountAsync(reading));
        Assert.Equal((0, false), await CountAsync(reading));

        chain.Length = 6;
        Assert.Equal((1, false), await CountAsync(reading));
        Assert.Equal(6, chain.Asked[^1].First);
    }

    private static ChainReading Read(Chain chain, int first) =>
        new(new AcceptorSet([chain], TimeSpan.FromSeconds(5), new ManualTime()), new Slot((ulong)first), Options, default);

    private static async Task<(int Count, bool AreFull)> CountAsync(ChainReading reading)
    {
        var (slots, areFull) = await reading.NextAsync();
        return (slots.Length, areFull);
    }

    /// <summary>An acceptor with votes of one size, whose promises have the numbers of their slots.</summary>
    private sealed class Chain : IAcceptor
    {
        public int Length { get; set; }

        public int BlockSize { get; init; } = 1;

        public List<(int First, int Limit)> Asked { get; } = [];

        public ValueTask<SlotAnswer> HandleAsync(SlotRequest request, CancellationToken cancellationToken) =>
            throw new NotSupportedException();

        public ValueTask<IReadOnlyList<SlotState>> ReadAsync(Slot first, int limit, CancellationToken cancellationToken)
        {
            Asked.Add(((int)first.Number, limit));
            return new(Enumerable.Range((int)first.Number, Math.Clamp(Length + 1 - (int)first.Number, 0, limit)).Select(StateOf).ToArray());
        }

        private SlotState StateOf(int slot)
        {
            var ballot = new Ballot((uint)slot, new ProposerId(1));
            return new SlotState(ballot, new Vote(ballot, new byte[BlockSize]));
        }
    }
}
