using Synod.Ledger;
using static Synod.Engine.Tests.ShardedBank;

namespace Synod.Engine.Tests;

/// <summary>Commands that are sent twice (docs/internals/orleans.md).</summary>
public class CommandSenderTests
{
    private static readonly SubmitTransaction Covered = Pay("covered", null, (On(0, 0), On(0, 2), 1));
    private static readonly SubmitTransaction Uncovered = Pay("uncovered", null, (On(0, 1), On(0, 2), 1));

    [Fact]
    public async Task Without_a_lost_copy_a_refusal_is_passed_on_at_once()
    {
        await using var bank = await StartAsync();

        var results = await new Link(bank, loses: 0).Sender.SubmitAsync([Uncovered], default, default);

        Assert.IsType<CommandResult.Refused>(Assert.Single(results));
    }

    [Fact]
    public async Task After_a_lost_copy_only_done_is_passed_on_and_not_before_that_copy_is_void()
    {
        await using var bank = await StartAsync();
        var link = new Link(bank, loses: 1);

        var results = await PassAsync(bank, link.Sender.SubmitAsync([Covered, Uncovered], default, default));

        Assert.IsType<CommandResult.Done>(results[0]);
        Assert.IsType<OutcomeUnknownException>(Assert.IsType<CommandResult.Failed>(results[1]).Why);
        Assert.True((await bank.Shards[0].RunAsync(ReadHead.Instance, default)).Timestamp >= link.Sent[0].NotAfter);
        var late = await bank.Shards[0].SubmitAsync([Pay("fund", null, (On(0, 0), On(0, 1), 1)), Uncovered], link.Sent[0], default);
        Assert.All(late, result => Assert.Equal(UnavailableReason.TooLate, ReasonOf(result)));
    }

    [Fact]
    public async Task A_final_result_is_handed_out_while_the_others_wait_for_the_lost_copy()
    {
        await using var bank = await StartAsync();
        var link = new Link(bank, loses: 1);
        var early = new List<(int Index, CommandResult Result, long At)>();
        var submitOptions = new SubmitOptions { OnFinal = (i, final) => early.Add((i, final, bank.Time.GetTimestamp())) };

        var results = await PassAsync(bank, link.Sender.SubmitAsync([Uncovered, Covered], submitOptions, default));

        var (index, result, at) = Assert.Single(early);
        Assert.Equal((1, results[1]), (index, result));
        Assert.True(bank.Time.GetElapsedTime(at) > TimeSpan.FromSeconds(0.5));
        Assert.All(link.Sent, sent => Assert.Null(sent.OnFinal));
    }

    [Theory]
    [InlineData(UnavailableReason.Overloaded)]
    [InlineData(UnavailableReason.NoQuorum)]
    public async Task Unavailable_of_a_second_copy_is_unknown(UnavailableReason reason)
    {
        await using var bank = await StartAsync();
        var link = new Link(bank, loses: 1) { Answer = reason };

        var result = Assert.Single(await PassAsync(bank, link.Sender.SubmitAsync([Covered], default, default)));

        Assert.IsType<OutcomeUnknownException>(Assert.IsType<CommandResult.Failed>(result).Why);
    }

    [Fact]
    public async Task A_link_that_heals_while_a_lost_copy_is_valid_brings_the_answer()
    {
        await using var bank = await StartAsync();
        var link = new Link(bank, loses: 1) { Answer = UnavailableReason.NoQuorum, HealsAfter = 3 };

        var result = Assert.Single(await PassAsync(bank, link.Sender.SubmitAsync([Covered], default, default)));

        Assert.IsType<CommandResult.Done>(result);
    }

    [Fact]
    public async Task Without_a_lost_copy_no_quorum_is_passed_on_at_once()
    {
        await using var bank = await StartAsync();
        var link = new Link(bank, loses: 0) { Answer = UnavailableReason.NoQuorum, HealsAfter = 1 };

        var result = Assert.Single(await link.Sender.SubmitAsync([Covered], default, default));

        Assert.Equal(UnavailableReason.NoQuorum, ReasonOf(result));
    }

    [Fact]
    public async Task A_lost_copy_whose_term_is_over_is_not_waited_for()
    {
        await using var bank = await StartAsync();
        Assert.IsType<CommandResult.Done>(await bank.SubmitAsync(Pay("in-term-1", null, (On(0, 0), On(0, 2), 1))));
        Assert.IsType<CommandResult.Done>(await bank.SubmitAsync(Pay("in-term-2", null, (On(0, 0), On(0, 2), 1)), bank.NewLedger()));
        var link = new Link(bank, loses: 1);

        var result = Assert.Single(await PassAsync(bank, link.Sender.SubmitAsync([Covered], new SubmitOptions(1), default)));

        Assert.IsType<OutcomeUnknownException>(Assert.IsType<CommandResult.Failed>(result).Why);
        Assert.True((await bank.Shards[0].RunAsync(ReadHead.Instance, default)).Timestamp < link.Sent[0].NotAfter);
        Assert.IsType<CommandResult.Failed>(Assert.Single(await bank.Shards[0].SubmitAsync([Covered], link.Sent[0], default)));
    }

    [Fact]
    public async Task A_shard_that_only_says_that_it_moves_has_executed_nothing()
    {
        await using var bank = await StartAsync();
        var link = new Link(bank, loses: 0) { Answer = UnavailableReason.Draining, Patience = TimeSpan.FromSeconds(2) };

        var result = Assert.Single(await PassAsync(bank, link.Sender.SubmitAsync([Covered], default, default)));

        Assert.Equal(UnavailableReason.Starting, ReasonOf(result));
    }

