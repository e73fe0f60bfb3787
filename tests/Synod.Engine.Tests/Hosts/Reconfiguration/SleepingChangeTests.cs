using Synod.Consensus;
using Synod.Ledger;
using static Synod.Engine.Tests.Machine;

namespace Synod.Engine.Tests;

/// <summary>A change of the acceptors wakes each sleeping ledger once, and trusts no stored head.</summary>
public sealed class SleepingChangeTests : IAsyncLifetime, IAsyncDisposable
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private static readonly LedgerName[] Tenants = [.. Enumerable.Range(10, 40).Select(i => LedgerName.Parse($"tenant-{i}"))];

    private readonly ChangingStore _store = new(1) { Options = new() { SleepAfter = Second } };

    // A waking is a prepare in the old set.
    private readonly List<(LedgerName Ledger, ChangeStage Stage)> _wakings = [];

    public Task InitializeAsync() => Task.CompletedTask;

    Task IAsyncLifetime.DisposeAsync() => DisposeAsync().AsTask();

    public ValueTask DisposeAsync() => _store.DisposeAsync();

    [Fact]
    public async Task Sleeping_ledgers_are_copied_without_a_waking_and_woken_once_to_bind_although_a_pass_fails()
    {
        var server = await StartAsleepAsync();
        var failures = 0;
        _store.BeforePlan = plan =>
        {
            if (plan.Stage == ChangeStage.Binding)
            {
                Assert.All(Tenants, tenant => Assert.NotNull(_store[2].Peek(new ShardKey(tenant, 0), 2)?.Vote));
            }

            if (plan.Stage == ChangeStage.None && ++failures < 5)
            {
                throw new StoreException("The plan cannot be written.");
            }
        };

        await _store.RequestChangeAsync([1], 1);
        await _store.UntilDoneAsync();

        Assert.Equal(Tenants.Select(tenant => (tenant, ChangeStage.Binding)), _wakings.OrderBy(one => one.Ledger.Value));
        await AssertNewSetIsWholeAsync(server);
    }

    [Theory]
    [InlineData(1UL)]
    [InlineData(9UL)]
    public async Task A_head_that_is_too_low_or_too_high_loses_no_block_and_stalls_nothing(ulong height)
    {
        var server = await StartAsleepAsync();
        await _store[1].Alarms.DeleteHeadAsync(Tenants[0], default);
        await _store[1].Alarms.RaiseHeadAsync(new SleepingHead(Tenants[0], height, default) { Due = Timestamp.Max }, default);

        await _store.RequestChangeAsync([1], 1);
        await _store.UntilDoneAsync();

        await AssertNewSetIsWholeAsync(server);
    }

    [Fact]
    public async Task The_new_set_has_the_notes_of_the_sweep_and_the_fence_before_the_change_ends()
    {
        await StartAsleepAsync();
        await _store[1].Alarms.WriteNoteAsync(new StoreNote(Fencing.SettingName, 1, "{}"), default);
        _store.BeforePlan = plan => _ = plan.Stage != ChangeStage.None ? plan : throw new StoreException("The change stays binding.");

        await _store.RequestChangeAsync([1], 1);
        await Simulated.UntilAsync(() => _store.Plan.Stage == ChangeStage.Binding);

        foreach (var name in new[] { SweepNote.Name, Fencing.SettingName })
        {
            var note = Assert.IsType<StoreNote>(await _store[1].Alarms.ReadNoteAsync(name, default));
            Assert.Equal(note, await _store[2].Alarms.ReadNoteAsync(name, default));
        }
    }

    [Fact]
    public async Task Another_process_shows_the_progress_of_a_change()
    {
        await StartAsleepAsync();
        _store[2].BeforeWrite = (shard, _, _) => shard.Ledger == Tenants[^1] ? throw new StoreException("No room.") : Task.CompletedTask;
        await _store.RequestChangeAsync([1], 1);
        await Simulated.AdvanceAsync(10 * Second);
        var other = _store.Open();

        await other.ShareProgressAsync(isInCharge: false, default);

        var copies = await new AcceptorCheck(other, Second, Simulated.Time).ReadAsync(default);
        Assert.Matches(@"changing to 2\. (1\d\d) of (?!\1)1\d\d blocks are copied\.$", copies.Verdict);
    }

    [Fact]
    public async Task Sixteen_ledgers_are_woken_at_a_time()
    {
        await StartAsleepAsync();
        var (note, mayWake) = (_store[1].BeforeWrite, new TaskCompletionSource());
        _store[1].BeforeWrite = async (shard, slot, state) =>
        {
            await note(shard, slot, state);
            await (Tenants.Contains(shard.Ledger) ? mayWake.Task : Task.CompletedTask);
        };

        await _store.RequestChangeAsync([1], 1);
        await Simulated.UntilAsync(() => _wakings.Count > 0);
        await Simulated.RunUntilIdleAsync();
        var atOnce = _wakings.Count;
        mayWake.SetResult();
        await _store.UntilDoneAsync();

        Assert.Equal(16, atOnce);
    }

    [Theory]
    [InlineData(ChangeStage.Copying)]
    [InlineData(ChangeStage.Binding)]
    public async Task A_damaged_ledger_is_named_and_the_others_are_copied_meanwhile(ChangeStage stage)
    {
        var server = await StartAsleepAsync();
        _store.BeforePlan = plan =>
        {
            if (plan.Stage == stage)
            {
                Flip();
            }
        };

        await _store.RequestChangeAsync([1], 1);
        await Simulated.AdvanceAsync(60 * Second);

        Assert.Equal(stage, _store.Plan.Stage);
        Assert.Contains("waits for the ledger 'tenant-10'", Assert.Single(server.Troubles).Text, StringComparison.Ordinal);
        Assert.All(Tenants[1..], tenant => Assert.NotNull(_store[2].Peek(new ShardKey(tenant, 0), 2)?.Vote));
        Assert.Equal(stage == ChangeStage.Binding ? Tenants.Length - 1 : 0, _wakings.Count);
        Flip();
        await _store.UntilDoneAsync();
        await AssertNewSetIsWholeAsync(server);

        void Flip() => _store[1].FlipBit(new ShardKey(Tenants[0], 0), new Slot(2), -1);
    }

    [Fact]
    public async Task Damage_in_the_acceptors_that_stay_holds_up_no_other_ledger()
    {
        var server = await _store.StartAsync(_store.Open(Second));
        await _store.RequestChangeAsync([], 2);
        await _store.UntilDoneAsync();

        // The oldest ledger stays awake, so its leader does not read the damaged votes.
        await server.CreateLedgerAsync(Bank, 1, default);
        await server.SubmitAsync(Bank, [Open("a", Overdraft.None)], default);
        await Task.WhenAll(Tenants.Select(tenant => server.CreateLedgerAsync(tenant, 1, default).AsTask()));
        await Simulated.AdvanceAsync(10 * Second);
        foreach (var acceptor in Enumerable.Range(1, 3))
        {
            _store[acceptor].FlipBit(new ShardKey(Bank, 0), new Slot(1), -1);
        }

        await _store.RequestChangeAsync([3], 1);
        await Simulated.AdvanceAsync(60 * Second);

        Assert.Contains(server.Troubles, trouble => trouble.Text.Contains("waits for the ledger 'bank'", StringComparison.Ordinal));
        Assert.All(Tenants, tenant => Assert.NotNull(_store[4].Peek(new ShardKey(tenant, 0), 1)?.Vote));
    }

    private async Task<LocalLedgers> StartAsleepAsync()
    {
        var server = await _store.StartAsync(_store.Open(Second));
        await server.CreateLedgerAsync(Bank, 1, default);
        foreach (var tenant in Tenants)
        {
            await server.CreateLedgerAsync(tenant, 1, default);
            await server.SubmitAsync(tenant, [Open("a", Overdraft.None)], default);
        }

        await Simulated.AdvanceAsync(10 * Second);
        Assert.Equal(2, server.Shards.Count());
        _store[1].BeforeWrite = (shard, _, state) =>
        {
            if (state is SlotState { Vote: null } && Tenants.Contains(shard.Ledger))
            {
                _wakings.Add((shard.Ledger, _store.Plan.Stage));
            }

            return Task.CompletedTask;
        };
        return server;
    }

    private async Task AssertNewSetIsWholeAsync(LocalLedgers server)
    {
        await server.DisposeAsync();
        _store.Lose(1);
        server = await _store.StartAsync(_store.Open(Second));
        foreach (var tenant in Tenants)
        {
            Assert.NotNull(await server.RunAsync(tenant, new FindAccount(AccountId.Parse("a")), default));
        }
    }
}
