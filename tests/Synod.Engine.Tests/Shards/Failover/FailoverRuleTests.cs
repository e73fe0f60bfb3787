namespace Synod.Engine.Tests;

/// <summary>The decisions of silo "a", tick by tick. The simulator runs the rule on whole clusters.</summary>
public class FailoverRuleTests
{
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(100);
    private static readonly ShardsHealth Sound = new(null, default, FollowsAll: true);
    private static readonly ShardsHealth Idle = Sound with { IsIdle = true };
    private static readonly ShardsHealth Failing = Sound with { Failure = "The disk is full." };
    private static readonly ShardsHealth CutOff = Idle with { LacksMajority = true };

    private readonly FailoverRule _rule = new("a", Tick);

    public FailoverRuleTests() => Pass(FailoverRule.WarmUpTicks, "bc");

    private string Demoted => string.Concat(_rule.Demoted.Select(one => one.Silo));

    [Fact]
    public void A_silo_is_demoted_after_five_silent_ticks()
    {
        Pass(5, "b");
        Assert.Equal("", Demoted);

        Pass(1, "b");
        Assert.Equal(new Demotion("c", "It did not answer a."), Assert.Single(_rule.Demoted));
    }

    [Fact]
    public void An_idle_silo_asks_at_every_fifth_tick_and_then_waits_five_ticks_for_the_answer()
    {
        var beats = new List<bool>();
        for (var i = 0; i < 10; i++)
        {
            Pass(1, i < 9 ? "bc" : "b", Idle);
            beats.Add(_rule.IsBeatDue);
        }

        Assert.Equal([false, false, false, false, true, false, false, false, false, true], beats);
        Pass(4, "b", Idle);
        Assert.Equal(("", true), (Demoted, _rule.IsBeatDue));

        Pass(1, "b", Idle);
        Assert.Equal("c", Demoted);
    }

    [Fact]
    public void An_idle_silo_skips_ticks_only_between_heartbeats_that_all_have_answered()
    {
        Pass(1, "bc");
        Assert.False(_rule.MaySkipTicks);

        Pass(1, "", Idle);
        Assert.True(_rule.MaySkipTicks);

        Pass(1, "b");
        Pass(1, "b", Idle);
        Assert.False(_rule.MaySkipTicks);
    }

    [Fact]
    public void Skipped_ticks_end_the_grace_of_a_silo_that_has_just_joined_on_time()
    {
        _rule.Tick(["b"], Sound, Tick);
        Pass(1, "bc");

        _rule.Skipped(FailoverRule.WarmUpTicks);
        Pass(6, "b");

        Assert.Equal("c", Demoted);
    }

    [Fact]
    public void A_call_of_an_idle_silo_waits_no_longer_than_that_of_a_busy_one()
    {
        Pass(2, "", Idle);
        Pass(1, "b");
        Pass(4, "b", Idle);
        Assert.Equal("", Demoted);

        Pass(1, "b", Idle);
        Assert.Equal("c", Demoted);
    }

    [Fact]
    public void A_silo_that_has_just_joined_is_doubted_after_two_limits_and_demoted_after_four()
    {
        _rule.Tick(["b"], Sound, Tick);
        Pass(1, "bc");
        Pass(10, "b");
        Assert.Empty(_rule.ToReportUnready);

        Pass(1, "b");
        Assert.Equal(["c"], _rule.ToReportUnready);

        Pass(9, "b");
        Assert.Equal("", Demoted);

        Pass(1, "b");
        Assert.Equal("c", Demoted);
    }

    [Fact]
    public void A_strained_silo_doubts_one_that_has_just_joined_after_one_limit()
    {
        _rule.Tick(["b"], Sound, Tick);
        Pass(1, "bc");
        _rule.Tick(["b", "c"], Sound, 3 * Tick);
        Pass(10, "b");
        Assert.Empty(_rule.ToReportUnready);

        Pass(3, "b");
        Assert.Equal(["c"], _rule.ToReportUnready);
        Assert.Equal("", Demoted);
    }

