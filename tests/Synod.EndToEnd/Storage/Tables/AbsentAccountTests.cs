using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Synod.Consensus;
using Synod.Engine.Access;
using Synod.Engine.Hosts;
using Synod.Engine.Ledgers;
using Synod.Engine.Ports;
using Synod.Hosting;
using Synod.Ledger;
using Synod.Runtime;
using Synod.Storage.Contract;

namespace Synod.Storage.Tables.Tests;

/// <summary>A store with a home on three accounts, of which one is away.</summary>
public sealed class AbsentAccountTests : IDisposable
{
    private static readonly Permission[] May = [new(Right.Read, null, null)];

    private readonly MemoryAccount _home = new("a");
    private readonly MemoryAccount _second = new("b");
    private readonly MemoryAccount _third = new("c");
    private readonly FakeTimeProvider _clock = new();
    private readonly Scratch _scratch = new();
    private readonly PemCheckpointSigner _signer;

    public AbsentAccountTests() => _signer = SigningKeyFile.Open(_scratch["signing.key"], storeIsNew: true);

    private MemoryBackend Accounts => new([_home, _second, _third]);

    public void Dispose()
    {
        _signer.Dispose();
        _scratch.Dispose();
    }

    [Fact]
    public async Task A_format_that_a_poll_has_shown_needs_no_home()
    {
        var store = await OpenAsync();
        var gate = new FormatGate(store.Format, _clock);
        await (await OpenAsync()).Format.RaiseAsync(13, default);
        await store.Sets.RefreshAsync(default);
        _home.Refuses = true;

        await gate.RaiseAsync(new StoreFeature(13, "a payment"), default);

        Assert.True(await gate.HasAsync(13, default));
    }

    [Fact]
    public async Task A_raise_waits_for_no_copy_and_a_poll_mends_them()
    {
        var store = await OpenAsync();
        _second.Hangs = true;
        _third.Refuses = true;
        Assert.True(store.Format.RaiseAsync(13, default).AsTask().IsCompletedSuccessfully);

        _third.Refuses = false;
        await store.Sets.RefreshAsync(default);

        Assert.Equal((13L, 12L, 13L), (_home.Format, _second.Format, _third.Format));
    }

    [Fact]
    public async Task A_new_home_gets_the_highest_format_of_the_copies()
    {
        var store = await OpenAsync();
        _second.Refuses = true;
        await store.Format.RaiseAsync(13, default);
        _second.Refuses = false;
        var fresh = new MemoryAccount("d");

        await SharedTables.MoveHomeAsync(new MemoryBackend([_second, _third, fresh]), ["b", "c"], "d", lost: 1, default);

        Assert.Equal((12L, 13L), (_second.Format, fresh.Format));
    }

    [Fact]
    public async Task A_new_home_admits_nobody_since_only_the_lost_one_knew_of_keys()
    {
        await OpenAsync();
        var accounts = new MemoryBackend([_second, _third, new MemoryAccount("d")]);
        await SharedTables.MoveHomeAsync(accounts, ["b", "c"], "d", lost: 1, default);

        var access = new AccessControl(new CryptographicEntropy(), _clock);
        await access.OpenAsync((await SharedTables.OpenToChangeAsync(accounts, ["d", "b", "c"], null, default)).Access, default);
        await access.EnsureFirstAsync(AccessKey.HashOf("revoked in the lost account"), default);

        Assert.True(access is { IsClosed: false, Keys.Keys: [] });
    }

