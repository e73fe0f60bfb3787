using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Synod.Ledger;
using Synod.Storage.Memory;
using static Synod.Runtime.Tests.Machine;

namespace Synod.Runtime.Tests;

/// <summary>Only an accepted command raises the store's format, and only if every process allows that.</summary>
public sealed class FormatGateTests : IAsyncLifetime, IDisposable
{
    private static readonly ShardLayout Layout = new(4);

    // The accounts of a total, on three shards. The first source is on the shard of "world".
    private static readonly string First = Beside("first", "world");
    private static readonly string Last = Apart("last", "world");
    private static readonly string Payee = Apart("payee", "world", Last);

    private readonly DeclaredFormat _format = new();
    private readonly GateLog _log = new();
    private readonly Machine _machine;

    public FormatGateTests() => _machine = new Machine { Format = _format, Logs = _log };

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _machine.DisposeAsync();

    public void Dispose() => _log.Dispose();

    [Fact]
    public async Task Only_an_accepted_grant_raises_the_format_and_the_log_names_it()
    {
        var server = await _machine.StartWithBankAsync();

        Assert.IsType<CommandResult.Refused>(await server.SubmitOneAsync(Give("past", "world", new Timestamp(1))));
        Assert.IsType<CommandResult.Refused>(await server.SubmitOneAsync(Give("unfunded", "b", Timestamp.Max)));
        Command[] batch = [Give("undone", "world", Timestamp.Max), Pay("unfunded", "b", "c", 1)];
        Assert.IsType<CommandResult.Refused>((await server.SubmitBatchAsync(Bank, batch, atomic: true, preview: false, default))[0]);
        Assert.IsType<CommandResult.Previewed>((await server.SubmitBatchAsync(Bank, batch[..1], atomic: false, preview: true, default))[0]);
        Assert.Equal(StoreFormats.First, _format.Declared);
        Assert.Empty(_log.Lines);

        Assert.IsType<CommandResult.Done>(await server.SubmitOneAsync(Give("first", "world", Timestamp.Max)));
        Assert.IsType<CommandResult.Done>(await server.SubmitOneAsync(Give("second", "world", Timestamp.Max)));

        Assert.Equal(6, _format.Declared);
        Assert.Matches("from 1 to 6, because of a grant .* in bank/0", Assert.Single(_log.Lines));
    }

    [Fact]
    public async Task Only_an_accepted_replacement_raises_the_format_once_no_older_node_runs()
    {
        var server = await _machine.StartWithBankAsync();
        await server.SubmitOneAsync(Pay("r", "world", "a", 1, new PendingTerms(null)));
        var bill = Pay("bill", "world", "a", 2) with { Replaces = TransactionId.Parse("r") };
        var unfunded = Pay("bill", "b", "a", 2) with { Replaces = bill.Replaces };

        Assert.Equal(RefusalCode.InsufficientFunds, CodeOf(await server.SubmitOneAsync(unfunded)));
        Assert.IsType<CommandResult.Previewed>((await server.SubmitBatchAsync(Bank, [bill], atomic: false, preview: true, default))[0]);
        _format.PassingChecks = 0;
        var refusal = await Assert.ThrowsAsync<UpgradeIncompleteException>(() => server.SubmitOneAsync(bill));
        Assert.Contains("(replaces)", refusal.Message, StringComparison.Ordinal);
        Assert.Equal((StoreFormats.First, "0"), (_format.Declared, await server.BalanceAsync("a")));

        _format.PassingChecks = int.MaxValue;
        Assert.IsType<CommandResult.Done>(await server.SubmitOneAsync(bill));
        Assert.Equal((9, "2"), (_format.Declared, await server.BalanceAsync("a")));
    }

