namespace Synod.Engine.Tests;

/// <summary>Silos that lose their way to the store, and keep the list of silos that they last read. A letter names a silo.</summary>
public class CutOffSilosTests
{
    // Twenty seconds, and a tick each for the report and the decision to travel.
    private const int UntilLeftOut = 202;

    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(100);

    private readonly Dictionary<char, Silo> _silos = [];
    private string _members = "";

    [Theory]
    [InlineData(1)]
    [InlineData(UntilLeftOut)]
    public void A_cut_off_silo_stays_out_when_another_dies(int ticksLater)
    {
        Start("abc");
        _silos['c'].Failure = "One of its shards was stuck in a block.";
        Cut("c");
        Pass(ticksLater);
        Assert.Equal("c", DemotedAt('a'));

        _silos.Remove('b');
        Pass(3);
        Assert.Equal("bc", DemotedAt('a'));

        _members = "ac";
        Pass(10_000);
        Assert.Equal("c", DemotedAt('a'));
    }

    [Fact]
    public void A_silo_that_was_cut_off_alone_gives_way_to_a_successor_that_it_does_not_know()
    {
        Start("a");
        Cut("a");
        Pass(1_000);

        Start("b");
        Pass(UntilLeftOut - FailoverRule.WarmUpTicks);

        Assert.Equal(new Demotion("a", "It did not reach a majority of the acceptors."), Assert.Single(_silos['b'].Rule.Demoted));
        Assert.True(_silos['a'].Rule.IsLeftOut);
    }

    [Fact]
    public void One_silo_leads_all_shards_while_most_are_cut_off_and_they_return_after_a_rest()
    {
        Start("abcde");
        Cut("bcde");
        Pass(UntilLeftOut - 3);
        Assert.Equal("", DemotedAt('a'));

        Pass(3);
        Assert.All("abcde", silo => Assert.Equal("bcde", DemotedAt(silo)));

        Cut("");
        Pass(FailoverRule.MinProbation - 1);
        Assert.Equal("bcde", DemotedAt('a'));

        Pass(2);
        Assert.All("abcde", silo => Assert.Equal("", DemotedAt(silo)));
    }

    [Fact]
    public void An_outage_of_all_silos_moves_no_shard_even_if_one_recovers_first()
    {
        Start("abc");
        Cut("abc");
        Pass(1_000);
        Cut("bc");
        Pass(190);
        Assert.Equal("", DemotedAt('a'));

        Cut("");
        Pass(1);
        Assert.All("abc", silo => Assert.Equal("", DemotedAt(silo)));
    }

    [Fact]
    public void A_silo_with_a_fault_leads_if_all_others_are_cut_off()
    {
        Start("abc");
        _silos['a'].Failure = "The disk is full.";
        Pass(2);
        Assert.Equal("a", DemotedAt('b'));

        Cut("bc");
        Pass(UntilLeftOut);

        Assert.All("abc", silo => Assert.Equal("bc", DemotedAt(silo)));
    }

    [Fact]
    public void A_failing_silo_steps_down_beside_a_cut_off_one()
    {
        Start("abc");
        Cut("c");
        Pass(UntilLeftOut);

        _silos['a'].Failure = "The disk is full.";
        Pass(1);

        Assert.Equal("ac", DemotedAt('b'));
    }

    [Fact]
    public void A_silo_that_is_left_out_returns_without_a_rest_if_no_other_has_a_majority()
    {
        Start("ab");
        Cut("b");
        Pass(UntilLeftOut);

        _silos['b'].Failure = "The disk is full.";
        Cut("a");
        Pass(UntilLeftOut + 1);

        Assert.All("ab", silo => Assert.Equal("a", DemotedAt(silo)));
    }

    [Fact]
    public void The_end_of_an_outage_is_sent_for_a_while_and_again_to_a_silo_that_has_missed_it()
    {
        Start("ab");
        Cut("b");
        Pass(UntilLeftOut);
        var (rule, stale) = (_silos['a'].Rule, _silos['a'].Rule.Beat(default));
        Cut("");
        Pass(3 * FailoverRule.MinProbation);
        Assert.Empty(rule.Beat(default).Outages);

        rule.Adopt(stale);

        Assert.Equal("", DemotedAt('a'));
        Assert.Equal([new SiloOutage("b", 1, OutageStage.Ended)], rule.Beat(default).Outages);
    }

    private string DemotedAt(char silo) => string.Concat(_silos[silo].Rule.Demoted.Select(one => one.Silo).Order(StringComparer.Ordinal));

    private void Start(string names)
    {
        _members += names;
        foreach (var name in names)
        {
            _silos[name] = new Silo(new FailoverRule($"{name}", Tick));
        }

        Pass(FailoverRule.WarmUpTicks);
    }

    // All other silos reach the store.
    private void Cut(string names)
    {
        foreach (var (name, silo) in _silos)
        {
            silo.IsCutOff = names.Contains(name, StringComparison.Ordinal);
        }
    }

    private void Pass(int ticks)
    {
        for (var i = 0; i < ticks; i++)
        {
            foreach (var (name, silo) in _silos)
            {
                silo.Members = silo.IsCutOff ? silo.Members : _members;
                var others = silo.Members.Where(other => other != name).ToList();
                var health = new ShardsHealth(silo.Failure, default, FollowsAll: true) { LacksMajority = silo.IsCutOff };
                silo.Rule.Tick([.. others.Select(other => $"{other}")], health, Tick);
                others.ForEach(other => Beat(name, other));
            }
        }
    }

    private void Beat(char from, char to)
    {
        var sender = _silos[from].Rule;
        if (!_silos.TryGetValue(to, out var receiver))
        {
            sender.Failed($"{to}");
            return;
        }

        receiver.Rule.Adopt(sender.Beat(default));
        sender.Answered($"{to}", receiver.Rule.Beat(default), TimeSpan.Zero, default);
    }

    private sealed record Silo(FailoverRule Rule)
    {
        public string Members { get; set; } = "";

        public bool IsCutOff { get; set; }

        public string? Failure { get; set; }
    }
}
