using Microsoft.Extensions.Logging;
using Synod.Consensus;
using Synod.Ledger;
using static Synod.Engine.Tests.Machine;

namespace Synod.Engine.Tests;

/// <summary>The outage of one acceptor costs a constant, and does not cost the majority.</summary>
public sealed class AbsentAcceptorTests : ILogger
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);
    private static readonly ProposerId Self = new(1);

    private readonly FaultySlotStore[] _stores = [new(), new(), new()];
    private readonly AcceptorPresence _presence = new();
    private readonly List<string> _lines = [];
    private ulong _height = 1;
    private int _hangingWrites;

    [Fact]
    public async Task A_hanging_acceptor_has_one_write_waiting_however_many_blocks_it_misses()
    {
        await LetFirstLeaveAsync();
        var (before, start) = (_hangingWrites, Simulated.Time.GetTimestamp());

        await ChooseAsync(1_000);

        Assert.Equal((before, TimeSpan.Zero), (_hangingWrites, Simulated.Time.GetElapsedTime(start)));
        Assert.Equal(["Acceptor 1 is absent. Acceptor 1 did not answer in 5 s."], _lines);
    }

    [Fact]
    public async Task Reads_do_not_queue_before_a_disk_that_ignores_their_timeout()
    {
        _stores[0].AfterRange = _ => new TaskCompletionSource<IReadOnlyList<StoredSlot>>().Task;

        for (var i = 0; i < 100; i++)
        {
            await Open().ReadAsync(new Slot(1), 1, default);
            await Simulated.AdvanceAsync(2 * Timeout);
        }

        Assert.Equal(AcceptorPresence.MaxFailures + 1, _stores[0].Reads);
    }

    [Theory]
    [InlineData("fails")]
    [InlineData("rejects")]
    [InlineData("hangs")]
    public async Task A_skipped_acceptor_is_asked_when_another_gives_no_vote(string fault)
    {
        await LetFirstLeaveAsync();
        _stores[0].BeforeWrite = Works;
        _stores[1].BeforeWrite = fault == "fails" ? Fails : fault == "hangs" ? Hangs : Works;
        if (fault == "rejects")
        {
            var higher = new PrepareRequest(new Slot(_height + 1), new Ballot(9, new ProposerId(2)));
            await new StoredAcceptor(BankShard, _stores[1]).HandleAsync(higher, default);
        }

        var start = Simulated.Time.GetTimestamp();
        await ChooseAsync(1);

        Assert.Equal(fault == "hangs" ? AcceptorSet.LateAfter : TimeSpan.Zero, Simulated.Time.GetElapsedTime(start));
        Assert.Equal("Acceptor 1 is back.", _lines[^1]);
    }

    [Fact]
    public async Task An_absent_acceptor_counts_in_the_size_of_the_quorum()
    {
        await LetFirstLeaveAsync();
        _stores[1].BeforeWrite = Fails;

        for (var i = 0; i <= AcceptorPresence.MaxFailures; i++)
        {
            await Assert.ThrowsAsync<NoQuorumException>(() => ChooseAsync(1));
        }
    }

    [Fact]
    public async Task An_erasure_goes_to_an_absent_acceptor()
    {
        await LetFirstLeaveAsync();
        _stores[0].BeforeWrite = Works;
        var proposer = new SlotProposer(new Slot(_height), Self, 3);

        var answers = await Open().ProposeAgainAsync(proposer, value => value[..1], default);

        Assert.IsType<Accepted>(answers![1]);
    }

    [Fact]
    public async Task A_full_disk_that_answers_reads_is_logged_once()
    {
        _stores[0].BeforeWrite = Fails;
        for (var i = 0; i < 20; i++)
        {
            await ChooseAsync(1);
            await Open().ReadAsync(new Slot(1), 1, default);
            await Simulated.AdvanceAsync(TimeSpan.FromHours(1));
        }

        _stores[0].BeforeWrite = Works;
        await ChooseAsync(10);

        Assert.Equal(["Acceptor 1 is absent. The disk is full.", "Acceptor 1 is back."], _lines);
    }

    [Fact]
    public async Task An_acceptor_that_keeps_leaving_is_logged_once_a_minute()
    {
        for (var second = 0; second < 90; second++)
        {
            _stores[0].BeforeWrite = second % 2 == 0 ? Fails : Works;
            await ChooseAsync(AcceptorPresence.MaxFailures);
            await Simulated.AdvanceAsync(TimeSpan.FromSeconds(1));
        }

        Assert.Equal(4, _lines.Count);
    }

    IDisposable? ILogger.BeginScope<TState>(TState state) => null;

    bool ILogger.IsEnabled(LogLevel logLevel) => true;

    void ILogger.Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
        _lines.Add(formatter(state, exception));

    private static Task Works(ShardKey shard, Slot slot, SlotState state) => Task.CompletedTask;

    private static Task Fails(ShardKey shard, Slot slot, SlotState state) => throw new StoreException("The disk is full.");

    private Task Hangs(ShardKey shard, Slot slot, SlotState state)
    {
        _hangingWrites++;
        return new TaskCompletionSource().Task;
    }

    // Leaves a probe waiting.
    private async Task LetFirstLeaveAsync()
    {
        _stores[0].BeforeWrite = Hangs;
        await ChooseAsync(AcceptorPresence.MaxFailures);
        await Simulated.AdvanceAsync(2 * Timeout);
        await ChooseAsync(1);
    }

    private async Task ChooseAsync(int blocks)
    {
        for (var i = 0; i < blocks; i++)
        {
            var proposer = new SlotProposer(new Slot(++_height), Self, 3);
            Assert.Equal(ProposerPhase.Chosen, await Open().RunAsync(proposer, proposer.ProposeInRoundZero(Self, new byte[8]), default));
        }
    }

    // Each request gets acceptor objects of its own, as each slot gets its own grains.
    private AcceptorSet Open()
    {
        _presence.LogTo(this, Simulated.Time);
        return new([.. _stores.Select(store => new StoredAcceptor(BankShard, store))], Timeout, Simulated.Time) { Presence = _presence };
    }
}
