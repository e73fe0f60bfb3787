namespace Synod.Grains;

/// <summary>The state of a delivery.</summary>
/// <param name="IsResting">True if it has delivered everything and has stopped reading, so that its ledger can sleep.</param>
/// <param name="Problem">Why or where its last attempt has failed; null if it has not.</param>
/// <param name="IsPassing">True if the problem is one that ends by itself.</param>
[GenerateSerializer, Immutable, Alias("synod.SubscriptionStatus")]
internal sealed record SubscriptionStatus(bool IsResting = false, string? Problem = null, bool IsPassing = false)
{
    /// <summary>A shorter lag counts as none, since finding a ledger that has grown takes seconds.</summary>
    public static readonly TimeSpan MinLag = TimeSpan.FromSeconds(5);

    /// <summary>From this lag on, the log and the status warn.</summary>
    public static readonly TimeSpan WarningLag = TimeSpan.FromMinutes(1);

    private const int MaxLedgersPerState = 100;

    /// <summary>The ledgers that fail or lag, the worst first. A state with many ledgers has those with the longest lags.</summary>
    [Id(0)]
    public LedgerDelivery[] Ledgers { get; init; } = [];

    /// <summary>The number of ledgers that fail or lag, including those that <see cref="Ledgers"/> has no room for.</summary>
    [Id(1)]
    public int LedgersBehind { get; init; }

    /// <summary>The longest lag of its ledgers.</summary>
    public TimeSpan Lag => Ledgers.Select(ledger => ledger.Lag).DefaultIfEmpty().Max();

    /// <summary>The worst state of the subscription itself and of its ledgers.</summary>
    public DeliveryState State => Ledgers.Select(ledger => ledger.State).Append(OwnState).Max();

    /// <summary>The ledger with the longest lag that is worth a warning; null for none. A failure has a warning of its own.</summary>
    public LedgerDelivery? Late => Array.Find(Ledgers, ledger => ledger.State == DeliveryState.Behind && ledger.Lag >= WarningLag);

    private DeliveryState OwnState => Problem is null ? DeliveryState.Current : IsPassing ? DeliveryState.Waiting : DeliveryState.Stopped;

    /// <summary>Adds those of the ledgers with undelivered events that fail or lag.</summary>
    public SubscriptionStatus With(IEnumerable<LedgerDelivery> ledgers)
    {
        var behind = ledgers.Where(ledger => ledger.State != DeliveryState.Behind || ledger.Lag >= MinLag).ToArray();
        var worst = behind.GroupBy(ledger => ledger.State).OrderByDescending(group => group.Key)
            .SelectMany(group => group.OrderByDescending(ledger => ledger.Lag).Take(MaxLedgersPerState));
        return this with { Ledgers = [.. worst], LedgersBehind = behind.Length };
    }
}

/// <summary>A subscription's delivery of one ledger that has undelivered events.</summary>
/// <param name="Ledger">The ledger.</param>
/// <param name="State">Why it has them.</param>
/// <param name="Lag">The age of the oldest event after its position. If that cannot be read, the time since the first attempt.</param>
[GenerateSerializer, Immutable, Alias("synod.LedgerDelivery")]
internal sealed record LedgerDelivery(LedgerName Ledger, DeliveryState State, TimeSpan Lag);

/// <summary>How a delivery stands, from the best to the worst.</summary>
internal enum DeliveryState
{
    /// <summary>Events arrive within seconds.</summary>
    Current,

    /// <summary>Events arrive late.</summary>
    Behind,

    /// <summary>It has a problem that ends by itself.</summary>
    Waiting,

    /// <summary>A grain or the storage fails, or a key is refused.</summary>
    Stopped,

    /// <summary>The ledger has lost the position, and an operator must resume the subscription.</summary>
    HistoryLost,
}
