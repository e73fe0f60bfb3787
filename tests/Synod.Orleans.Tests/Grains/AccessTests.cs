using Synod.Engine.Access;
using Synod.Engine.Ports;
using Synod.Engine.Votes;
using Synod.Ledger;
using Synod.Runtime;
using Synod.Storage.Memory;

namespace Synod.Grains.Tests;

/// <summary>Who may call the grains of a cluster that has keys.</summary>
[Trait("Tier", "Thorough")]
public class AccessTests
{
    [Theory]
    [OnEachStore(IsSlow = true)]
    public async Task Grains_answer_silos_and_apps_with_a_key_that_permits_it(StoreKind store)
    {
        await using var disks = await ClusterStore.OpenAsync(store);
        var access = new AccessControl(new SeededEntropy(7), TimeProvider.System) { Rates = new(new StoppedTime(), usual: 1) };
        await access.OpenAsync(new KeysInMemory(), default);
        await using var cluster = await LedgerCluster.StartAsync(disks, configure: silo => silo.DedicateToSynod(), access: access);
        await cluster.OpenBankAsync(shards: 2);
        var ledger = cluster.Ledger;
        var keys = new Dictionary<string, string>();
        foreach (var may in new[] { "administer", "bank/write", "read", "other/write", "read:a", "0/administer" })
        {
            Assert.True(Permission.TryParse(may, out var permission, out _));
            keys[may] = (await access.CreateAsync($"key-{keys.Count}", [permission], default))!.Value.Secret;
        }

        foreach (var secret in new[] { null, "wrong", keys["other/write"], keys["read:a"] })
        {
            Send(secret);
            await Assert.ThrowsAsync<UnauthorizedAccessException>(() => ledger.FindAsync(default));
        }

        var expired = new KeyRecord(KeyStep.Created, new AuthorId(9), "old") { Hash = AccessKey.HashOf("old"), At = new(1) };
        await access.MergeAsync([expired with { May = access.Keys!.Keys[0].May, ExpiresAt = new(2) }], default);
        Send("old");
        var refused = await Assert.ThrowsAsync<UnauthorizedAccessException>(() => ledger.FindAsync(default));
        Assert.Contains("'old' expired at 1970", refused.Message, StringComparison.Ordinal);

        Send(keys["read"]);
        Assert.NotNull(await ledger.FindAsync(default));
        await Assert.ThrowsAsync<UnauthorizedAccessException>(
            () => ledger.SubmitAsync([LedgerCluster.Pay("t-1", "world", "a", 5)], default));

        // Across shards: silos call each other for it.
        Send(keys["bank/write"]);
        Command[] payments = [.. "abcd".Select(to => LedgerCluster.Pay($"p-{to}", "world", $"{to}", 5))];
        Assert.All(await ledger.SubmitAsync(payments, default), result => Assert.IsType<CommandResult.Done>(result));
        await AssertAuthorAsync(ledger, access.Keys!.Keys.Single(key => key.Name == "key-1").Author, "abcd".Select(to => $"p-{to}"));

        // Calls with two keys at once, which share messages between the silos.
        await Task.WhenAll(Enumerable.Range(0, 40).Select(async i =>
        {
            Send(keys[i % 2 == 0 ? "administer" : "bank/write"]);
            await ledger.SubmitAsync([LedgerCluster.Pay($"s-{i}", "world", "c", 1)], default);
            await AssertAuthorAsync(ledger, access.Keys.Keys.Single(key => key.Name == $"key-{i % 2}").Author, [$"s-{i}"]);
        }));

        var debt = LedgerCluster.Pay("t-2", "a", "b", 50) with { PastOverdraft = true };
        await Assert.ThrowsAsync<UnauthorizedAccessException>(() => ledger.SubmitAsync([debt], default));
        await Assert.ThrowsAsync<UnauthorizedAccessException>(() => ledger.CloseBooksAsync(new Timestamp(1), default));

        // Orleans' own management grain, which can drop activations, for example.
        var management = cluster.Client.GetGrain<IManagementGrain>(0);
        await Assert.ThrowsAsync<UnauthorizedAccessException>(() => management.GetHosts());

        // That grain's key looks like the ledger name "0". A permission for that ledger must not open it.
        Send(keys["0/administer"]);
        await Assert.ThrowsAsync<UnauthorizedAccessException>(() => management.GetHosts());

        Send(keys["administer"]);
        Assert.NotEmpty(await management.GetHosts());
        Assert.IsType<CommandResult.Done>(Assert.Single(await ledger.SubmitAsync([debt], default)));
        Assert.IsType<CommandResult.Done>(await ledger.CloseBooksAsync(new Timestamp(1), default));

        // The key has submitted 21 items so far.
        Assert.Null(access.Rates.Charge("key-0", null, TransactionRates.Burst - 21));
        await AssertOverloadedAsync(() => ledger.SubmitAsync([debt], default));
        await AssertOverloadedAsync(() => ledger.SettleAsync(new SettlePending(debt.Id, new Amount(1)), default));
        await AssertOverloadedAsync(() => ledger.CorrectAsync(new CorrectTransaction(debt.Id, debt.Transfers), preview: true, default));
    }