    [Fact]
    public void Heartbeats_that_fail_in_two_ticks_demote_at_once_and_those_of_one_tick_do_not()
    {
        _rule.Failed("c");
        _rule.Failed("c");
        Pass(1, "b");
        Assert.Equal("", Demoted);

        _rule.Failed("c");
        Pass(1, "b");
        Assert.Equal("c", Demoted);
    }

    [Fact]
    public void A_full_list_exchanges_a_silo_after_four_limits()
    {
        Demote("b");
        Pass(20, "b");
        Assert.Equal("b", Demoted);

        Pass(1, "b");
        Assert.Equal("c", Demoted);
    }

    [Fact]
    public void A_demoted_silo_refuses_calls_to_a_silent_leader_and_stays_demoted()
    {
        Demote("a");
        Pass(3 * FailoverRule.MinProbation, "b");

        Assert.Equal("a", Demoted);
        Assert.Equal(["c"], _rule.ToRefuseCallsFor);
    }

    [Fact]
    public void A_silo_whose_shard_fails_stays_until_the_others_can_take_over()
    {
        Pass(1, "bc", canTakeOver: false);
        Pass(10, "bc", Failing, canTakeOver: false);
        Assert.Equal("", Demoted);

        Pass(2, "bc", Failing);
        Assert.Equal(new Demotion("a", "The disk is full."), Assert.Single(_rule.Demoted));
    }

    [Fact]
    public void A_shard_that_fails_on_every_silo_is_handed_back_only_after_a_rest()
    {
        Demote("a");
        Demote("b");
        Pass(FailoverRule.MinProbation - 1, "bc", Failing);
        Assert.Equal("b", Demoted);

        Pass(1, "bc", Failing);
        Assert.Equal("a", Demoted);
    }

    [Theory]
    [InlineData(Demotion.OutOfMemory, "a")]
    [InlineData("The disk is full.", "")]
    public void Only_a_silo_that_stepped_down_for_memory_waits_until_it_has_room(string failure, string demoted)
    {
        Pass(2, "bc", Sound with { Failure = failure });
        Pass(10 * FailoverRule.MinProbation, "bc", Sound with { HasLessRoomThanLeader = true });
        Assert.Equal(demoted, Demoted);

        Pass(FailoverRule.MinProbation, "bc");
        Assert.Equal("", Demoted);
    }

    [Fact]
    public void A_demoted_silo_offers_to_take_over_after_it_was_well_for_four_limits()
    {
        Demote("a");
        Pass(19, "bc");
        Assert.False(_rule.Beat(default).CanTakeOver);

        Pass(1, "bc");
        Assert.True(_rule.Beat(default).CanTakeOver);
    }

    [Fact]
    public void A_late_answer_is_no_sign_of_a_wrong_clock()
    {
        var (answer, minute) = (new Heartbeat(_rule.Newest, CanTakeOver: true, DateTimeOffset.UnixEpoch), TimeSpan.FromMinutes(1));
        foreach (var (roundTrip, demoted) in new[] { (minute, ""), (TimeSpan.Zero, "a") })
        {
            _rule.Answered("b", answer, roundTrip, answer.Clock + minute);
            _rule.Answered("c", answer, roundTrip, answer.Clock + minute);
            _rule.Tick(["b", "c"], Sound, Tick);
            Assert.Equal(demoted, Demoted);
        }
    }

    [Fact]
    public void A_starved_silo_waits_longer_and_takes_over_nothing()
    {
        Assert.True(_rule.Beat(default).CanTakeOver);

        _rule.Tick(["b", "c"], Sound, 100 * Tick);

        Assert.Equal(50, _rule.TimeoutTicks);
        Assert.False(_rule.Beat(default).CanTakeOver);
    }

    [Fact]
    public void A_silo_that_is_nearly_slow_takes_over_nothing()
    {
        for (var tick = 0; tick < 10; tick++)
        {
            _rule.Tick([], Sound, 2 * Tick);
        }

        Assert.Equal((false, false), (_rule.IsSlow, _rule.Beat(default).CanTakeOver));
    }

