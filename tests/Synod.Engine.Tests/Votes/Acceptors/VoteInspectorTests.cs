using System.Diagnostics;
using Synod.Consensus;
using Synod.Ledger;
using static Synod.Engine.Tests.Machine;
using static Synod.Engine.Ports.VoteState;

namespace Synod.Engine.Tests;

/// <summary>How a slot was voted, in the stored records and in traces.</summary>
public class VoteInspectorTests
{
    private const VoteState Voted = VoteState.Accepted;

    [Fact]
    public async Task A_missed_vote_shows_and_an_untouched_slot_does_not()
    {
        await using var machine = new Machine(acceptors: 3);
        var server = await machine.StartWithBankAsync();
        machine.Stores[1].BeforeWrite = (_, _, _) => throw new StoreException("gone");
        var height = await PayAsync(server, "t");

        var slot = await ExpectAsync(server, height, isChosen: true, Voted, None, Voted);

        var stored = machine.Stores[0].Peek(BankShard, height)!.Vote!;
        Assert.Equal((2, stored.Value.Length), (slot.Majority, slot.Bytes));
        Assert.Equal(stored.Ballot.Proposer.Value, slot.Votes[0].Ballot?.Proposer);
        Assert.Null(slot.Votes[1].Ballot);
        Assert.Null(await server.RunAsync(new ReadVotes(BankShard, height + 1), default));
    }

    [Fact]
    public async Task A_new_leader_gathers_promises_and_outvotes_a_block_on_a_higher_ballot()
    {
        await using var machine = new Machine(acceptors: 3);
        var first = await machine.StartWithBankAsync();
        var height = await PayAsync(first, "t") + 1;
        machine.Stores[1].BeforeWrite = machine.Stores[2].BeforeWrite = (_, _, _) => throw new StoreException("gone");
        await first.SubmitOneAsync(Pay("lost", "world", "a", 1));
        await ExpectAsync(first, height, isChosen: false, Voted, None, None);
        await first.DisposeAsync();
        machine.Stores[1].BeforeWrite = machine.Stores[2].BeforeWrite = (_, _, _) => Task.CompletedTask;
        machine.LostAcceptors.Add(0);

        var second = await machine.StartAsync();
        await ExpectAsync(second, height, isChosen: false, Unreachable, Promised, Promised);
        await PayAsync(second, "won");

        var slot = await new VoteInspector(StoreAcceptors.Fixed(machine.Stores), machine.Time).ReadAsync(BankShard, new Slot(height));
        Assert.Equal([OtherBlock, Voted, Voted], slot!.Votes.Select(vote => vote.State));
        Assert.True(slot.Votes[1].Ballot?.Round > slot.Votes[0].Ballot?.Round);
        Assert.Equal(height, (await second.StatusAsync(default)).Shards.Single(shard => shard.Key == BankShard).Led!.Term!.FirstSlot);
    }

    [Fact]
    public async Task Without_a_majority_only_the_next_slot_proves_a_block()
    {
        await using var machine = new Machine(acceptors: 3);
        var server = await machine.StartWithBankAsync();
        var height = await PayAsync(server, "t");
        machine.Stores[0].BeforeRead = machine.Stores[1].BeforeRead = () => throw new StoreException("gone");

        await ExpectAsync(server, height - 1, isChosen: true, Unreachable, Unreachable, Voted);
        await ExpectAsync(server, height, isChosen: false, Unreachable, Unreachable, Voted);
        var next = await ExpectAsync(server, height + 1, isChosen: false, Unreachable, Unreachable, None);

        Assert.Equal(["gone", "gone", null], next.Votes.Select(vote => vote.Reason));
    }

    [Fact]
    public async Task A_hanging_acceptor_costs_one_second_and_gets_few_reads()
    {
        await using var machine = new Machine(acceptors: 3);
        var server = await machine.StartWithBankAsync();
        var height = await PayAsync(server, "t");
        var hanging = new TaskCompletionSource<IReadOnlyList<StoredSlot>>();
        machine.Stores[2].AfterRange = _ => hanging.Task;

        var first = Task.WhenAll(Enumerable.Range(0, VoteInspector.MaxOverdue)
            .Select(_ => ExpectAsync(server, height, isChosen: true, Voted, Voted, Unreachable)));
        await Simulated.RunUntilIdleAsync();
        machine.Time.Advance(TimeSpan.FromSeconds(1));
        await first;
        var reads = machine.Stores[2].Reads;
        await ExpectAsync(server, height, isChosen: true, Voted, Voted, Unreachable);
        Assert.Equal(reads, machine.Stores[2].Reads);

        machine.Stores[2].AfterRange = Task.FromResult;
        hanging.SetResult([]);
        await Simulated.RunUntilIdleAsync();
        await ExpectAsync(server, height, isChosen: true, Voted, Voted, Voted);
    }

    [Fact]
    public async Task A_sleeping_ledger_stays_asleep()
    {
        await using var machine = new Machine(acceptors: 3)
        {
            KeepsAlarms = true,
            Clock = Simulated.Time,
            Options = new() { SleepAfter = TimeSpan.FromMinutes(1) },
        };
        var server = await machine.StartWithBankAsync();

        // The oldest ledger never sleeps.
        var idle = LedgerName.Parse("idle");
        await server.CreateLedgerAsync(idle, 1, default);
        await Simulated.AdvanceAsync(TimeSpan.FromMinutes(2));

        var slot = await server.RunAsync(new ReadVotes(new ShardKey(idle, 0), 1), default);

        Assert.True(slot!.IsChosen);
        Assert.Equal(1, (await server.StatusAsync(default)).Sleep!.Asleep);
    }

    [Fact]
    public async Task The_span_of_a_vote_has_its_slot_ballot_phase_and_outcome()
    {
        await using var machine = new Machine(acceptors: 3);
        var server = await machine.StartWithBankAsync();
        machine.Stores[1].BeforeWrite = (_, _, _) => throw new StoreException("gone");
        using var caller = new Activity("buy").Start();
        var spans = new List<Activity>();
        using var listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name == ShardTracing.Name,
            Sample = (ref options) => options.TraceId == caller.TraceId ? ActivitySamplingResult.AllData : ActivitySamplingResult.None,
            ActivityStarted = spans.Add,
        };
        ActivitySource.AddActivityListener(listener);

        var height = await PayAsync(server, "t");

        var asked = $"{height} {machine.Stores[0].Peek(BankShard, height)!.Promised} accept";
        string[] tags = ["acceptor", "slot", "ballot", "phase", "outcome"];
        Assert.Equal(
            [$"1 {asked} accepted", $"2 {asked} unreachable", $"3 {asked} accepted"],
            spans.Where(span => span.OperationName == "vote")
                .Select(span => string.Join(' ', tags.Select(tag => span.GetTagItem("synod." + tag)))));
    }

    private static async Task<ulong> PayAsync(LocalLedgers server, string id)
    {
        var done = Assert.IsType<CommandResult.Done>(await server.SubmitOneAsync(Pay(id, "world", "a", 1)));
        await Simulated.RunUntilIdleAsync();
        return done.Place.Height;
    }

    private static async Task<BlockVotes> ExpectAsync(LocalLedgers server, ulong height, bool isChosen, params VoteState[] states)
    {
        var slot = await server.RunAsync(new ReadVotes(BankShard, height), default);
        Assert.Equal(states, slot!.Votes.Select(vote => vote.State));
        Assert.Equal(isChosen, slot.IsChosen);
        return slot;
    }
}
