using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Ledger;
using Synod.Proofs;

namespace Synod.Storage.Contract;

/// <summary>The contract of every <see cref="IAlarmStore"/>.</summary>
public abstract class AlarmStoreContract : StoreContract<IAlarmStore>
{
    private static readonly LedgerName Bank = LedgerName.Parse("bank");

    // Its name begins like the other one's.
    private static readonly LedgerName Neighbour = LedgerName.Parse("bank-1");

    [ContractFact]
    public async Task A_new_store_has_nothing_and_deletes_without_complaint()
    {
        var rows = await OpenAsync();
        Assert.Empty(await rows.ReadAsync(Bank, default));
        Assert.Empty(await rows.ReadDueAsync(Timestamp.Max, default));
        Assert.Empty(await rows.ReadHeadsAsync(null, 10, default));
        Assert.Null(await rows.FindHeadAsync(Bank, default));
        Assert.Null(await rows.ReadNoteAsync("sweep", default));
        Assert.Empty(await rows.ReadDueTimersAsync(default, Timestamp.Max, 10, default));
        Assert.Empty(await rows.ReadChangesAsync(default, 10, default));

        Assert.Equal(0, await rows.DeleteChangesAsync(Timestamp.Max, 10, default));
        await rows.DeleteTimerAsync(AlarmOf(Bank, 1, 9), default);
        await rows.DeleteAsync(AlarmOf(Bank, 1, 0), default);
        await rows.DeleteHeadAsync(Bank, default);
    }

    [ContractFact]
    public async Task Each_prepare_has_its_own_alarm_which_another_process_finds_by_ledger_and_by_time()
    {
        var (rows, other) = (await OpenAsync(), await OpenAsync());
        Assert.Empty(await other.ReadAsync(Bank, default));
        Alarm[] alarms = [AlarmOf(Bank, 1, 0), AlarmOf(Bank, 2, 0), AlarmOf(Bank, 3, 0), AlarmOf(Neighbour, 1, 1L << 51)];
        await Task.WhenAll(alarms.Select(alarm => rows.SetAsync(alarm, default).AsTask()));

        var moved = alarms[1] with { Due = new Timestamp((1L << 51) + 1) };
        await rows.SetAsync(moved, default);
        await rows.DeleteAsync(alarms[2] with { Due = Timestamp.Max }, default);

        Assert.Equal([alarms[0], moved], (await other.ReadAsync(Bank, default)).OrderBy(alarm => alarm.Due));
        Assert.Equal([alarms[0], alarms[3]], (await other.ReadDueAsync(alarms[3].Due, default)).OrderBy(alarm => alarm.Due));
    }

    [ContractFact]
    public async Task The_alarms_of_consecutive_ledgers_are_found_also_where_one_name_begins_another()
    {
        var rows = await OpenAsync();
        LedgerName[] names = [.. "a bank bank-1 bank-19 bank-2 bank7 banks c".Split().Select(name => LedgerName.Parse(name))];
        await Task.WhenAll(names.Select(name => rows.SetAsync(AlarmOf(name, 1, 0), default).AsTask()));

        foreach (var some in Enumerable.Range(1, 4).SelectMany(size => names.Chunk(size)))
        {
            Assert.Empty(some.Except((await rows.ReadAmongAsync(some, default)).Select(alarm => alarm.Ledger)));
        }
    }

    [ContractFact]
    public async Task Timers_are_read_in_pages_by_time_and_then_by_name_up_to_a_time()
    {
        var (rows, other) = (await OpenAsync(), await OpenAsync());
        Alarm[] timers =
        [
            AlarmOf(Neighbour, 1, 9), AlarmOf(Bank, 1, 10), AlarmOf(Neighbour, 1, 10), AlarmOf(LedgerName.Parse("banks"), 1, 10),
            AlarmOf(Bank, 1, 11),
        ];
        await Task.WhenAll(timers.Select(timer => rows.SetTimerAsync(timer, default).AsTask()));

        Assert.Equal(timers[..2], await other.ReadDueTimersAsync(default, new Timestamp(10), 2, default));
        Assert.Equal(timers[2..4], await other.ReadDueTimersAsync(timers[1].Key, new Timestamp(10), 9, default));
        Assert.Equal(timers[4..], await other.ReadDueTimersAsync(TimeKey.After(new Timestamp(10)), Timestamp.Max, 9, default));
        Assert.Empty(await other.ReadDueAsync(Timestamp.Max, default));
    }

    [ContractFact]
    public async Task Each_prepare_has_its_own_timer_beside_its_alarm()
    {
        var rows = await OpenAsync();
        Alarm[] timers = [AlarmOf(Bank, 1, 10), AlarmOf(Bank, 2, 10), AlarmOf(Bank, 2, 11), AlarmOf(Neighbour, 2, 10)];
        await Task.WhenAll(timers.Select(timer => rows.SetTimerAsync(timer, default).AsTask()));
        await rows.SetTimerAsync(timers[0], default);

        await rows.DeleteAsync(timers[0], default);
        await rows.DeleteTimerAsync(timers[1], default);

        Assert.Equal([timers[0]], await rows.ReadTimersAsync(timers[0].Key, default));
        Assert.Equal([timers[2]], await rows.ReadTimersAsync(timers[2].Key, default));
    }

