using Synod.Client;
using Synod.Ledger;

namespace Synod.Benchmarks.Features;

/// <summary>The ledger of a marketplace, drawn from a seed. Each customer has about ten payments at every size.</summary>
/// <param name="size">1 for the usual size. All counts below are multiplied by it.</param>
internal sealed class FeatureBooks(int shards, int size, ulong seed)
{
    public const int EmptyWallets = 50;
    private const int Customers = 500;
    private const int Payments = 5_000;
    private const int Savers = 4;
    private const int OpenReservations = 500;
    private const int Grants = 100;
    private const int Refunds = 50;
    private const int Days = 365;
    private const int CommandsInABlock = 250;

    // A prime that divides no count. Steps of this length visit each customer or payment once before they repeat.
    private const int Stride = 7_919;

    private SplitMix _random = new(seed, place: 0);
    private long _customersDrawn = (long)(seed % Customers);
    private long _paymentsDrawn = (long)(seed % Payments);
    private int _closings;

    public static Asset Euro { get; } = Asset.Parse("EUR/2");

    /// <summary>The first day of the year with backdated postings. Its first month is closed.</summary>
    public static DateTimeOffset Start { get; } = new(DateTime.UtcNow.Year - 2, 1, 1, 0, 0, 0, TimeSpan.Zero);

    public static Timestamp GrantExpiry { get; } = Timestamp.From(Start.AddYears(4));

    /// <summary>Gets all payments.</summary>
    public static AccountId Shop { get; } = AccountId.Parse("shop");

    /// <summary>Has many open reservations.</summary>
    public static AccountId Seller { get; } = AccountId.Parse("seller");

    /// <summary>Has one backdated posting on each day of a year.</summary>
    public static AccountId Saver { get; } = AccountId.Parse("savers:0");

    /// <summary>Has many grants.</summary>
    public static AccountId Credits { get; } = AccountId.Parse("credits");

    public static AccountId Cash { get; } = AccountId.Parse("cash");

    public static AccountId Fees { get; } = AccountId.Parse("income:fees");

    /// <summary>A payment with many partial refunds.</summary>
    public static TransactionId Refunded { get; } = TransactionId.Parse("refunded");

    public LedgerName Name { get; } = LedgerName.Parse($"books-{shards}");

    public int Shards => shards;

    public int Size => size;

    public static AccountId EmptyWallet(int number) => AccountId.Parse($"empty:{number % EmptyWallets}");

    public static OpenAccount Open(AccountId id) =>
        new(id, Euro, NormalSide.Credit, Overdraft.Unlimited, Metadata.Of(("name", $"Holder of {id}."), ("tier", "basic")));

    public int Below(int bound) => (int)_random.Below((ulong)bound);

    public AccountId DrawCustomer() => Customer(_customersDrawn++ * Stride % (Customers * size));

    public AccountId DrawCustomerOnShardOf(AccountId account) => Enumerable.Range(0, Customers)
        .Select(_ => DrawCustomer())
        .First(customer => Placement.ShardOf(customer, shards) == Placement.ShardOf(account, shards));

    /// <summary>An account id that begins with a prefix, and belongs to the shard of another account.</summary>
    public AccountId NameOnShardOf(AccountId account, string prefix) => Enumerable.Range(0, int.MaxValue)
        .Select(number => AccountId.Parse($"{prefix}:{number}"))
        .First(id => Placement.ShardOf(id, shards) == Placement.ShardOf(account, shards));

    /// <summary>The number in the id, the reference and the metadata of one of the payments.</summary>
    public long DrawPayment() => _paymentsDrawn++ * Stride % (Payments * size);

    /// <summary>A time just after the last one before which the books were closed.</summary>
    public DateTimeOffset NextClosing() => Start.AddMonths(1).AddSeconds(_closings++);

    /// <summary>A random customer pays the shop, and a fee.</summary>
    public SubmitTransaction Pay(string id)
    {
        var customer = Customer(Below(Customers * size));
        Transfer[] transfers = [new(customer, Shop, DrawAmount()), new(customer, Fees, new Amount(25))];
        return new(TransactionId.Parse(id), transfers, null, Metadata.Of(("channel", "web"), ("order", id)), Reference.Parse($"ref-{id}."));
    }

    /// <summary>A random customer reserves an amount for a payee.</summary>
    public SubmitTransaction Reserve(string id, AccountId payee) =>
        Move(id, Customer(Below(Customers * size)), payee) with { Pending = new PendingTerms(TimeoutSeconds: 86_400) };

    public SubmitTransaction Move(string id, AccountId from, AccountId to) =>
        new(TransactionId.Parse(id), new Transfer(from, to, DrawAmount()));

    public async Task CreateAsync(ISynodClient client)
    {
        await client.CreateLedgerAsync(Name, shards);
        await client.SetChartAsync(Name, [new ChartRule("*")]);
        await SubmitAsync(client, Accounts());
        await SubmitAsync(client, Transactions());
        await SubmitAsync(client, Many(Refunds, n => Refund($"refund-{n}")));
        await client.CloseBooksAsync(Name, Timestamp.From(NextClosing()));
    }

    public async Task SubmitAsync(ISynodClient client, IEnumerable<Command> commands)
    {
        foreach (var batch in commands.Chunk(CommandsInABlock))
        {
            await client.SubmitBatchAsync(Name, batch);
        }
    }

    public static ReverseTransaction Refund(string id) => new(TransactionId.Parse(id), Refunded) { Amounts = [new Amount(1)] };

    /// <summary>So many items at the usual size, and ten times as many at ten times the size.</summary>
    public T[] Many<T>(int usualCount, Func<int, T> make) => [.. Enumerable.Range(0, usualCount * size).Select(make)];

    private static AccountId Customer(long number) => AccountId.Parse($"customers:{number}");

    private Amount DrawAmount() => new((uint)(1_000 + Below(100_000)));

    private Command[] Accounts() =>
    [
        Open(Shop), Open(Seller), Open(Cash), Open(Fees), new OpenAccount(Credits, Euro),
        .. Many(Customers, n => Open(Customer(n))),
        .. Many(Savers, n => Open(AccountId.Parse($"savers:{n}"))),
        .. Enumerable.Range(0, EmptyWallets).Select(n => new OpenAccount(EmptyWallet(n), Euro)),
    ];

    private Command[] Transactions() =>
    [
        new SubmitTransaction(Refunded, new Transfer(Cash, Fees, new Amount(1_000_000))),
        .. Enumerable.Range(0, 5).Select(n => Reserve($"shop-reservation-{n}", Shop)),
        .. Many(Savers * Days, n => Move($"saving-{n}", Cash, AccountId.Parse($"savers:{n / Days}")) with
        {
            EffectiveAt = Timestamp.From(Start.AddDays(n % Days).AddHours(Below(24))),
        }),
        .. Many(Grants, n => Move($"grant-{n}", Cash, Credits) with { Expiries = [new TransferExpiry(0, GrantExpiry)] }),
        .. Many(Payments, n => Pay($"pay-{n}")),
        .. Many(OpenReservations, n => Reserve($"reservation-{n}", Seller)),
    ];
}