    [Fact]
    public async Task A_late_copy_of_a_change_cannot_undo_the_next_change()
    {
        await using var bank = await StartAsync();
        var link = new Link(bank, loses: 1);
        var freeze = new ChangeAccount(On(0, 1), null) { Status = AccountStatus.Frozen };

        Assert.IsType<CommandResult.Done>(Assert.Single(await PassAsync(bank, link.Sender.SubmitAsync([freeze], default, default))));

        Assert.IsType<CommandResult.Done>(await bank.SubmitAsync(freeze with { Status = AccountStatus.Open }));
        Assert.Equal(UnavailableReason.TooLate, ReasonOf(Assert.Single(await bank.Shards[0].SubmitAsync([freeze], link.Sent[0], default))));
    }

    [Fact]
    public async Task The_time_of_a_copy_is_the_shards_own_also_after_that_has_jumped()
    {
        await using var bank = await StartAsync();
        var link = new Link(bank, loses: 0);
        await link.Sender.SubmitAsync([Uncovered], default, default);
        bank.Time.Ahead = TimeSpan.FromHours(3);
        await bank.Shards[0].RunAsync(AcceptClock.Instance, default);
        bank.Time.Ahead = TimeSpan.Zero;

        var result = Assert.Single(await PassAsync(bank, link.Sender.SubmitAsync([Covered], default, default)));

        Assert.False(Assert.IsType<CommandResult.Done>(result).IsRepeat);
    }

    [Theory]
    [InlineData(0, false, 1)]
    [InlineData(-0.5, false, 1)]
    [InlineData(-30, false, 2)]
    [InlineData(0.2, false, 2)]
    [InlineData(0, true, 2)]
    public async Task A_borrowed_time_that_does_not_fit_costs_one_more_copy(double secondsAhead, bool isForeign, int copies)
    {
        await using var bank = await StartAsync();
        var time = TimeAhead(bank, secondsAhead);
        var link = new Link(bank, loses: 0) { Borrowed = isForeign ? time with { Process = Guid.AllBitsSet } : time };

        var result = Assert.Single(await link.Sender.SubmitAsync([Covered], default, default));

        Assert.False(Assert.IsType<CommandResult.Done>(result).IsRepeat);
        Assert.Equal((link.Borrowed, copies), (link.Sent[0].BorrowedTime, link.Sent.Count));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(3_600)]
    public async Task A_refusal_is_final_after_a_lost_copy_with_a_borrowed_time(double secondsAhead)
    {
        await using var bank = await StartAsync();
        var link = new Link(bank, loses: 2) { Borrowed = TimeAhead(bank, secondsAhead) };

        await PassAsync(bank, link.Sender.SubmitAsync([Uncovered], default, default));

        Assert.True((await bank.Shards[0].RunAsync(ReadHead.Instance, default)).Timestamp >= link.Sent[1].NotAfter);
        var late = await bank.Shards[0].SubmitAsync([Covered], link.Sent[0], default);
        Assert.Equal(UnavailableReason.TooLate, ReasonOf(Assert.Single(late)));
    }

    private static LeaderTime TimeAhead(ShardedBank bank, double seconds)
    {
        var own = bank.LeaderTime;
        return own with { Time = Timestamp.From(own.Time.ToDateTimeOffset().AddSeconds(seconds)) };
    }

    private static UnavailableReason ReasonOf(CommandResult result) =>
        Assert.IsType<UnavailableException>(Assert.IsType<CommandResult.Failed>(result).Why).Reason;

    // Time passes in small steps, each after a turn of the shard's loop: so no copy is late because the machine is slow.
    private static async Task<T> PassAsync<T>(ShardedBank bank, ValueTask<T> running)
    {
        var task = running.AsTask();
        while (!task.IsCompleted)
        {
            await bank.Shards[0].RunAsync(ConfirmLeadership.Instance, default);
            bank.Time.Advance(TimeSpan.FromMilliseconds(1));
        }

        return await task;
    }

    /// <summary>The way to shard 0, on which the first copies are lost.</summary>
    private sealed class Link(ShardedBank bank, int loses)
    {
        public List<SubmitOptions> Sent { get; } = [];

        /// <summary>The answer to the other copies, in place of the shard's.</summary>
        public UnavailableReason? Answer { get; init; }

        /// <summary>After so many copies the shard answers again.</summary>
        public int HealsAfter { get; init; } = int.MaxValue;

        /// <summary>How long copies are sent. By default so long that it does not run out while an answer waits for a thread.</summary>
        public TimeSpan Patience { get; init; } = TimeSpan.FromDays(1);

        public LeaderTime? Borrowed { get; init; }

        public CommandSender Sender => field ??= new CommandSender(
            bank.Shards[0], SendAsync, new() { CommandLifetime = TimeSpan.FromSeconds(1), SubmitTimeout = Patience },
            bank.Time)
        {
            FindBorrowed = () => Borrowed is { } reading ? (reading, bank.Time.GetTimestamp()) : null,
        };

        private async Task<IReadOnlyList<CommandResult>?> SendAsync(
            IReadOnlyList<Command> commands, SubmitOptions submitOptions, CancellationToken cancellationToken)
        {
            Sent.Add(submitOptions);
            return Sent.Count <= loses ? null
                : Answer is { } why && Sent.Count <= HealsAfter ? [new CommandResult.Failed(new UnavailableException(why, "Not now."))]
                : await bank.Shards[0].SubmitAsync(commands, submitOptions, cancellationToken);
        }
    }
}
