using Synod.Consensus;

namespace Synod.Engine.Tests;

/// <summary>The check of acceptors that get no writes.</summary>
public class QuorumCheckTests
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    private readonly ManualTime _time = new();
    private readonly Acceptor[] _acceptors = [new(), new(), new()];

    [Fact]
    public async Task One_of_three_may_be_silent_and_two_may_not()
    {
        var check = new QuorumCheck([_acceptors[0], null, _acceptors[2]], Timeout, _time);
        Assert.Null(await check.FindProblemAsync(default));
        Assert.Equal([null, "Acceptor 2 is lost.", null], await check.FindProblemsAsync(default));

        _acceptors[0].Answer = Task.FromException(new StoreException("The table is gone."));
        _time.Advance(TimeSpan.FromSeconds(1));

        var problem = await check.FindProblemAsync(default);
        Assert.Equal(UnavailableReason.NoQuorum, problem!.Reason);
        Assert.Contains("The table is gone.", problem.Message, StringComparison.Ordinal);
        Assert.Contains("Acceptor 2 is lost.", problem.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_acceptor_whose_record_is_damaged_answers()
    {
        _acceptors[0].Answer = Task.FromException(new CorruptRecordException("Its checksum does not match."));

        Assert.Equal([null], await new QuorumCheck(_acceptors[..1], Timeout, _time).FindProblemsAsync(default));
    }

    [Fact]
    public async Task However_many_ask_an_acceptor_is_read_once_a_second()
    {
        var check = new QuorumCheck(_acceptors, Timeout, _time);
        for (var i = 0; i < 100; i++)
        {
            Assert.Equal([null, null, null], await check.FindProblemsAsync(default));
        }

        _time.Advance(TimeSpan.FromSeconds(1));
        await check.FindProblemsAsync(default);

        Assert.All(_acceptors, acceptor => Assert.Equal(2, acceptor.Reads));
    }

    [Fact]
    public async Task A_disk_that_hangs_is_named_and_not_asked_again_before_it_answers()
    {
        var check = new QuorumCheck(_acceptors[..1], Timeout, _time);
        var disk = new TaskCompletionSource();
        _acceptors[0].Answer = disk.Task;
        _acceptors[0].IsDeaf = true;

        var first = check.FindProblemAsync(default).AsTask();
        await _acceptors[0].Asked;
        _time.Advance(Timeout);
        Assert.Equal(UnavailableReason.NoQuorum, (await first)!.Reason);
        _time.Advance(TimeSpan.FromHours(1));
        Assert.Equal(["Acceptor 1 did not answer in 5 s."], await check.FindProblemsAsync(default));
        Assert.Equal(1, _acceptors[0].Reads);

        disk.SetResult();
        _acceptors[0].Answer = Task.CompletedTask;
        await Simulated.RepeatAsync(async () => await check.FindProblemAsync(default) is null);
    }

    private sealed class Acceptor : IAcceptor
    {
        private readonly TaskCompletionSource _asked = new();

        public Task Answer { get; set; } = Task.CompletedTask;

        /// <summary>True to ignore the cancellation token, as a disk does.</summary>
        public bool IsDeaf { get; set; }

        public int Reads { get; private set; }

        public Task Asked => _asked.Task;

        public async ValueTask<IReadOnlyList<SlotState>> ReadAsync(Slot first, int limit, CancellationToken cancellationToken)
        {
            Reads++;
            _asked.TrySetResult();
            await Answer.WaitAsync(IsDeaf ? default : cancellationToken);
            return [];
        }

        public ValueTask<SlotAnswer> HandleAsync(SlotRequest request, CancellationToken cancellationToken) =>
            throw new NotSupportedException("Nobody who looks whether it is there votes.");
    }
}