    [Fact]
    public void A_starved_silo_sends_five_heartbeats_in_its_limit_and_repeats_a_failed_one_at_once()
    {
        Assert.True(_rule.IsBeatDue);

        _rule.Tick(["b", "c"], Sound, 100 * Tick);
        Pass(7, "bc");
        Assert.False(_rule.IsBeatDue);
        Pass(1, "bc");
        Assert.True(_rule.IsBeatDue);

        _rule.Failed("c");
        Pass(1, "b");
        Assert.True(_rule.IsBeatDue);
    }

    [Fact]
    public void A_silo_that_was_starved_at_its_last_answer_has_four_limits()
    {
        Pass(1, "bc", canTakeOver: false);
        Pass(20, "b");
        Assert.Equal("", Demoted);

        Pass(1, "b");
        Assert.Equal("c", Demoted);
    }

    [Fact]
    public void A_silo_accuses_only_after_a_majority_of_the_acceptors_has_answered_it()
    {
        Assert.False(_rule.NeedsQuorumProbe);
        Pass(3, "b");
        Assert.True(_rule.NeedsQuorumProbe);

        Pass(30, "b", Sound with { QuorumWait = Tick });
        Assert.Equal("", Demoted);

        Pass(1, "b");
        Assert.Equal(("c", false), (Demoted, _rule.NeedsQuorumProbe));
    }

    [Fact]
    public void An_outage_for_all_silos_costs_the_first_that_notices_it_one_demotion()
    {
        Pass(20, "bc", Failing);
        Pass(10_000, "bc", CutOff, canTakeOver: false);

        Assert.Equal(("a", 1), (Demoted, _rule.Newest.Version));
        Assert.Equal(FailoverRule.MinProbation, TicksUntilReturn(_rule));
    }

    [Fact]
    public void A_demoted_silo_does_not_return_without_a_majority_of_the_acceptors()
    {
        Demote("a");
        Pass(FailoverRule.MinProbation, "bc", Sound with { QuorumWait = 50 * Tick });
        Assert.Equal(("a", true), (Demoted, _rule.NeedsQuorumProbe));

        Pass(FailoverRule.MinProbation, "bc", Sound with { QuorumWait = Tick });
        Assert.Equal("", Demoted);
    }

    [Theory]
    [InlineData(3, "")]
    [InlineData(4.5, "")]
    [InlineData(6.1, "a")]
    public void On_shared_storage_a_turn_may_last_as_long_as_a_request(double seconds, string demoted)
    {
        Pass(1, "bc", (Sound with { LongestTurn = TimeSpan.FromSeconds(seconds) }).Excuse(new ShardOptions().AcceptorTimeout));
        Assert.Equal(demoted, Demoted);
    }

    [Fact]
    public void Slow_shared_storage_delays_no_accusation()
    {
        Pass(6, "b", (Sound with { QuorumWait = 30 * Tick }).Excuse(new ShardOptions().AcceptorTimeout));
        Assert.Equal("c", Demoted);
    }

    [Fact]
    public void A_silo_that_stands_by_first_leads_after_two_seconds_and_its_first_demotion_is_no_relapse()
    {
        var rule = new FailoverRule("a", Tick);
        rule.StandBy(["b", "c"]);
        Assert.Equal(["a"], rule.Announced);

        Assert.Equal(20, TicksUntilReturn(rule));
        Assert.Empty(rule.Announced);

        rule.Adopt(new Demotions(rule.Newest.Version + 1, [new("a", "A test.")]));
        Assert.Equal(FailoverRule.MinProbation, TicksUntilReturn(rule));
    }

    [Fact]
    public void A_silo_does_not_stand_by_if_that_would_overfill_the_list()
    {
        Demote("c");
        var rule = new FailoverRule("b", Tick);
        rule.Adopt(_rule.Newest);

        rule.StandBy(["a", "c"]);

        Assert.Same(_rule.Newest, rule.Newest);
    }

    [Fact]
    public void A_joining_silo_replaces_its_predecessor_on_the_list_and_is_announced_until_it_is_active()
    {
        Demote("c");
        var successor = new FailoverRule("d", Tick);
        successor.Adopt(_rule.Newest);
        successor.StandBy(["a", "b"]);

        _rule.Adopt(successor.Newest);
        _rule.Tick(["b"], Sound, Tick);
        Assert.Equal(("", "d"), (Demoted, string.Concat(_rule.Announced)));

        _rule.Tick(["b", "d"], Sound, Tick);
        Assert.Equal(("d", ""), (Demoted, string.Concat(_rule.Announced)));
    }

