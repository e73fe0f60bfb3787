using static Synod.Engine.Tests.Machine;
using Synod.Ledger;

namespace Synod.Engine.Tests;

// The mark of a year-end entry cannot change in closed books, and survives an erasure.
public partial class ErasureTests
{
    private static readonly TransactionId End = TransactionId.Parse("end");
    private static readonly Timestamp NewYear = Timestamp.From(new DateTimeOffset(2000, 1, 1, 0, 0, 0, TimeSpan.Zero));
    private static readonly Timestamp OldYear = new(NewYear.Microseconds - 1);

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public async Task Closed_books_refuse_only_an_update_that_adds_or_removes_a_year_end_mark(int shards)
    {
        await using var machine = new Machine();
        var server = await StartWithClosedYearAsync(machine, shards);
        await server.SubmitOneAsync(Pay("first", "world", "ada", 1) with { EffectiveAt = NewYear });
        await EraseAsync(server, new(TransactionId.Parse("sale")));

        Command[] refused =
        [
            Mark("sale") with { Revision = 0 }, Mark("captured"), new ChangeMetadata(End, MetadataOf("year-end", "false")),
            new ChangeMetadata(End, Metadata.None) { Remove = new(["year-end"]) },
        ];
        Command[] allowed = [Mark("end"), Mark("first"), Mark("reserved"), new ChangeMetadata(End, MetadataOf("checked", "yes"))];

        Assert.All(
            await server.SubmitAsync(Bank, refused, default),
            result => Assert.Equal(RefusalCode.PeriodClosed, Assert.IsType<CommandResult.Refused>(result).Why.Code));
        Assert.All(await server.SubmitAsync(Bank, allowed, default), result => Assert.IsType<CommandResult.Done>(result));

        static ChangeMetadata Mark(string id) => new(TransactionId.Parse(id), YearEndMark.Alone);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public async Task An_erasure_leaves_only_the_year_end_mark_and_no_late_retry_adds_to_it(int shards)
    {
        await using var machine = new Machine();
        var server = await StartWithClosedYearAsync(machine, shards);
        var update = new ChangeMetadata(End, MetadataOf("checked", "Somerville"));
        await server.SubmitOneAsync(update);

        Assert.Equal((2, 0), await EraseAsync(server, new(End)));
        Assert.Equal((2, 0), await EraseAsync(server, new(End)));

        Assert.Equal(RefusalCode.MetadataChanged, Assert.IsType<CommandResult.Refused>(await server.SubmitOneAsync(update)).Why.Code);
        await RequireOnlyMarkAsync(machine, server);
        await server.DisposeAsync();
        machine.Index = new();
        server = await machine.StartAsync();
        await RequireOnlyMarkAsync(machine, server);
        Assert.IsType<CommandResult.Done>(await server.SubmitOneAsync(update with { Revision = 2 }));
    }

    [Fact]
    public async Task An_update_during_an_erasure_is_erased_without_the_year_end_mark()
    {
        await using var machine = new Machine();
        var server = await StartWithClosedYearAsync(machine);
        Task<CommandResult>? meanwhile = null;
        machine.Stores[0].BeforeWrite = (shard, slot, _) =>
        {
            if (machine.Stores[0].Peek(shard, slot.Number)?.Vote is not null)
            {
                meanwhile ??= server.SubmitOneAsync(new ChangeMetadata(End, MetadataOf("checked", "Somerville")) { Revision = 1 });
            }

            return Task.CompletedTask;
        };

        Assert.Equal((2, 0), await EraseAsync(server, new(End)));

        Assert.IsType<CommandResult.Done>(await meanwhile!);
        await RequireOnlyMarkAsync(machine, server);
    }

    [Fact]
    public async Task An_erasure_that_is_cut_off_anywhere_keeps_the_year_end_mark()
    {
        var isWhole = false;
        for (var writes = 0; !isWhole; writes++)
        {
            await using var machine = new Machine();
            var server = await StartWithClosedYearAsync(machine);
            var left = writes;
            machine.Stores[0].BeforeWrite = (_, _, _) =>
                Interlocked.Decrement(ref left) >= 0 ? Task.CompletedTask : throw new StoreException("the power is off");
            var failure = await Record.ExceptionAsync(() => EraseAsync(server, new(End)));
            Assert.True(failure is null or UnavailableException or OutcomeUnknownException, failure?.ToString());
            isWhole = failure is null;
            await server.DisposeAsync();
            machine.Stores[0].BeforeWrite = (_, _, _) => Task.CompletedTask;

            server = await machine.StartAsync();
            Assert.Equal(End, (await FindMarkedAsync(server)).Creation.Id);
            await EraseAsync(server, new(End));
            await RequireOnlyMarkAsync(machine, server);
        }
    }

    [Fact]
    public async Task A_sealed_ledger_refuses_the_erasure_that_would_lose_a_year_end_mark()
    {
        await using var machine = new Machine();
        var server = await StartWithClosedYearAsync(machine);
        await server.RunAsync(new DeleteLedger(Bank), default);

        var refused = await Assert.ThrowsAsync<RefusedException>(() => EraseAsync(server, new(End)));

        Assert.Contains("synod ledger undelete bank", refused.Message, StringComparison.Ordinal);
        Assert.Equal((1, 0), await EraseAsync(server, Gift));
        await server.RunAsync(new UndeleteLedger(Bank), default);
        await EraseAsync(server, new(End));
        await RequireOnlyMarkAsync(machine, server);
    }

    [Fact]
    public async Task A_year_end_entry_that_can_get_no_further_version_is_erased_whole()
    {
        await using var machine = new Machine();
        var server = await StartWithClosedYearAsync(machine);
        var updates = Enumerable.Range(1, MetadataChanged.MaxRevision).Select(i => new ChangeMetadata(End, MetadataOf("n", $"{i}")));
        await server.SubmitAsync(Bank, [.. updates], default);

        Assert.Equal((MetadataChanged.MaxRevision + 1, 0), await EraseAsync(server, new(End)));

        Assert.Empty(Finds(machine, "Babbage"));
    }

    private static async Task<LocalLedgers> StartWithClosedYearAsync(Machine machine, int shards = 1)
    {
        var server = await StartAsync(machine, shards);
        Command[] commands =
        [
            Pay("sale", "world", "ada", 9) with { EffectiveAt = OldYear, Metadata = MetadataOf("note", "books") },
            Pay("end", "ada", "bob", 9) with { EffectiveAt = OldYear, Metadata = Metadata.Of(("year-end", "true"), ("by", "Babbage")) },
            Pay("reserved", "world", "ada", 1, new PendingTerms(null)), Pay("captured", "world", "ada", 1, new PendingTerms(null)),
            new PostPending(TransactionId.Parse("captured"), null) { EffectiveAt = OldYear },
        ];
        foreach (var command in commands)
        {
            Assert.IsType<CommandResult.Done>(await server.SubmitOneAsync(command));
        }

        Assert.IsType<CommandResult.Done>(await server.CloseBooksAsync(Bank, NewYear, default));
        return server;
    }

    // Reports find the entries by this search.
    private static async Task<TransactionView> FindMarkedAsync(LocalLedgers server)
    {
        var query = new ListTransactions(new TransactionFilter { Metadata = YearEndMark.Alone }, null, 10);
        return Assert.Single((await server.RunAsync(Bank, query, default)).Transactions);
    }

    private static async Task RequireOnlyMarkAsync(Machine machine, LocalLedgers server)
    {
        Assert.Equal(YearEndMark.Alone, (await FindMarkedAsync(server)).Metadata);
        Assert.Empty(Finds(machine, "Babbage", "Somerville"));
    }
}
