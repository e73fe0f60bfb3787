using Synod.Ledger;
using static Synod.Engine.Tests.Machine;

namespace Synod.Engine.Tests;

/// <content>Alarms, heads and notes that are lost, damaged or late.</content>
public sealed partial class SleepTests
{
    private static readonly TimeSpan Poll = TimeSpan.FromSeconds(65);

    private FaultyAlarmStore[] Rows => [.. _machine.Stores.Select(store => store.Alarms)];

    [Fact]
    public async Task A_sweep_whose_note_vanishes_begins_again()
    {
        var (server, expiry) = await StartWithSleepingGrantAsync();
        var zoo = LedgerName.Parse("zoo");
        await CreateAsync(server, zoo);
        await CrashAsync();
        Array.ForEach(Rows, rows => rows.Lose());
        var mayWake = new TaskCompletionSource();
        Assert.All(_machine.Stores, store => store.BeforeWrite = (shard, _, _) => shard.Ledger == zoo ? mayWake.Task : Task.CompletedTask);
        server = await StartAsync();
        await Simulated.AdvanceAsync(TimeSpan.FromSeconds(3));
        Assert.Equal([expiry], await AlarmsOfBankAsync());

        Array.ForEach(Rows, rows => rows.Lose());
        mayWake.SetResult();
        await Simulated.AdvanceAsync(Asleep);

        Assert.Equal([expiry], await AlarmsOfBankAsync());
        Assert.NotNull((await server.StatusAsync(default)).Sleep!.SweptKey);
        Assert.Contains(server.Warnings, warning => warning.Contains("has vanished", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("alarm")]
    [InlineData("head")]
    public async Task The_weekly_check_restores_a_lost_row_and_wakes_no_other_ledger(string kind)
    {
        var (server, expiry) = await StartWithSleepingGrantAsync();
        await CreateAsync(server, LedgerName.Parse("zoo"));
        await Simulated.AdvanceAsync(Asleep);
        await CrashAsync();
        await (kind == "alarm" ? LoseAlarmsOfBankAsync() : Task.WhenAll(Rows.Select(rows => rows.DeleteHeadAsync(Bank, default).AsTask())));
        var asleep = WatchFallingAsleep();

        server = await StartAfterAWeekAsync();

        Assert.Equal([Bank], asleep);
        Assert.Equal([expiry], await AlarmsOfBankAsync());
        Assert.Equal(expiry, (await Rows[0].FindHeadAsync(Bank, default))!.Due);
        Assert.StartsWith($"The ledger 'bank' had lost its {kind}.", Assert.Single(server.Warnings), StringComparison.Ordinal);
        await Simulated.AdvanceAsync(3 * Poll);
        Assert.Empty(server.Warnings);
    }

    [Fact]
    public async Task The_weekly_check_wakes_a_ledger_that_has_blocks_above_its_head_and_has_lost_its_alarm()
    {
        var server = await StartWithBankAsync();
        await CreateAsync(server, LedgerName.Parse("zoo"));
        await Simulated.AdvanceAsync(Asleep);
        await server.SubmitOneAsync(Pay("second", "world", "a", 1));
        await CrashAsync();
        await LoseAlarmsOfBankAsync();
        var asleep = WatchFallingAsleep();

        server = await StartAfterAWeekAsync();

        Assert.Equal([Bank], asleep);
        Assert.Equal(4ul, (await Rows[0].FindHeadAsync(Bank, default))!.Height);
        Assert.StartsWith("The ledger 'bank' had lost its alarm.", Assert.Single(server.Warnings), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_weekly_check_wakes_a_ledger_once_whose_head_does_not_say_if_it_needs_an_alarm()
    {
        await StartWithBankAsync();
        await Simulated.AdvanceAsync(Asleep);
        await CrashAsync();
        foreach (var rows in Rows)
        {
            await rows.RaiseHeadAsync((await rows.FindHeadAsync(Bank, default))! with { Due = default }, default);
        }

        var asleep = WatchFallingAsleep();
        Assert.Empty((await StartAfterAWeekAsync()).Warnings);
        Assert.Equal([Bank], asleep);

        asleep.Clear();
        await StartAfterAWeekAsync();
        Assert.Empty(asleep);
    }

    [Fact]
    public async Task An_awake_ledger_stores_its_lost_alarm_again()
    {
        var server = await StartWithBankAsync();
        var reading = server.RunAsync(Bank, new ReadEvents(new("", EventKinds.All), null, 1, 2 * Poll), default).AsTask();
        await Simulated.AdvanceAsync(Asleep);

        await LoseAlarmsOfBankAsync();
        await Simulated.AdvanceAsync(Poll);

        Assert.Equal([default(Timestamp)], await AlarmsOfBankAsync());
        Assert.StartsWith("The ledger 'bank' had lost its alarm.", Assert.Single(server.Warnings), StringComparison.Ordinal);
        await server.SubmitOneAsync(Pay("second", "world", "a", 1));
        await reading;
    }

    [Fact]
    public async Task A_damaged_row_is_named_while_it_stays_and_starts_one_sweep()
    {
        var (server, expiry) = await StartWithSleepingGrantAsync();
        await LoseAlarmsOfBankAsync();
        Array.ForEach(Rows, rows => rows.Damage = ["The row 'x' is damaged."]);
        await Simulated.AdvanceAsync(Poll + Asleep);
        Assert.Equal([expiry], await AlarmsOfBankAsync());

        var asleep = WatchFallingAsleep();
        await CrashAsync();
        server = await StartAsync();
        await Simulated.AdvanceAsync(4 * Poll);
        Assert.Empty(asleep);
        var trouble = Assert.Single(server.Troubles);
        Assert.Equal(BackgroundWork.Sleep, trouble.Work);
        Assert.StartsWith("The row 'x' is damaged.", trouble.Text, StringComparison.Ordinal);

        Array.ForEach(Rows, rows => rows.Damage = []);
        await Simulated.AdvanceAsync(3 * Poll);
        Assert.Empty(server.Troubles);
    }

    [Theory]
    [InlineData("{", "[")]
    [InlineData("\"Left\":[]", "\"Left\":null")]
    [InlineData("\"After\":\"", "\"After\":\"?")]
    [InlineData("\"NewestBlock\":", "\"NewestBlock\":900")]
    public async Task A_damaged_note_is_named_and_starts_a_sweep(string part, string garbled)
    {
        await StartWithSleepingGrantAsync();
        await CrashAsync();
        foreach (var rows in Rows)
        {
            var note = (await rows.ReadNoteAsync("sweep", default))!;
            await rows.WriteNoteAsync(note with { Text = note.Text.Replace(part, garbled, StringComparison.Ordinal) }, default);
        }

        var asleep = WatchFallingAsleep();
        var server = await StartAsync();
        await Simulated.AdvanceAsync(Asleep);

        Assert.Equal([Bank], asleep);
        Assert.StartsWith("The note 'sweep' beside the alarms is damaged.", Assert.Single(server.Warnings), StringComparison.Ordinal);
        Assert.NotNull((await server.StatusAsync(default)).Sleep!.SweptKey);
    }

    [Fact]
    public async Task A_head_does_not_go_back_while_its_ledger_falls_asleep_after_a_crash()
    {
        var server = await StartWithBankAsync();
        await Simulated.AdvanceAsync(Asleep);
        await server.SubmitOneAsync(Pay("second", "world", "a", 1));
        await CrashAsync();
        await Simulated.AdvanceAsync(TimeSpan.FromSeconds(1));
        var (isStoring, mayStore) = (false, new TaskCompletionSource());
        Array.ForEach(Rows, rows => rows.BeforeHead = _ =>
        {
            isStoring = true;
            return mayStore.Task;
        });
        server = await StartAsync();
        await Simulated.UntilAsync(() => isStoring);

        var heads = await server.ReadHeadsAsync(default);
        mayStore.SetResult();

        Assert.Equal(4ul, heads.Since(null).Heights[BankShard]);
    }

    private async Task<(LocalLedgers Server, Timestamp Expiry)> StartWithSleepingGrantAsync()
    {
        var server = await StartWithBankAsync();
        var expiry = Timestamp.From(Simulated.Time.GetUtcNow().AddDays(30));
        await server.SubmitOneAsync(Pay("grant", "world", "a", 30) with { Expiries = [new(0, expiry)] });
        await Simulated.AdvanceAsync(Asleep);
        return (server, expiry);
    }

    private async Task<LocalLedgers> StartAfterAWeekAsync()
    {
        await CrashAsync();
        await Simulated.AdvanceAsync(TimeSpan.FromDays(7));
        var server = await StartAsync();
        await Simulated.AdvanceAsync(Asleep);
        return server;
    }

    private List<LedgerName> WatchFallingAsleep()
    {
        var ledgers = new List<LedgerName>();
        Rows[0].BeforeHead = head =>
        {
            ledgers.Add(head.Ledger);
            return Task.CompletedTask;
        };
        return ledgers;
    }

    /// <summary>The times of the bank's alarms and timers.</summary>
    private async Task<IEnumerable<Timestamp>> AlarmsOfBankAsync() =>
        (await Rows[0].ReadAsync(Bank, default)).Concat(await TimersOfBankAsync()).Select(alarm => alarm.Due);

    private async Task<Alarm[]> TimersOfBankAsync() =>
        [.. (await Rows[0].ReadDueTimersAsync(default, Timestamp.Max, int.MaxValue, default)).Where(timer => timer.Ledger == Bank)];

    private async Task LoseAlarmsOfBankAsync()
    {
        var only = Assert.Single((await Rows[0].ReadAsync(Bank, default)).Concat(await TimersOfBankAsync()));
        foreach (var rows in Rows)
        {
            await rows.DeleteAsync(only, default);
            await rows.DeleteTimerAsync(only, default);
        }
    }
}
