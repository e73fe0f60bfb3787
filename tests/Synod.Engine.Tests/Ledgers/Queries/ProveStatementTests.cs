using System.Text;
using Synod.Ledger;
using Synod.Proofs;
using static Synod.Engine.Tests.ShardedBank;

namespace Synod.Engine.Tests;

/// <summary>A statement comes in files of one page each, which together prove all its postings.</summary>
public sealed class ProveStatementTests : IAsyncLifetime
{
    private const int Many = 2_100;

    private static readonly AccountId World = On(0, 0);
    private static readonly AccountId Ada = On(0, 1);

    private ShardedBank _bank = null!;
    private VerifierKey[] _keys = [];

    public async Task InitializeAsync()
    {
        _bank = await StartAsync();
        _keys = [.. (await _bank.Ledger.RunAsync(new ListVerifierKeys(), default)).Select(VerifierKey.Parse)];
    }

    public async Task DisposeAsync() => await _bank.DisposeAsync();

    [Fact]
    public async Task A_period_has_the_postings_that_are_effective_in_it_whenever_and_wherever_they_were_recorded()
    {
        await DoAsync(Pay("earlier", null, (World, Ada, 1)), Reserve("reserved-earlier"));
        var from = NextDay();
        await DoAsync(Pay("undated", null, (World, Ada, 10)), new PostPending(TransactionId.Parse("reserved-earlier"), null));
        await DoAsync(Pay("leg", null, (On(1, 0), Ada, 20)));
        await DoAsync(Pay("decision", null, (Ada, On(2, 1), 3)));
        await DoAsync(Pay("dated-earlier", null, (World, Ada, 1)) with { EffectiveAt = new(from.Microseconds - 1) }, Reserve("open"));
        var before = NextDay();
        await DoAsync(Pay("first-moment", null, (On(2, 0), Ada, 40)) with { EffectiveAt = from });
        await DoAsync(Pay("last-moment", null, (World, Ada, 50)) with { EffectiveAt = new(before.Microseconds - 1) });
        await DoAsync(Pay("next-period", null, (World, Ada, 1)) with { EffectiveAt = before }, Pay("later", null, (World, Ada, 1)));
        await _bank.Ledger.CloseBooksAsync(before, default);

        var files = await FilesAsync(new ProvePeriodStatement(Ada, from, before, MayState: true));

        var (statement, postings) = Verify(files, ExpectedStatement.OfDates(Machine.Bank, Ada, from, before));
        Assert.Equal(["decision", "first-moment", "last-moment", "leg", "reserved-earlier", "undated"], postings.Select(IdOf).Order());
        Assert.Equal((2, 124), ((int)statement.Opening, (int)statement.Closing));
    }

    [Fact]
    public async Task A_series_is_refused_with_a_missing_repeated_moved_or_foreign_file()
    {
        var from = NextDay();
        await PayManyAsync("undated", Many / 2, date: null);
        var middle = NextDay();
        await PayManyAsync("dated", Many / 2, date: from);
        await PayManyAsync("next", Many, date: middle);
        var end = NextDay();
        await _bank.Ledger.CloseBooksAsync(end, default);
        var expected = ExpectedStatement.OfDates(Machine.Bank, Ada, from, middle);

        var files = await FilesAsync(new ProvePeriodStatement(Ada, from, middle, MayState: true));
        var next = await FilesAsync(new ProvePeriodStatement(Ada, middle, end, MayState: true));

        Assert.Equal(3, files.Length);
        Assert.Equal(Many, Verify(files, expected).Statement.Postings);
        string[][] wrong =
        [
            files[1..], [files[0], files[2]], files[..2], [files[0], files[1], files[1], files[2]], [.. files, files[2]],
            [files[1], files[0], files[2]], [files[0], next[1], files[2]], [files[0], files[1], next[2]], next,
        ];
        Assert.All(wrong, series => Assert.Throws<ProofException>(() => Verify(series, expected)));
    }

    [Fact]
    public async Task The_first_file_fixes_the_end_of_a_recorded_statement()
    {
        await PayManyAsync("t", Many, date: null);
        var query = new ProveRecordedStatement(Ada, From: 0, To: null);
        var first = Assert.IsType<StatementProof.File>(await _bank.Ledger.RunAsync(query, default));

        await DoAsync(Pay("meanwhile", null, (World, Ada, 1)));
        var rest = await FilesAsync(query with { Place = first.Next });

        Assert.Equal(2, rest.Length);
        Assert.Equal(Many, Verify([first.Text, .. rest], ExpectedStatement.OfRecorded(Machine.Bank, Ada)).Statement.Postings);
    }