    [Fact]
    public async Task Only_an_accepted_change_of_a_grant_raises_the_format_once_no_older_node_runs()
    {
        var server = await _machine.StartWithBankAsync();
        await server.SubmitOneAsync(Give("grant", "world", Timestamp.Max));
        var end = ChangeGrant.End(TransactionId.Parse("grant"));

        Assert.Equal(RefusalCode.AgainstGrant, CodeOf(await server.SubmitOneAsync(new ChangeGrant(end.Id, new Timestamp(1)))));
        _format.PassingChecks = 0;
        await Assert.ThrowsAsync<UpgradeIncompleteException>(() => server.SubmitOneAsync(end));
        Assert.Equal((6, "1"), (_format.Declared, await server.BalanceAsync("a")));

        _format.PassingChecks = int.MaxValue;
        Assert.IsType<CommandResult.Done>(await server.SubmitOneAsync(end));
        Assert.Equal((7, "0"), (_format.Declared, await server.BalanceAsync("a")));
        Assert.Contains("from 6 to 7, because of a change of a grant's expiry", _log.Lines[^1], StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_account_in_debt_spends_its_grant_once_no_older_node_runs()
    {
        var server = await _machine.StartWithBankAsync();
        await server.SubmitOneAsync(Pay("debt", "a", "b", 5) with { PastOverdraft = true });
        await server.SubmitOneAsync(Give("grant", "world", Timestamp.Max));

        _format.PassingChecks = 0;
        Assert.Equal((RefusalCode.InsufficientFunds, 6), (CodeOf(await server.SubmitOneAsync(Pay("pay", "a", "b", 1))), _format.Declared));

        _format.PassingChecks = int.MaxValue;
        Assert.IsType<CommandResult.Done>(await server.SubmitOneAsync(Pay("pay", "a", "b", 1)));
        Assert.Equal((7, "-5"), (_format.Declared, await server.BalanceAsync("a")));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_seller_in_debt_sells_on_any_shard_once_no_older_node_runs(bool isApart)
    {
        var server = await StartWithLastSourceAsync(AccountStatus.Open);
        var seller = isApart ? Last : First;
        await SubmitAsync(server, Pay("debt", seller, "world", 90) with { PastOverdraft = true });
        var sale = Pay("sale", "world", seller, 50);
        sale = sale with { Transfers = [.. sale.Transfers, .. Pay("fee", seller, Payee, 5).Transfers] };

        _format.PassingChecks = 0;
        Assert.Equal((RefusalCode.InsufficientFunds, 2), (CodeOf(await SubmitAsync(server, sale)), _format.Declared));

        _format.PassingChecks = int.MaxValue;
        Assert.IsType<CommandResult.Previewed>((await server.SubmitBatchAsync(Bank, [sale], atomic: false, preview: true, default))[0]);
        Assert.Equal(2, _format.Declared);
        Assert.IsType<CommandResult.Done>(await SubmitAsync(server, sale));
        Assert.Equal((8, isApart ? "-45" : "-35"), (_format.Declared, await server.BalanceAsync(seller)));
    }

    [Fact]
    public async Task The_log_names_the_entry_that_raises_an_early_format()
    {
        var server = await _machine.StartWithBankAsync();

        await server.SubmitOneAsync(Pay("dated", "world", "a", 1) with { EffectiveAt = new Timestamp(1) });

        Assert.Contains("1 to 2, because of entry 6 of bank/0 (TransactionPosted)", Assert.Single(_log.Lines), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_grant_fails_alone_if_an_older_node_appears_after_the_first_check(bool isAtomic)
    {
        var server = await _machine.StartWithBankAsync();
        _format.PassingChecks = 1;

        Command[] batch = [Pay("before", "world", "b", 1), Give("grant", "world", Timestamp.Max)];
        var results = await server.SubmitBatchAsync(Bank, batch, isAtomic, preview: false, default);

        Assert.IsType<UpgradeIncompleteException>(Assert.IsType<CommandResult.Failed>(results[1]).Why);
        Assert.Equal(isAtomic ? "0" : "1", await server.BalanceAsync("b"));
        Assert.Equal(StoreFormats.First, _format.Declared);
    }

    [Fact]
    public async Task A_total_skips_a_closed_source_once_no_older_process_runs()
    {
        var server = await _machine.StartWithBankAsync();
        await server.SubmitOneAsync(new ChangeAccount(AccountId.Parse("a"), null) { Status = AccountStatus.Closed });
        var job = Total("job", "a", "world", to: "b");
        _format.PassingChecks = 0;

        var results = await server.SubmitAsync(Bank, [Pay("before", "world", "b", 1), job, Pay("after", "world", "b", 1)], default);
        var preview = await server.SubmitBatchAsync(Bank, [job], atomic: false, preview: true, default);

        Assert.Equal((RefusalCode.AccountClosed, RefusalCode.AccountClosed), (CodeOf(results[1]), CodeOf(preview[0])));
        Assert.Equal((2, "2"), (_format.Declared, await server.BalanceAsync("b")));
        _format.PassingChecks = int.MaxValue;
        Assert.IsType<CommandResult.Done>(await server.SubmitOneAsync(job));
        Assert.Equal((StoreFormats.WithSkippedSources, "7"), (_format.Declared, await server.BalanceAsync("b")));
    }

    [Theory]
    [InlineData(AccountStatus.Closed, RefusalCode.AccountClosed)]
    [InlineData(AccountStatus.Frozen, RefusalCode.AccountFrozen)]
    public async Task A_total_skips_a_last_source_on_another_shard_with_format_7(AccountStatus status, RefusalCode refusal)
    {
        var server = await StartWithLastSourceAsync(status);
        var job = Total("job", First, Last, Payee);
        var keepsSix = new Bound(AccountId.Parse(First), AtLeast: new Amount(6));
        var bounded = job with { Id = TransactionId.Parse("bounded"), Bounds = [keepsSix] };

        Assert.Equal(refusal, CodeOf(await SubmitAsync(server, job with { Id = TransactionId.Parse("big"), Total = new Amount(11) })));
        Assert.Equal(RefusalCode.OutOfBounds, CodeOf(await SubmitAsync(server, bounded)));
        Assert.IsType<CommandResult.Previewed>((await server.SubmitBatchAsync(Bank, [job], atomic: false, preview: true, default))[0]);
        _format.PassingChecks = 0;
        Assert.Equal(refusal, CodeOf(await SubmitAsync(server, job)));
        Assert.InRange(_format.Declared, 1, 5);

        _format.PassingChecks = int.MaxValue;
        Assert.IsType<CommandResult.Done>(await SubmitAsync(server, job));

        Assert.Equal(7, _format.Declared);
        await _machine.CrashAsync();
        server = await _machine.StartAsync();
        Assert.Equal(("5", "0"), (await server.BalanceAsync(Payee), await server.BalanceAsync(Last)));
    }

    [Fact]
    public async Task A_formula_of_0_still_needs_an_open_account_on_another_shard()
    {
        var server = await StartWithLastSourceAsync(AccountStatus.Closed);
        var empty = Beside("empty", "world");
        await server.SubmitOneAsync(Open(empty, Overdraft.None));
        Transfer[] transfers = [Pay("x", "world", Payee, 1).Transfers[0], Pay("x", Last, Payee, 0).Transfers[0]];
        var formula = new Formula(1, 1, 1, AccountId.Parse(empty), null);
        var share = new SubmitTransaction(TransactionId.Parse("share"), transfers) { Formulas = new([formula]) };

        Assert.Equal(RefusalCode.AccountClosed, CodeOf(await SubmitAsync(server, share)));
    }

    [Fact]
    public async Task A_store_above_the_limit_keeps_its_features_warns_and_rises_no_further()
    {
        _format.Declared = 6;
        _machine.Options = new() { MaxFormat = 5 };
        var server = await StartWithLastSourceAsync(AccountStatus.Closed);

        Assert.IsType<CommandResult.Done>(await SubmitAsync(server, Give("grant", "world", Timestamp.Max, to: First)));
        await server.RequireFormatAsync(6, default);
        Assert.Equal(RefusalCode.AccountClosed, CodeOf(await SubmitAsync(server, Total("job", First, Last, Payee))));

        Assert.Equal(6, _format.Declared);
        Assert.Contains("already has format 6, so --max-format 5", Assert.Single(server.Warnings), StringComparison.Ordinal);
        Assert.Equal(server.Warnings, _log.Lines);
    }

    [Fact]
    public async Task The_limit_refuses_a_payment_without_a_read_of_the_format_that_could_hold_the_shard()
    {
        _format.Declared = 6;
        _machine.Options = new() { MaxFormat = 6 };
        var server = await _machine.StartWithBankAsync();
        await server.SubmitOneAsync(Pay("debt", "a", "b", 5) with { PastOverdraft = true });
        await server.SubmitOneAsync(Give("grant", "world", Timestamp.Max));
        var reads = _format.Reads;

        var result = await server.SubmitOneAsync(Pay("pay", "a", "b", 1));
        var preview = await server.SubmitBatchAsync(Bank, [Pay("pay", "a", "b", 1)], atomic: false, preview: true, default);

        Assert.Equal((RefusalCode.InsufficientFunds, RefusalCode.InsufficientFunds), (CodeOf(result), CodeOf(preview[0])));
        Assert.Equal((6, reads), (_format.Declared, _format.Reads));
    }

    [Fact]
    public async Task An_operator_raises_the_format_of_a_server_and_the_log_says_so()
    {
        ILedgerService server = await _machine.StartWithBankAsync();

        await server.RaiseFormatAsync(default);

        Assert.Equal(StoreFormats.Newest, _format.Declared);
        Assert.Contains(_log.Lines, line => line.Contains("an operator's request", StringComparison.Ordinal));
    }

    [Fact]
    public async Task An_operator_raises_the_format_of_a_read_replica_though_no_feature_can()
    {
        using var own = new TestSigner();
        var ports = new FollowerPorts(
            [], new MemorySlotStore(), new MemoryShardIndex(), new FollowerNotes(), own, new SeededEntropy(1), _machine.Time);
        ILedgerService replica = new Follower(ports with { Format = _format }, [], new ShardOptions(), NullLogger.Instance);

        await Assert.ThrowsAsync<UnavailableException>(async () => await replica.RequireFormatAsync(StoreFormats.Newest, default));
        Assert.NotEqual(StoreFormats.Newest, _format.Declared);

        await replica.RaiseFormatAsync(default);
        Assert.Equal(StoreFormats.Newest, _format.Declared);
    }

    private static int ShardOf(string account) => Layout.ShardOf(AccountId.Parse(account));

    private static string Beside(string name, string other) =>
        Enumerable.Range(0, 100).Select(n => $"{name}-{n}").First(id => ShardOf(other) == ShardOf(id));

    private static string Apart(string name, params string[] others) =>
        Enumerable.Range(0, 100).Select(n => $"{name}-{n}").First(id => others.All(other => ShardOf(other) != ShardOf(id)));

    private static RefusalCode CodeOf(CommandResult result) => Assert.IsType<CommandResult.Refused>(result).Why.Code;

    private static SubmitTransaction Give(string id, string from, Timestamp expiry, string to = "a") =>
        Pay(id, from, to, 1) with { Expiries = [new(0, expiry)] };

    private static SubmitTransaction Total(string id, string first, string last, string to) =>
        new(TransactionId.Parse(id), [.. Pay(id, first, to, 0).Transfers, .. Pay(id, last, to, 0).Transfers]) { Total = new Amount(5) };

    private async Task<LocalLedgers> StartWithLastSourceAsync(AccountStatus status)
    {
        var server = await _machine.StartWithBankAsync(Layout.Shards);
        await server.SubmitAsync(Bank, [Open(First, Overdraft.None), Open(Last, Overdraft.None), Open(Payee, Overdraft.None)], default);
        Assert.IsType<CommandResult.Done>(await SubmitAsync(server, Pay("top-up", "world", First, 10)));
        Assert.IsType<CommandResult.Done>(await SubmitAsync(server, new ChangeAccount(AccountId.Parse(Last), null) { Status = status }));
        return server;
    }

    // Attempts of a transaction wait for each other by the clock.
    private async Task<CommandResult> SubmitAsync(LocalLedgers server, Command command)
    {
        var submitting = server.SubmitOneAsync(command);
        await _machine.Time.AdvanceUntilAsync(TimeSpan.FromMilliseconds(1), () => submitting.IsCompleted);
        return await submitting;
    }

    private sealed class DeclaredFormat : IStoreFormat
    {
        /// <summary>After this many checks, an older node runs.</summary>
        public int PassingChecks { get; set; } = int.MaxValue;

        public int Declared { get; set; } = StoreFormats.First;

        public int Reads { get; private set; }

        public int FormatAtOpening => Declared;

        public ValueTask<int> ReadAsync(CancellationToken cancellationToken)
        {
            Reads++;
            return new(Declared);
        }

        public ValueTask RaiseAsync(int format, CancellationToken cancellationToken)
        {
            Declared = Math.Max(Declared, format);
            return default;
        }

        public ValueTask<IReadOnlyList<string>> FindOlderMachinesAsync(int format, CancellationToken cancellationToken) =>
            new(PassingChecks-- > 0 ? [] : ["node 2"]);
    }

    private sealed class GateLog : ILoggerFactory, ILogger
    {
        public List<string> Lines { get; } = [];

        public ILogger CreateLogger(string categoryName) => categoryName == typeof(FormatGate).FullName ? this : NullLogger.Instance;

        public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel == LogLevel.Warning;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (IsEnabled(logLevel))
            {
                Lines.Add(formatter(state, exception));
            }
        }

        public void Dispose()
        {
        }
    }
}
