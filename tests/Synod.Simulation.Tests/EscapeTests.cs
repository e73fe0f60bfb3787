using Microsoft.Extensions.Logging.Abstractions;
using Synod.SeededBugs;
using Synod.Storage.Memory;

namespace Synod.Simulation.Tests;

/// <summary>A source of nondeterminism fails every run, not only the runs in which it makes a difference.</summary>
public sealed class EscapeTests
{
    private readonly World _world = new(1, keepTranscript: false);

    // A stack trace loses lines and frames when the runtime compiles a method anew: two runs of a seed would differ.
    [Fact]
    public void A_stack_trace_in_the_transcript_is_seen()
    {
        var result = new CommandResult.Failed(Thrown(new StoreException("The disk is full.")));

        _world.Log($"server-1 > client-1 {result}");

        Assert.Equal(Checkers.Deterministic, _world.Failure?.Checker);
        Assert.Contains(nameof(Thrown), _world.Failure?.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void An_exception_without_its_stack_trace_and_a_line_break_are_no_harm()
    {
        _world.Log($"server-1: {new StoreException("The disk is full.")}");
        _world.Log("two\nlines");

        Assert.Null(_world.Failure);
    }

    [Fact]
    public void A_call_from_another_thread_is_detected_and_named()
    {
        _world.Schedule(TimeSpan.Zero, null, () =>
        {
            var thread = new Thread(ComeFromElsewhere);
            thread.Start();
            thread.Join();
        });

        _world.Step();

        Assert.Equal(Checkers.Deterministic, _world.Failure?.Checker);
        Assert.Contains(nameof(ComeFromElsewhere), _world.Failure?.Message, StringComparison.Ordinal);
    }

    // The continuation of a cancelled delay is queued to the thread pool, even one that is to run in place.
    [Fact]
    public void A_shard_that_ends_while_it_pauses_stays_on_its_scheduler()
    {
        using var signer = new SimSigner(new SimRandom(1), () => FaultMix.None);
        var process = new SimProcess(_world, "server-1", 1);

        // The shard's only acceptor is lost, so the shard fails and pauses.
        var ledgers = new LocalLedgers(
            new HostPorts([null], new MemoryShardIndex(), signer, new SimEntropy(new SimRandom(2)), process.Time, "simulation.example"),
            new ShardOptions(),
            NullLoggerFactory.Instance);
        var hasEnded = false;
        process.Run(async () =>
        {
            var starting = ledgers.StartAsync(CancellationToken.None);
            await process.PassAsync(TimeSpan.FromMilliseconds(1));
            await ledgers.DisposeAsync();
            await Assert.ThrowsAsync<UnavailableException>(() => starting);
            hasEnded = true;
        });

        Assert.True(_world.RunUntil(() => hasEnded, TimeSpan.FromMinutes(1)), _world.Failure?.Message);
    }

    private void ComeFromElsewhere() => _world.Log("Here I am.");

    private static StoreException Thrown(StoreException e)
    {
        try
        {
            throw e;
        }
        catch (StoreException thrown)
        {
            return thrown;
        }
    }
}