    private static async Task AssertOverloadedAsync(Func<Task> call) =>
        Assert.Equal(UnavailableReason.Overloaded, (await Assert.ThrowsAsync<UnavailableException>(call)).Reason);

    [Theory]
    [OnEachStore(IsSlow = true)]
    public async Task A_managers_new_key_changes_accounts_at_once_and_creates_no_money(StoreKind store)
    {
        await using var disks = await ClusterStore.OpenAsync(store);
        var keys = new KeysInMemory();
        var access = new AccessControl(new SeededEntropy(7), TimeProvider.System);
        var elsewhere = new AccessControl(new SeededEntropy(8), TimeProvider.System);
        await access.OpenAsync(keys, default);
        await elsewhere.OpenAsync(keys, default);
        await using var cluster = await LedgerCluster.StartAsync(disks, configure: silo => silo.DedicateToSynod(), access: access);
        await cluster.OpenBankAsync(shards: 1);
        await access.CreateAsync("first", [new Permission(Right.Administer, null, null)], default);
        var freeze = new ChangeAccount(AccountId.Parse("a"), null) { Status = AccountStatus.Frozen };

        Permission[] may = [new(Right.Manage, null, null)];
        Send((await elsewhere.CreateAsync("staff", may, rate: null, expiresAt: null, default)).Secret);

        Assert.IsType<CommandResult.Done>(Assert.Single(await cluster.Ledger.SubmitAsync([freeze], default)));
        foreach (var command in new Command[] { LedgerCluster.Pay("t", "world", "b", 5), freeze with { Overdraft = Overdraft.Unlimited } })
        {
            await Assert.ThrowsAsync<UnauthorizedAccessException>(() => cluster.Ledger.SubmitAsync([freeze, command], default));
        }
    }

    private static async Task AssertAuthorAsync(ILedgerGrain ledger, AuthorId author, IEnumerable<string> ids)
    {
        foreach (var id in ids)
        {
            var place = (await ledger.FindTransactionAsync(TransactionId.Parse(id), ReadConsistency.Strong, default))!.CreatedIn;
            var block = BlockCodec.Decode((await ledger.FindBlockAsync(place.Shard, place.Height, default))!.Value);
            Assert.Equal(author, block.AuthorOf(place.Index));
        }
    }

    private static void Send(string? secret)
    {
        RequestContext.Clear();
        if (secret is not null)
        {
            RequestContext.Set(SynodKey.ContextName, secret);
        }
    }

    private sealed class StoppedTime : TimeProvider
    {
        public override long GetTimestamp() => 0;
    }

    private sealed class KeysInMemory : IAccessStore
    {
        private string? _text;

        public TimeSpan Patience => TimeSpan.FromSeconds(1);

        public IStoreAcceptors Acceptors { get; } = StoreAcceptors.Fixed([new Storage.Memory.MemorySlotStore()]);

        public ValueTask<string?> ReadAsync(CancellationToken cancellationToken) => new(_text);

        public ValueTask<bool> ReplaceAsync(string? read, string text, CancellationToken cancellationToken)
        {
            var isSame = Interlocked.CompareExchange(ref _text, text, read) == read;
            return new(isSame);
        }
    }
}