    [ContractFact]
    public async Task Change_rows_are_read_in_pages_with_the_highest_of_a_key_first_and_the_oldest_are_deleted()
    {
        var rows = await OpenAsync();
        ChangeRow[] changes =
        [
            new(new Timestamp(9), HeadOf(Neighbour, 1)),
            new(new Timestamp(10), HeadOf(Bank, 10) with { Due = new Timestamp(77), Hash = Hash256.Of("block"u8) }),
            new(new Timestamp(10), HeadOf(Bank, 9)), new(new Timestamp(10), HeadOf(Neighbour, 2)), new(new Timestamp(11), HeadOf(Bank, 11)),
        ];
        await Task.WhenAll(changes.Select(change => rows.AddChangeAsync(change, default).AsTask()));

        Assert.Equal(changes[1..3], await rows.ReadChangesAsync(new TimeKey(new Timestamp(10)), 2, default));
        Assert.Equal(changes[3..], await rows.ReadChangesAsync(changes[1].Key, 9, default));

        Assert.Equal(1, await rows.DeleteChangesAsync(new Timestamp(11), 1, default));
        Assert.Equal(changes[1..], await rows.ReadChangesAsync(default, 9, default));
        Assert.Equal(3, await rows.DeleteChangesAsync(new Timestamp(11), 9, default));
        Assert.Equal(changes[4..], await rows.ReadChangesAsync(default, 9, default));
    }

    [ContractFact]
    public async Task A_head_never_falls_and_heads_are_read_in_pages()
    {
        var rows = await OpenAsync();
        SleepingHead[] heads = [HeadOf(LedgerName.Parse("0"), 1), HeadOf(Bank, 7), HeadOf(Neighbour, 2)];
        foreach (var head in new[] { heads[2], HeadOf(Bank, 5), heads[1], HeadOf(Bank, 6), heads[0] })
        {
            await rows.RaiseHeadAsync(head, default);
        }

        Assert.Equal(heads[1], await rows.FindHeadAsync(Bank, default));
        Assert.Equal(heads[..2], await rows.ReadHeadsAsync(null, 2, default));
        Assert.Equal(heads[2..], await rows.ReadHeadsAsync(Bank, 2, default));

        await rows.DeleteHeadAsync(Bank, default);
        Assert.Equal([heads[0], heads[2]], await rows.ReadHeadsAsync(null, 10, default));
    }

    [ContractFact]
    public async Task A_head_of_the_same_height_adds_its_due_time_and_hash()
    {
        var rows = await OpenAsync();
        var head = HeadOf(Bank, 7) with { Due = Timestamp.Max, Hash = Hash256.Of("block"u8) };
        await rows.RaiseHeadAsync(HeadOf(Bank, 7), default);

        await rows.RaiseHeadAsync(head, default);

        Assert.Equal(head, await rows.FindHeadAsync(Bank, default));
        Assert.Empty(rows.TakeDamage());
    }

    [ContractFact]
    public async Task A_note_replaces_the_one_of_its_name()
    {
        var rows = await OpenAsync();
        StoreNote[] notes = [new("sweep", 1, "begun"), new("check", 1, "begun"), new("sweep", 2, "done")];
        foreach (var note in notes)
        {
            await rows.WriteNoteAsync(note, default);
        }

        Assert.Equal((notes[2], notes[1]), (await rows.ReadNoteAsync("sweep", default), await rows.ReadNoteAsync("check", default)));
    }

    [Fact]
    public async Task Notes_are_listed_between_two_names_until_they_are_deleted()
    {
        var rows = await OpenAsync();
        Assert.Empty(await rows.ReadNotesAsync("gap_", "gap`", 9, default));
        await rows.DeleteNoteAsync("gap_a_1", default);
        foreach (var name in "walk gap_b_1 gap_a_1 gap_a-b_1 gap_a1_1 check".Split(' '))
        {
            await rows.WriteNoteAsync(new StoreNote(name, 0, "text"), default);
        }

        await rows.DeleteNoteAsync("gap_a1_1", default);

        Assert.Equal(["gap_a-b_1", "gap_a_1"], (await rows.ReadNotesAsync("gap_", "gap`", 2, default)).Select(note => note.Name));
        Assert.Equal([new StoreNote("gap_b_1", 0, "text")], await rows.ReadNotesAsync("gap_a_1", "gap`", 2, default));
    }

    private static Alarm AlarmOf(LedgerName ledger, uint round, long due) =>
        new(ledger, new Slot(4), new Ballot(round, new ProposerId(UInt128.MaxValue - round)), new Timestamp(due));

    private static SleepingHead HeadOf(LedgerName ledger, ulong height) => new(ledger, height, new Timestamp((long)height << 40));
}
