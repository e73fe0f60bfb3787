using System.Reflection;
using Microsoft.Extensions.Time.Testing;
using Synod.Client;
using Synod.Ledger;
using Synod.Testing;

namespace Synod.EntityFrameworkCore.Tests;

/// <summary>The two stores of an application, and its clock. They outlast its instances.</summary>
internal sealed class Shop : IAsyncDisposable
{
    public static readonly LedgerName Books = LedgerName.Parse("shop");
    public static readonly AccountId Bank = AccountId.Parse("bank");
    public static readonly AccountId Sales = AccountId.Parse("sales");

    // The accepted writes, from which a ledger is restored.
    private readonly List<Func<Task>> _writes = [];
    private SynodTestLedger _ledger;

    private Shop(ShopDatabase database)
    {
        Database = database;
        _ledger = new SynodTestLedger(Time);
        Staff = ClientProxy.Create(Call);
    }

    public FakeTimeProvider Time { get; } = new();

    public ShopDatabase Database { get; }

    /// <summary>A client without faults.</summary>
    public ISynodClient Staff { get; }

    /// <summary>The present state of the ledger, for <see cref="RestoreLedgerAsync"/>.</summary>
    public int LedgerBackup => _writes.Count;

    public static async Task<Shop> CreateAsync(string provider = ShopDatabase.Sqlite)
    {
        var shop = new Shop(await ShopDatabase.CreateAsync(provider));
        await shop.CreateLedgerAsync(Books);
        return shop;
    }

    public static TransactionId Id(string id) => TransactionId.Parse(id);

    public static AccountId WalletOf(string customer) => AccountId.Parse($"wallets:{customer}");

    public static SubmitTransaction PaymentOf(string customer, uint price = 25) =>
        new(Id(customer), new Transfer(WalletOf(customer), Sales, new Amount(price)))
        {
            Reference = Reference.Parse($"order of {customer}"),
            Metadata = Metadata.Of(("address", $"{customer}'s street")),
        };

    public static ReverseTransaction RefundOf(string customer) => new(Id($"{customer}-refund"), reverses: Id(customer));

    public async Task CreateLedgerAsync(LedgerName name, int shards = 1)
    {
        var euro = Asset.Parse("EUR/2");
        await _ledger.Client.CreateLedgerAsync(name, shards);
        await _ledger.Client.SetChartAsync(
            name,
            [
                new("bank") { Asset = euro, NormalSide = NormalSide.Debit, Overdraft = Overdraft.Unlimited },
                new("sales") { Asset = euro, Overdraft = Overdraft.Unlimited },
                new("wallets:*") { Asset = euro },
            ]);
    }

    public Task TopUpAsync(string customer, uint amount = 25, LedgerName? ledger = null) => Staff.SubmitAsync(
        ledger ?? Books, new(Id($"top-up-{_writes.Count}"), new Transfer(Bank, WalletOf(customer), new Amount(amount))));

    /// <summary>A customer's balance and available amount, as in "25 0".</summary>
    public async Task<string> ReadWalletAsync(string customer, LedgerName? ledger = null)
    {
        var wallet = await Staff.ReadAccountAsync(ledger ?? Books, WalletOf(customer));
        return $"{wallet.Balance} {wallet.Available}";
    }

    /// <summary>The only pending transaction.</summary>
    public async Task<TransactionId> FindPendingAsync() =>
        (await Staff.ListTransactionsAsync(Books, new() { Status = TransactionStatus.Pending }).SingleAsync()).Id;

    /// <summary>Replaces the ledger by one that has only its earlier writes.</summary>
    public async Task RestoreLedgerAsync(int backup)
    {
        await _ledger.DisposeAsync();
        _ledger = new SynodTestLedger(Time);
        await CreateLedgerAsync(Books);
        _writes.RemoveRange(backup, _writes.Count - backup);
        foreach (var write in _writes)
        {
            await write();
        }
    }

    /// <summary>Calls a method of the ledger's client, without its cancellation token.</summary>
    public object? Call(MethodInfo method, object?[] arguments)
    {
        object?[] uncancelled = [.. arguments.Select(argument => argument is CancellationToken ? CancellationToken.None : argument)];
        return ClientProxy.IsWrite(method) ? WriteAsync() : Invoke();

        object? Invoke() => method.Invoke(_ledger.Client, BindingFlags.DoNotWrapExceptions, null, uncancelled, null);

        async Task<Written<TransactionDetails>> WriteAsync()
        {
            var written = await (Task<Written<TransactionDetails>>)Invoke()!;
            lock (_writes)
            {
                _writes.Add(() => (Task)Invoke()!);
            }

            return written;
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _ledger.DisposeAsync();
        Database.Dispose();
    }
}

/// <summary>An <see cref="ISynodClient"/> that passes every call to one function.</summary>
public class ClientProxy : DispatchProxy
{
    private Func<MethodInfo, object?[], object?>? _call;

    internal static ISynodClient Create(Func<MethodInfo, object?[], object?> call)
    {
        var client = Create<ISynodClient, ClientProxy>();
        ((ClientProxy)(object)client)._call = call;
        return client;
    }

    internal static bool IsWrite(MethodInfo method) => method.ReturnType == typeof(Task<Written<TransactionDetails>>);

    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) => _call!(targetMethod!, args!);
}
