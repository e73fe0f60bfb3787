namespace Synod.Engine.Tests;

/// <summary>Three silos share their storage, which hangs for some or all of them. Only silo "a" has a block to write.</summary>
public class SharedStorageTests
{
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(100);
    private static readonly ShardOptions Options = new();

    private readonly Silo[] _silos = [new("a"), new("b"), new("c")];

    public SharedStorageTests() => Pass(FailoverRule.WarmUpTicks * Tick);

    private Silo Writer => _silos[0];

    private string Demoted => string.Concat(_silos.SelectMany(silo => silo.Rule.Demoted).Select(one => one.Silo).Distinct());

    [Theory]
    [InlineData(5.5)]
    [InlineData(30)]
    public void An_outage_for_all_demotes_no_silo_even_if_the_writer_is_the_last_to_recover(double seconds)
    {
        Array.ForEach(_silos, silo => silo.IsCutOff = true);
        Writer.IsStuck = true;
        Pass(TimeSpan.FromSeconds(seconds));
        Assert.Equal("", Demoted);

        Array.ForEach(_silos, silo => silo.IsCutOff = false);
        Pass(Options.AcceptorTimeout + (2 * Options.BackoffMax));
        Assert.Equal("", Demoted);

        Writer.IsStuck = false;
        Pass(Options.AcceptorTimeout);
        Assert.All(_silos, silo => Assert.True(silo.Rule.Beat(default).CanTakeOver));
        Assert.All(_silos, silo => Assert.False(silo.Rule.NeedsQuorumProbe));
    }

    [Fact]
    public void A_writer_that_alone_is_cut_off_steps_down_in_the_tick_in_which_its_write_fails()
    {
        Writer.IsCutOff = true;
        Writer.IsStuck = true;

        Pass(Options.AcceptorTimeout - Tick);
        Assert.Equal("", Demoted);

        Pass(Tick);
        Assert.Equal("a", Demoted);
    }

    [Fact]
    public void A_writer_that_stays_cut_off_after_an_outage_for_all_steps_down()
    {
        Array.ForEach(_silos, silo => silo.IsCutOff = true);
        Writer.IsStuck = true;
        Pass(TimeSpan.FromSeconds(30));

        Array.ForEach(_silos, silo => silo.IsCutOff = silo == Writer);
        Pass(2 * (Options.AcceptorTimeout + Tick));

        Assert.Equal("a", Demoted);
    }

    private void Pass(TimeSpan time)
    {
        for (var passed = TimeSpan.Zero; passed < time; passed += Tick)
        {
            foreach (var silo in _silos)
            {
                var others = _silos.Except([silo]).ToArray();
                silo.Rule.Tick([.. others.Select(other => other.Name)], silo.NextHealth(), Tick);
                foreach (var other in others)
                {
                    other.Rule.Adopt(silo.Rule.Beat(default));
                    silo.Rule.Answered(other.Name, other.Rule.Beat(default), TimeSpan.Zero, default);
                }
            }
        }
    }

    private sealed class Silo(string name)
    {
        private TimeSpan _turn;
        private TimeSpan _probeWait;

        public string Name => name;

        public FailoverRule Rule { get; } = new(name, Tick);

        /// <summary>True while its probes hang.</summary>
        public bool IsCutOff { get; set; }

        /// <summary>True while its shard does not get its block written.</summary>
        public bool IsStuck { get; set; }

        public ShardsHealth NextHealth()
        {
            _turn = IsStuck ? _turn + Tick : TimeSpan.Zero;
            _probeWait = IsCutOff && Rule.NeedsQuorumProbe ? _probeWait + Tick : TimeSpan.Zero;
            var failure = _turn >= Options.AcceptorTimeout ? "No majority of acceptors answers." : null;
            return new ShardsHealth(failure, _turn, FollowsAll: true) { QuorumWait = _probeWait }.Excuse(Options.AcceptorTimeout);
        }
    }
}