    [Fact]
    public void A_silo_that_stands_by_first_leads_after_ten_seconds_even_if_a_standby_never_catches_up()
    {
        var rule = new FailoverRule("a", Tick);
        rule.StandBy(["b", "c"]);
        var lagging = Sound with { FollowsAll = false };
        rule.Tick(["b", "c"], lagging, Tick);
        Assert.True(rule.IsStandingBy);

        Assert.Equal(99, TicksUntilReturn(rule, lagging));
    }

    [Fact]
    public void A_silo_that_stands_by_first_takes_over_from_the_only_other_one()
    {
        var rule = new FailoverRule("a", Tick);
        rule.StandBy(["b"]);
        for (var i = 0; i < 4; i++)
        {
            rule.Tick(["b"], Sound, Tick);
            rule.Failed("b");
        }

        Assert.Equal("b", Assert.Single(rule.Demoted).Silo);
    }

    [Fact]
    public void A_silo_that_is_left_alone_while_it_stands_by_lets_the_next_one_stand_by()
    {
        var rule = new FailoverRule("a", Tick);
        rule.StandBy(["b"]);
        rule.Tick(["b"], Sound, Tick);
        rule.Tick([], Sound, Tick);

        var next = new FailoverRule("c", Tick);
        next.Adopt(rule.Newest);
        next.StandBy(["a"]);
        rule.Adopt(next.Newest);
        rule.Tick(["c"], Sound, Tick);

        Assert.Equal(new Demotion("c", Demotion.JustStarted), Assert.Single(rule.Demoted));
    }

    [Fact]
    public void A_silent_silo_replaces_one_that_has_just_started_after_five_ticks()
    {
        _rule.Adopt(new Demotions(1, [new("b", Demotion.JustStarted)]));
        Pass(5, "b");
        Assert.Equal("b", Demoted);

        Pass(1, "b");
        Assert.Equal("c", Demoted);
    }

    [Theory]
    [InlineData(true, "a")]
    [InlineData(false, "b")]
    public void A_stuck_silo_replaces_one_that_has_just_started_after_two_limits_if_that_one_is_fit(bool isFit, string demoted)
    {
        _rule.Adopt(new Demotions(1, [new("b", Demotion.JustStarted)]));
        _rule.Answered("b", new Heartbeat(_rule.Newest, isFit, default), TimeSpan.Zero, default);

        Pass(1, "bc", Sound with { LongestTurn = 11 * Tick });

        Assert.Equal(demoted, Demoted);
    }

    private static int TicksUntilReturn(FailoverRule rule, ShardsHealth? shards = null)
    {
        var ticks = 0;
        do
        {
            rule.Tick(["b", "c"], shards ?? Sound, Tick);
            rule.Answered("b", new Heartbeat(rule.Newest, true, default), TimeSpan.Zero, default);
            rule.Answered("c", new Heartbeat(rule.Newest, true, default), TimeSpan.Zero, default);
            ticks++;
        }
        while (rule.IsDemoted && ticks < 10 * FailoverRule.MinProbation);

        return ticks;
    }

    private void Demote(string silo) => _rule.Adopt(new Demotions(_rule.Newest.Version + 1, [new(silo, "A test.")]));

    /// <param name="ticks">How many ticks.</param>
    /// <param name="answering">A letter for each silo that answers after each tick.</param>
    /// <param name="shards">The state of this silo's shards; null for sound ones.</param>
    /// <param name="canTakeOver">The answer of the others.</param>
    private void Pass(int ticks, string answering, ShardsHealth? shards = null, bool canTakeOver = true)
    {
        for (var i = 0; i < ticks; i++)
        {
            _rule.Tick(["b", "c"], shards ?? Sound, Tick);
            foreach (var silo in answering)
            {
                _rule.Answered($"{silo}", new Heartbeat(_rule.Newest, canTakeOver, default), TimeSpan.Zero, default);
            }
        }
    }
}