    [Fact]
    public async Task The_advice_on_a_lost_home_says_to_keep_the_new_one()
    {
        var places = (await OpenAsync()).Sets.Plan.Acceptors;
        var accounts = new MemoryBackend([_second, _third, new MemoryAccount("d")]);
        await SharedTables.MoveHomeAsync(accounts, ["b", "c"], "d", lost: 1, default);

        var sets = (await SharedTables.OpenToChangeAsync(accounts, ["d", "b", "c"], null, default)).Sets;

        Assert.StartsWith($"Keep '{sets.Describe(places[0])}'", sets.AdviceOn(places[0]), StringComparison.Ordinal);
        Assert.Contains("delete the account", sets.AdviceOn(places[1]), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Further_accounts_get_the_format_of_the_first()
    {
        var store = await OpenAsync(["a"]);
        Assert.Equal((12L, false), (_home.Format, store.Sets.OutlivesHome));

        await (await SharedTables.OpenToChangeAsync(Accounts, ["a"], null, default)).Sets.RequestChangeAsync([], ["b", "c"], default);

        Assert.Equal((12L, 12L, 12L), (_home.Format, _second.Format, _third.Format));
    }

    [Fact]
    public async Task The_plan_gets_no_secret_of_an_account_that_is_named_or_that_stays()
    {
        await OpenAsync();
        var sets = (await SharedTables.OpenToChangeAsync(Accounts, ["a", "b;secret", "c"], null, default)).Sets;

        var plan = await sets.RequestChangeAsync([2, 3], [null, "c;secret"], default);

        Assert.Equal(["b", "c"], plan.Incoming.Select(place => place.At));
    }

    [Fact]
    public async Task The_key_log_is_changed_and_followed_without_the_home()
    {
        var access = await OpenKeysAsync();
        var (key, _) = (await access.CreateAsync("shop", May, default))!.Value;
        await access.MoveAsync(default);
        var other = await OpenKeysAsync();
        _home.Refuses = true;

        // The read after a failed one also asks for the plan.
        _second.Refuses = true;
        await Assert.ThrowsAsync<StoreException>(() => other.RefreshAsync(default));
        _clock.Advance(2 * Timeouts.KeyLog);
        Assert.False(other.Admits(key.Hash));
        _second.Refuses = false;
        await other.RefreshAsync(default);
        Assert.True(other.Admits(key.Hash));

        Assert.True(await access.RevokeAsync("shop", default));
        await other.RefreshAsync(default);
        Assert.False(other.Admits(key.Hash));
        await Assert.ThrowsAsync<StoreException>(() => access.ForgetAsync("shop", default));
    }

    [Fact]
    public async Task A_serving_process_moves_the_keys_so_that_they_can_be_revoked_without_the_home()
    {
        using var stop = new CancellationTokenSource();
        var access = await OpenKeysAsync();
        await access.CreateAsync("shop", May, default);

        var refreshing = access.KeepRefreshingAsync(_clock, NullLogger.Instance, stop.Token);
        await Eventually.TrueAsync(async () =>
        {
            _clock.Advance(access.Store!.Patience);
            return AccessKeys.IsMarker(await access.Store.ReadAsync(default));
        });
        await access.RefreshAsync(default);
        await stop.CancelAsync();
        await refreshing;
        _home.Refuses = true;

        Assert.True(await access.RevokeAsync("shop", default));
    }

    [Fact]
    public async Task Keys_in_the_home_are_refused_after_a_minute_without_it()
    {
        var access = await OpenKeysAsync();
        var (key, _) = (await access.CreateAsync("shop", May, default))!.Value;
        await access.RefreshAsync(default);
        _home.Refuses = true;

        await Assert.ThrowsAsync<StoreException>(() => access.RefreshAsync(default));
        Assert.True(access.Admits(key.Hash));
        _clock.Advance(2 * Timeouts.KeyLog);
        Assert.False(access.Admits(key.Hash));

        _home.Refuses = false;
        await access.RefreshAsync(default);
        Assert.True(access.Admits(key.Hash));
    }

    [Fact]
    public async Task Alarms_are_polled_while_the_home_hangs()
    {
        var sets = (await OpenAsync()).Sets;
        var alarm = new Alarm(LedgerName.Parse("bank"), new Slot(1), new Ballot(1, new ProposerId(1)), default);
        await sets.AlarmsOf(2)!.SetAsync(alarm, default);
        var watch = new AlarmWatch(sets, new ShardOptions(), new ProcessClock(_clock), _clock);
        _home.Hangs = true;

        var poll = watch.PollAsync(default);
        _clock.Advance(Timeouts.SpareAccount);
        await poll;

        Assert.Equal(alarm.Ledger, Assert.Single(watch.Armed));
    }

    [Fact]
    public async Task Without_the_home_a_search_for_changes_asks_for_a_look_at_every_ledger()
    {
        var sets = (await OpenAsync()).Sets;
        var note = new StoreNote("changes", 1, """{"From":0}""");
        await sets.AlarmsOf(2)!.WriteNoteAsync(note, default);
        _home.Refuses = true;

        Assert.Null(await ChangedLedgers.ReadAsync(sets, Timestamp.From(_clock.GetUtcNow()), TimeSpan.Zero, _clock, Assert.Fail, default));
    }

    [Fact]
    public async Task A_start_leaves_a_hanging_account_behind_and_it_votes_once_it_answers()
    {
        await OpenAsync();
        _third.Hangs = true;
        var opening = OpenAsync(["c", "b", "a"]);
        await Eventually.TrueAsync(() =>
        {
            _clock.Advance(Timeouts.SpareAccount);
            return opening.IsCompleted;
        });
        var sets = (await opening).Sets;
        var votes = sets.VotesOf(3)!;
        Assert.StartsWith("Acceptor 3 of 3 is lost until its account answers.", Assert.Single(sets.Warnings), StringComparison.Ordinal);
        Assert.Null(sets.AlarmsOf(3));

        _third.Hangs = false;

        Assert.True((await VoteAsync(votes)).Written);
        Assert.Empty(sets.Warnings);
        Assert.NotNull(sets.AlarmsOf(3));
    }

    [Theory]
    [InlineData(true, "does not hold it")]
    [InlineData(false, "the table does not exist")]
    public async Task An_account_that_returns_without_its_row_or_table_stays_lost(bool losesRow, string why)
    {
        await OpenAsync();
        _third.Refuses = true;
        var store = await OpenAsync();
        _third.Refuses = false;
        _third.HasVoteTable = losesRow;
        if (losesRow)
        {
            _third.LoseRows();
        }

        await Assert.ThrowsAsync<StoreException>(() => VoteAsync(store.Sets.VotesOf(3)!));
        _third.HasVoteTable = true;
        _clock.Advance(TimeSpan.FromMinutes(1));

        await Assert.ThrowsAsync<StoreException>(() => VoteAsync(store.Sets.VotesOf(3)!));
        await Assert.ThrowsAsync<StoreException>(() => store.VerifyAsync(3, default));
        Assert.Matches($"until the next start.*{why}", Assert.Single(store.Warnings));
    }

    [Fact]
    public async Task Silent_accounts_make_no_majority_for_a_start()
    {
        await OpenAsync();
        _second.Refuses = true;
        _third.Refuses = true;

        var refusal = await Assert.ThrowsAsync<TableStoreException>(() => OpenAsync());

        Assert.Contains("needs 2 to work", refusal.Message, StringComparison.Ordinal);
    }

    private static Task<SlotWrite> VoteAsync(ISlotStore votes) =>
        votes.WriteAsync(Sample.Shard, new Slot(1), Sample.Voted(1), SlotVersion.None, default).AsTask();

    private Task<SharedTables> OpenAsync(string[]? connections = null) =>
        HomeStore.OpenAsync(Accounts, connections ?? ["a", "b", "c"], _ => _signer, _clock);

    private async Task<AccessControl> OpenKeysAsync()
    {
        var access = new AccessControl(new CryptographicEntropy(), _clock);
        await access.OpenAsync((await OpenAsync()).Access, default);
        return access;
    }
}
