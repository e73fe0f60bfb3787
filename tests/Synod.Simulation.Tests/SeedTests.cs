using System.Text.Json;
using Synod.SeededBugs;

namespace Synod.Simulation.Tests;

/// <summary>The production code under thousands of schedules.</summary>
public class SeedTests
{
    public static TheoryData<ulong> Repeated => Effort.IsFull ? [3, 7, 1_000_003] : [7];

    [Fact]
    public void The_first_seeds_find_nothing_and_each_is_another_run() =>
        Assert.Equal(Effort.Of(3, 10), Seeds.AssertFindNothing(new RunOptions(1), last: Effort.Of(3, 10)).Distinct().Count());

    [Fact]
    [Trait("Tier", "Thorough")]
    public Task More_seeds_find_nothing() => Seeds.AssertFindNothingAsync(SimulationKind.Ledger, 11, 2_000);

    [Fact]
    [Trait("Tier", "Thorough")]
    public async Task The_list_for_the_weekly_workflow_has_every_simulation()
    {
        var listed = JsonSerializer.Deserialize<string[]>(await Seeds.AssertSucceedsAsync("--list"))!;

        Assert.Distinct(listed);
        Assert.All(Enum.GetValues<SimulationKind>(), kind => Assert.Contains(Simulations.Of(kind).Flag, listed));
    }

    [Fact]
    public void A_ticking_clock_gives_another_run_that_repeats_too()
    {
        var ticking = new RunOptions(1) { IsTicking = true };

        var hashes = Seeds.AssertFindNothing(ticking, last: 1);

        Assert.Equal(hashes, Seeds.AssertFindNothing(ticking, last: 1));
        Assert.NotEqual(hashes, Seeds.AssertFindNothing(new RunOptions(1), last: 1));
    }

    [Fact]
    [Trait("Tier", "Long")]
    public void No_simulation_finds_anything_with_a_ticking_clock() => Assert.All(
        Simulations.All, one => Seeds.AssertFindNothing(new RunOptions(1, one.Kind) { IsTicking = true }, last: Effort.Of(1, 5)));

    [Fact]
    public void Undecided_histories_are_counted_and_fail_the_campaign()
    {
        using var said = new StringWriter();

        Assert.False(new Campaign(said) { First = new(1) { HistorySteps = 1 }, Runs = 2 }.Run());

        Assert.Contains("2 runs, 0 failed", said.ToString(), StringComparison.Ordinal);
        Assert.Matches("[1-4] of [2-4] histories undecided: FAILED", said.ToString());
    }

    [Theory]
    [MemberData(nameof(Repeated))]
    public void The_same_seed_is_the_same_run(ulong seed)
    {
        var first = Simulation.Run(new RunOptions(seed) { KeepTranscript = true });
        var second = Simulation.Run(new RunOptions(seed) { KeepTranscript = true });

        Assert.Equal(first.Transcript.Lines, second.Transcript.Lines);
        Assert.Equal(first.Transcript.Hash, second.Transcript.Hash);
        Assert.Equal(first.Steps, second.Steps);
    }

    [Fact]
    public void A_transcript_has_the_same_hash_whether_its_lines_are_kept_or_not_and_on_whichever_thread()
    {
        string other = "";
        var thread = new Thread(() => other = Simulation.Run(new RunOptions(11)).Transcript.Hash);
        thread.Start();
        var kept = Simulation.Run(new RunOptions(11) { KeepTranscript = true });
        thread.Join();

        Assert.Equal(kept.Transcript.Hash, other);
        Assert.NotEmpty(kept.Transcript.Lines);
    }

    [Fact]
    public void Every_class_of_faults_can_be_left_out()
    {
        var drawn = FaultMix.Draw(new SimRandom(5), acceptors: 5);

        var none = FaultMix.Without.Values.Aggregate(drawn, (mix, without) => without(mix));

        Assert.NotEqual(FaultMix.None, drawn);
        Assert.Equal(FaultMix.None, none);
    }

    [Fact]
    public void Without_faults_every_call_is_answered()
    {
        var calm = new RunOptions(42) { Without = [.. FaultMix.Without.Keys] };

        var result = Simulation.Run(calm);

        Assert.Null(result.Failure);
        Assert.True(result.Answers > 10, $"{result.Answers} answers");
    }
}
