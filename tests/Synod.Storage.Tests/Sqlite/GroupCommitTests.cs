using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Storage.Contract;
using VoteCommit = Synod.Storage.Sqlite.GroupCommit<Synod.Storage.Sqlite.SlotChange, Synod.Engine.Ports.SlotWrite>;

namespace Synod.Storage.Sqlite.Tests;

/// <summary>Votes that come while the file is busy are committed together, and each is answered for itself.</summary>
public sealed class GroupCommitTests : IAsyncLifetime
{
    private static readonly AcceptorIdentity Identity = new(new string('a', 32), 1, 1);

    private readonly Scratch _scratch = new();
    private readonly List<long[]> _commits = [];
    private SqliteFile _file = null!;

    private string Path => _scratch["acceptor-1.db"];

    public Task InitializeAsync()
    {
        SqliteSlotStore.Create(Path, Identity);
        _file = DatabaseFile.Open(Path, Identity.ToFileIdentity(), SqliteSlotStore.Options);
        return Task.CompletedTask;
    }

    public async Task DisposeAsync()
    {
        await _file.DisposeAsync();
        _scratch.Delete();
    }

    [Fact]
    public async Task The_votes_of_a_blocking_thread_share_one_commit_on_that_thread()
    {
        var writers = new List<int>();
        var votes = new VoteCommit(_file, (session, changes) =>
        {
            writers.Add(Environment.CurrentManagedThreadId);
            return Commit(session, changes);
        });

        var own = await Task.Factory.StartNew(
            () =>
            {
                BlockingThread.Run(() => Task.WhenAll(Enumerable.Range(1, 3).Select(number => WriteAsync(votes, number))));
                return Environment.CurrentManagedThreadId;
            },
            default, TaskCreationOptions.LongRunning, TaskScheduler.Default);

        Assert.Equal([1, 2, 3], Assert.Single(_commits));
        Assert.Equal([own], writers);
    }

    [Fact]
    public async Task Queued_votes_share_one_commit()
    {
        var votes = new VoteCommit(_file, Commit);
        var answers = await WhileBusyAsync(() => Enumerable.Range(1, 5).Select(number => WriteAsync(votes, number)).ToArray());

        Assert.Equal(["1", "2", "3", "4", "5"], (await Task.WhenAll(answers)).Select(write => write.Version.Value));
        Assert.Equal([1, 2, 3, 4, 5], Assert.Single(_commits));

        await WriteAsync(votes, 6);
        Assert.Equal([6], _commits[1]);
    }

    [Fact]
    public async Task One_that_fails_fails_alone()
    {
        var votes = new VoteCommit(_file, (session, changes) => changes.Any(change => change.Number == 2)
            ? throw new StoreException("no room for 2") : Commit(session, changes));
        var answers = await WhileBusyAsync(() => Enumerable.Range(1, 3).Select(number => WriteAsync(votes, number)).ToArray());

        Assert.True((await answers[0]).Written && (await answers[2]).Written);
        Assert.Equal("no room for 2", (await Assert.ThrowsAsync<StoreException>(() => answers[1])).Message);
        Assert.Equal([[1], [3]], _commits);
    }

    [Fact]
    public async Task A_write_that_is_given_up_before_it_begins_is_left_out()
    {
        var votes = new VoteCommit(_file, Commit);
        using var limit = new CancellationTokenSource();
        var answers = await WhileBusyAsync(() =>
        {
            var all = Enumerable.Range(1, 3).Select(number => WriteAsync(votes, number, number < 3 ? limit.Token : default)).ToArray();
            limit.Cancel();
            return all;
        });

        Assert.True((await answers[2]).Written);
        await Assert.ThrowsAsync<TaskCanceledException>(() => answers[0]);
        await Assert.ThrowsAsync<TaskCanceledException>(() => answers[1]);
        Assert.Equal([3], Assert.Single(_commits));
    }

    [Fact]
    public async Task Writes_that_are_given_up_do_not_pile_up_while_the_disk_hangs()
    {
        var votes = new VoteCommit(_file, Commit);
        using var end = new ManualResetEventSlim();
        var hanging = _file.WriteAsync(_ => end.Wait(Timeout.Infinite), default).AsTask();

        var writes = Enumerable.Range(0, 100).Select(number => WriteAsync(votes, number, new CancellationToken(canceled: true))).ToArray();

        // The first one waits to commit for all.
        await Assert.ThrowsAsync<TaskCanceledException>(() => Task.WhenAll(writes[1..90]));
        end.Set();
        await hanging;
    }

    [Fact]
    public async Task Queued_votes_fail_when_the_file_is_closed()
    {
        var votes = new VoteCommit(_file, Commit);
        var closed = Task.CompletedTask;
        var answers = await WhileBusyAsync(() =>
        {
            closed = _file.DisposeAsync().AsTask();
            return Enumerable.Range(1, 3).Select(number => WriteAsync(votes, number)).ToArray();
        });

        await closed;
        foreach (var answer in answers)
        {
            await Assert.ThrowsAsync<ObjectDisposedException>(() => answer);
        }

        Assert.Empty(_commits);
    }

    [Fact]
    public async Task A_store_that_is_used_by_many_at_once_answers_each_for_its_own_slot()
    {
        // Some values are too large for their file, some slots are taken, and the rest is written.
        var room = new ValueOptions(MinBytes: 1_000, RoomBytes: 5_000);
        await using (var store = SqliteSlotStore.Open(Path, Identity, SqliteSlotStore.Options, room))
        {
            await store.WriteAsync(Sample.Shard, new Slot(7), Sample.Voted(99), SlotVersion.None, default);
            var writes = Enumerable.Range(1, 60).Select(slot => (Slot: slot, Write: store.WriteAsync(
                Sample.Shard, new Slot((ulong)slot), Sample.Voted((uint)slot, slot % 10 == 0 ? 2_000 : 100), SlotVersion.None, default)
                .AsTask())).ToArray();
            foreach (var (slot, write) in writes)
            {
                if (slot % 10 == 0)
                {
                    Assert.Contains("full", (await Assert.ThrowsAsync<StoreException>(() => write)).Message, StringComparison.Ordinal);
                }
                else
                {
                    Assert.Equal(slot != 7, (await write).Written);
                }
            }
        }

        await using var again = SqliteSlotStore.Open(Path, Identity);
        for (var slot = 1; slot <= 60; slot++)
        {
            var expected = slot == 7 ? Sample.Voted(99) : slot % 10 == 0 ? null : Sample.Voted((uint)slot, 100);
            Assert.Equal(expected, (await again.ReadAsync(Sample.Shard, new Slot((ulong)slot), default))?.State);
        }
    }

    private SlotWrite[] Commit(SqliteSession session, IReadOnlyList<SlotChange> changes)
    {
        _commits.Add([.. changes.Select(change => change.Number)]);
        return [.. changes.Select(change => new SlotWrite(true, new SlotVersion($"{change.Number}")))];
    }

    private static Task<SlotWrite> WriteAsync(VoteCommit votes, int number, CancellationToken cancellationToken = default) =>
        votes.WriteAsync(new SlotChange(Sample.Shard, number, SlotState.Empty, null), cancellationToken).AsTask();

    // Starts an operation while another connection writes to the file.
    private async Task<T> WhileBusyAsync<T>(Func<T> begin)
    {
        using var end = new ManualResetEventSlim();
        var busy = _file.WriteAsync(
            _ =>
            {
                end.Wait();
                return true;
            },
            default).AsTask();
        var begun = begin();
        end.Set();
        await busy;
        return begun;
    }
}