    [Fact]
    public async Task A_stretch_lies_between_two_stated_balances_and_pending_transactions_make_no_empty_file()
    {
        await DoAsync(Pay("earlier", null, (World, Ada, 1)));
        var from = await StateAsync(Ada);
        await DoAsync([.. Enumerable.Range(0, Many).Select(i => Reserve($"r{i}")), Pay("between", null, (World, Ada, 2))]);
        var to = await StateAsync(Ada);
        await DoAsync(Pay("later", null, (World, Ada, 4)));

        var file = Assert.Single(await FilesAsync(new ProveRecordedStatement(Ada, from, to)));
        var alone = await FilesAsync(new ProveRecordedStatement(Ada, to, to));

        Assert.Equal(["between"], Verify([file], ExpectedStatement.OfRecorded(Machine.Bank, Ada, from, to)).Postings.Select(IdOf));
        Assert.Equal(3, Verify(alone, ExpectedStatement.OfRecorded(Machine.Bank, Ada, to, to)).Statement.Closing);
    }

    [Fact]
    public async Task An_entry_that_is_no_bound_is_refused_by_the_name_of_its_argument()
    {
        var first = await StateAsync(Ada);
        await DoAsync(Pay("t", null, (World, Ada, 1)));
        var second = await StateAsync(Ada);
        var foreign = await StateAsync(World);
        var whole = new ProveRecordedStatement(Ada, From: 0, To: null);

        Assert.Equal(StatementInput.From, await WrongInputAsync(whole with { From = foreign }));
        Assert.Equal(StatementInput.To, await WrongInputAsync(whole with { To = foreign }));
        Assert.Equal(StatementInput.To, await WrongInputAsync(whole with { To = ulong.MaxValue }));
        Assert.Equal(StatementInput.To, await WrongInputAsync(whole with { From = second, To = first }));
        Assert.Equal(StatementInput.Place, await WrongInputAsync(whole with { Place = new(ulong.MaxValue, ulong.MaxValue) }));
        Assert.Null(await _bank.Ledger.RunAsync(whole with { Id = AccountId.Parse("nobody") }, default));

        async Task<StatementInput> WrongInputAsync(ProveStatement query) =>
            Assert.IsType<StatementProof.WrongInput>(await _bank.Ledger.RunAsync(query, default)).Input;
    }

    [Fact]
    public async Task Only_a_closed_period_has_its_balances_recorded_and_only_once()
    {
        var from = NextDay();
        var before = NextDay();
        var writer = new ProvePeriodStatement(Ada, from, before, MayState: true);
        var reader = writer with { MayState = false };
        var stated = 0;
        _bank.Shards[0].Before = command => Task.FromResult(stated += command is StateClosedBalance ? 1 : 0);
        await _bank.Ledger.CloseBooksAsync(from, default);
        Assert.Equal(RefusalCode.BooksOpen, (await Assert.ThrowsAsync<RefusedException>(() => FilesAsync(writer))).Why.Code);
        await _bank.Ledger.CloseBooksAsync(before, default);
        Assert.Equal(new StatementProof.NotStated(before), await _bank.Ledger.RunAsync(reader, default));
        Assert.Equal(0, stated);

        await FilesAsync(writer);
        await FilesAsync(writer);

        Assert.Equal(2, stated);
        Assert.Empty(Verify(await FilesAsync(reader), ExpectedStatement.OfDates(Machine.Bank, Ada, from, before)).Postings);
    }

    private static SubmitTransaction Reserve(string id) => Pay(id, null, (World, Ada, 5)) with { Pending = new(null) };

    private static string IdOf(StatementPosting posting) => posting.Proven.Entry switch
    {
        TransactionEntry made => made.Id.Value,
        ResolutionEntry ended => ended.Id.Value,
        var leg => ((HoldCommitted)leg).Id.Value,
    };

    private Timestamp NextDay()
    {
        _bank.Time.Advance(TimeSpan.FromDays(1));
        return Timestamp.From(_bank.Time.GetUtcNow());
    }

    private async Task DoAsync(params Command[] commands) =>
        Assert.All(await _bank.Ledger.SubmitAsync(commands, default), result => Assert.IsType<CommandResult.Done>(result));

    private Task PayManyAsync(string prefix, int count, Timestamp? date) =>
        DoAsync([.. Enumerable.Range(0, count).Select(i => Pay($"{prefix}{i}", null, (World, Ada, 1)) with { EffectiveAt = date })]);

    private async Task<ulong> StateAsync(AccountId account) =>
        Receipt.Parse((await _bank.Ledger.RunAsync(new ProveBalance(account, null), default))!.File!).Index;

    private async Task<string[]> FilesAsync(ProveStatement query)
    {
        var file = Assert.IsType<StatementProof.File>(await _bank.Ledger.RunAsync(query, default));
        return file.Next is null ? [file.Text] : [file.Text, .. await FilesAsync(query with { Place = file.Next })];
    }

    private (VerifiedStatement Statement, StatementPosting[] Postings) Verify(string[] files, ExpectedStatement expected)
    {
        var verifier = new StatementVerifier(expected, _keys);
        StatementPosting[] postings = [.. files.SelectMany(file => verifier.Add(Encoding.UTF8.GetBytes(file)))];
        return (verifier.Finish(), postings);
    }
}
