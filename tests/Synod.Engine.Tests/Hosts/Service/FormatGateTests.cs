using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Synod.Ledger;
using Synod.Proofs;
using Synod.Storage.Memory;
using static Synod.Engine.Tests.Machine;

namespace Synod.Engine.Tests;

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

    // This rule has format 8, so the store declares a format that no open store has.
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_seller_in_debt_sells_on_any_shard_once_no_older_node_runs(bool isApart)
    {
        _format.Declared = 7;
        var server = await StartWithLastSourceAsync(AccountStatus.Open);
        var seller = isApart ? Last : First;
        await SubmitAsync(server, Pay("debt", seller, "world", 90) with { PastOverdraft = true });
        var sale = Pay("sale", "world", seller, 50);
        sale = sale with { Transfers = [.. sale.Transfers, .. Pay("fee", seller, Payee, 5).Transfers] };

        _format.PassingChecks = 0;
        Assert.Equal((RefusalCode.InsufficientFunds, 7), (CodeOf(await SubmitAsync(server, sale)), _format.Declared));

        _format.PassingChecks = int.MaxValue;
        Assert.IsType<CommandResult.Previewed>((await server.SubmitBatchAsync(Bank, [sale], atomic: false, preview: true, default))[0]);
        Assert.Equal(7, _format.Declared);
        Assert.IsType<CommandResult.Done>(await SubmitAsync(server, sale));
        Assert.Equal((8, isApart ? "-45" : "-35"), (_format.Declared, await server.BalanceAsync(seller)));
    }

    [Theory]
    [InlineData(AccountStatus.Closed, RefusalCode.AccountClosed)]
    [InlineData(AccountStatus.Frozen, RefusalCode.AccountFrozen)]
    public async Task A_total_skips_a_last_source_on_another_shard(AccountStatus status, RefusalCode refusal)
    {
        var server = await StartWithLastSourceAsync(status);
        var job = Total("job", First, Last, Payee);
        var keepsSix = new Bound(AccountId.Parse(First), AtLeast: new Amount(6));
        var bounded = job with { Id = TransactionId.Parse("bounded"), Bounds = [keepsSix] };

        Assert.Equal(refusal, CodeOf(await SubmitAsync(server, job with { Id = TransactionId.Parse("big"), Total = new Amount(11) })));
        Assert.Equal(RefusalCode.OutOfBounds, CodeOf(await SubmitAsync(server, bounded)));
        Assert.IsType<CommandResult.Previewed>((await server.SubmitBatchAsync(Bank, [job], atomic: false, preview: true, default))[0]);
        Assert.IsType<CommandResult.Done>(await SubmitAsync(server, job));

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
    public async Task A_store_above_the_limit_keeps_its_features_and_warns()
    {
        _format.Declared = 13;
        _machine.Options = new() { MaxFormat = 12 };
        var server = await _machine.StartWithBankAsync();

        await server.RequireFormatAsync(13, "a test", default);

        Assert.Contains("already has format 13, so --max-format 12", Assert.Single(server.Warnings), StringComparison.Ordinal);
        Assert.Equal(server.Warnings, _log.Lines);
    }

    [Fact]
    public async Task The_limit_refuses_the_next_format_by_name_and_no_feature_of_its_own()
    {
        _machine.Options = new() { MaxFormat = 12 };
        var server = await _machine.StartWithBankAsync();

        var refusal = await Assert.ThrowsAsync<UpgradeIncompleteException>(
            async () => await server.RequireFormatAsync(13, "a test", default));

        Assert.Contains("format 13, and --max-format 12", refusal.Message, StringComparison.Ordinal);
        Assert.IsType<CommandResult.Done>(await server.SubmitOneAsync(Give("grant", "world", Timestamp.Max)));
        Assert.Equal(12, _format.Declared);
        Assert.Empty(_log.Lines);
    }

    [Fact]
    public async Task A_command_beyond_the_limit_fails_by_name_and_its_neighbour_passes()
    {
        _machine.Options = new() { MaxFormat = 12 };
        var server = await _machine.StartWithBankAsync();
        var limit = new DebitLimit(LimitPeriod.Day, new Amount(9)) { WarnAtPercents = [50, 80] };
        var change = new ChangeAccount(AccountId.Parse("a"), null) { DebitLimits = [limit] };

        var results = await server.SubmitAsync(Bank, [change, Pay("neighbour", "world", "a", 1)], default);

        var failure = Assert.IsType<UpgradeIncompleteException>(Assert.IsType<CommandResult.Failed>(results[0]).Why);
        Assert.Equal((12, 12), (failure.MaxFormat, _format.Declared));
        Assert.IsType<CommandResult.Done>(results[1]);
    }

    [Fact]
    public async Task The_next_format_waits_for_an_older_node_and_the_log_names_its_cause()
    {
        var server = await _machine.StartWithBankAsync();
        _format.PassingChecks = 0;
        Assert.Equal(["node 2"], (await Assert.ThrowsAsync<UpgradeIncompleteException>(RequireAsync)).Processes);
        Assert.Equal(12, _format.Declared);

        _format.PassingChecks = int.MaxValue;
        await RequireAsync();

        Assert.Equal(13, _format.Declared);
        Assert.Contains("from 12 to 13, because of a new feature", Assert.Single(_log.Lines), StringComparison.Ordinal);

        Task RequireAsync() => server.RequireFormatAsync(13, "a new feature", default).AsTask();
    }

    [Fact]
    public async Task The_log_says_that_the_start_has_raised_an_old_store()
    {
        _format.RaisedFrom = 4;

        await _machine.StartAsync();

        Assert.Contains("rises from 4 to 12", Assert.Single(_log.Lines), StringComparison.Ordinal);
    }

    [Fact]
    public void The_limit_is_checked_without_a_read_of_the_format_that_could_hold_a_shard()
    {
        var gate = new FormatGate(_format, _machine.Time) { MaxFormat = 12 };

        Assert.Throws<UpgradeIncompleteException>(() => gate.CheckKnownLimit(13));

        Assert.Equal(0, _format.Reads);
    }

    [Fact]
    public async Task An_operator_raises_the_format_of_a_server_and_the_log_says_so()
    {
        var server = await _machine.StartWithBankAsync();

        await server.RunAsync(RaiseFormat.ToNewest, default);

        Assert.Equal(StoreFormats.Newest, _format.Declared);
        Assert.Contains(_log.Lines, line => line.Contains("an operator's request", StringComparison.Ordinal));
    }

    [Fact]
    public async Task An_operator_raises_the_format_of_a_read_replica()
    {
        using var own = new TestSigner();
        var ports = new ReplicaPorts(
            [], new MemorySlotStore(), new MemoryShardIndex(), new FollowerNotes(), own, new SeededEntropy(1), _machine.Time);
        var replica = new ReadReplica(ports with { Format = _format }, [], new ShardOptions(), NullLoggerFactory.Instance);
        Assert.NotEqual(StoreFormats.Newest, _format.Declared);

        await replica.RunAsync(RaiseFormat.ToNewest, default);
        Assert.Equal(StoreFormats.Newest, _format.Declared);
    }

    // As above, the replica declares a format that no open store has.
    [Theory]
    [InlineData(7)]
    [InlineData(8)]
    public async Task A_read_replica_copies_a_block_with_a_feature_only_if_its_limit_allows_the_raise(int limit)
    {
        var server = await _machine.StartWithBankAsync();
        await server.SubmitOneAsync(Pay("debt", "a", "world", 90) with { PastOverdraft = true });
        Assert.IsType<CommandResult.Done>(await server.SubmitOneAsync(StoreFormatTests.Sale("sale")));
        var trusted = TrustedKeys.Parse(await server.RunAsync(LedgerName.Directory, new ReadKeyHistory(), default));
        var format = new DeclaredFormat { Declared = 7 };
        using var own = new TestSigner();
        using var stop = new CancellationTokenSource();
        var ports = new ReplicaPorts(
            [new LyingSourceTests.Source(server, server, block => block)], new MemorySlotStore(), new MemoryShardIndex(),
            new FollowerNotes(), own, new SeededEntropy(1), Simulated.Time);
        var replica = new ReadReplica(
            ports with { Format = format }, trusted, new ShardOptions { MaxFormat = limit }, NullLoggerFactory.Instance);
        await replica.LoadAsync();

        var running = replica.RunAsync(stop.Token);
        await Simulated.AdvanceAsync(TimeSpan.FromMinutes(2));

        var height = server.Shards.Single(shard => shard.Key == BankShard).Status.Height;
        var hasSale = replica.Heads.Any(head => head.Shard == BankShard && head.Height == height);
        var warns = replica.Warnings.Any(warning => warning.Contains("--max-format 7", StringComparison.Ordinal));
        stop.Cancel();
        await running;
        Assert.Equal((limit, limit == 8, limit == 7), (format.Declared, hasSale, warns));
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

        public int Declared { get; set; } = StoreFormats.OldestWritten;

        public int? RaisedFrom { get; set; }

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

        public ValueTask<IReadOnlyList<string>> FindOlderNodesAsync(int format, CancellationToken cancellationToken) =>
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
