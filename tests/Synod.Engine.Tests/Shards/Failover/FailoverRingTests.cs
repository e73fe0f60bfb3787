namespace Synod.Engine.Tests;

/// <summary>The decisions of one silo of twenty, tick by tick.</summary>
public class FailoverRingTests
{
    private const string Self = "10.0.0.1:0@1";

    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(100);
    private static readonly string[] Others = [.. Enumerable.Range(1, 19).Select(port => $"10.0.0.1:{port}@1")];
    private static readonly string[] Near = SiloRing.NeighboursOf(Self, Others);
    private static readonly string[] Far = [.. Others.Except(Near)];

    private readonly FailoverRule _rule = new(Self, Tick);
    private readonly List<string> _asked = [];
    private ShardsHealth _shards = new(null, default, FollowsAll: true);
    private string[] _silent = [];
    private string[] _unfit = [];
    private string[] _overdue = [];
    private TimeSpan _roundTrip;

    public FailoverRingTests() => Pass(FailoverRule.WarmUpTicks);

    private string[] Demoted => [.. _rule.Demoted.Select(one => one.Silo)];

    [Fact]
    public void Neighbours_watch_each_other_also_after_a_restart()
    {
        Assert.All(Near, silo => Assert.Contains(Self, SiloRing.NeighboursOf(silo, Others.Except([silo]).Append(Self))));
        Assert.Equal(Near, SiloRing.NeighboursOf("10.0.0.1:0@2", Others));
    }

    [Fact]
    public void One_roll_call_finds_all_silent_silos_and_the_further_ones_get_four_limits()
    {
        _silent = [.. Near[..2], .. Far[..3]];
        Pass(6);
        Assert.Equivalent(Near[..2], Demoted, strict: true);
        Assert.Single(_asked, Far[^1]);

        Pass(19);
        Assert.Equal(1, _rule.Newest.Version);
        Assert.Empty(_rule.ToReportUnready);

        Pass(1);
        Assert.Equivalent(_silent, Demoted, strict: true);
        Assert.Equal(2, _rule.Newest.Version);
    }

    [Fact]
    public void A_silo_that_hears_three_neighbours_and_no_others_accuses_none()
    {
        _silent = [Near[0], .. Far];
        Pass(50);

        Assert.Empty(Demoted);
        Assert.Equivalent(_silent, _rule.ToRefuseCallsFor, strict: true);
    }

    [Fact]
    public void A_neighbour_is_missed_while_it_is_silent_even_if_it_is_demoted()
    {
        _silent = [Near[0]];
        Pass(10);
        Assert.True(_rule.MissesNeighbour);

        _silent = [];
        Pass(1);
        Assert.False(_rule.MissesNeighbour);
    }

    [Fact]
    public void A_silo_without_a_quorum_repeats_its_roll_call_only_when_it_has_one_again()
    {
        (_silent, _shards) = ([Near[0]], _shards with { QuorumWait = Tick });
        Pass(50);
        Assert.Single(_asked, Far[0]);

        _shards = _shards with { QuorumWait = default };
        Pass(2);
        Assert.Equal(_silent, Demoted);
    }

    [Fact]
    public void Only_its_author_sends_a_list_to_all()
    {
        _silent = [Near[0]];
        Pass(6);
        Assert.Equal(Others, _rule.Recipients(isBeatDue: false, isListNew: true));

        _rule.Adopt(new Demotions(2, []));
        Assert.Equal(Near, _rule.Recipients(isBeatDue: false, isListNew: true));
    }

    [Fact]
    public void Silos_with_overdue_calls_are_asked_in_turn_and_once_in_ten_ticks()
    {
        _overdue = [Self, "10.0.0.9:1@1", .. Others];
        Pass(10);

        Assert.Equal(Far, _asked.Where(silo => !Near.Contains(silo)).OrderBy(silo => Array.IndexOf(Far, silo)));
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(2, false)]
    public void A_failing_silo_steps_down_beside_three_fit_neighbours(int unfit, bool stepsDown)
    {
        _unfit = Near[..unfit];
        Pass(1);
        _shards = _shards with { Failure = "The disk is full." };
        Pass(1);

        Assert.Equal(stepsDown, _rule.IsDemoted);
    }

    [Fact]
    public void A_further_silo_does_not_shorten_the_limit_under_load()
    {
        (_roundTrip, _overdue, _silent) = (2 * Tick, [Far[0]], [Far[0]]);
        Pass(2);

        Assert.Equal(16, _rule.TimeoutTicks);
    }

    private void Pass(int ticks)
    {
        _asked.Clear();
        for (var i = 0; i < ticks; i++)
        {
            _rule.Suspect(_overdue);
            _rule.Tick(Others, _shards, Tick);
            var recipients = _rule.Recipients(isBeatDue: true, isListNew: false);
            _asked.AddRange(recipients);
            foreach (var silo in recipients.Except(_silent))
            {
                _rule.Answered(silo, new Heartbeat(_rule.Newest, !_unfit.Contains(silo), default), _roundTrip, default);
            }
        }
    }
}
