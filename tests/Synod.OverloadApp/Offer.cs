namespace Synod.OverloadApp;

/// <summary>How an application reaches the ledger.</summary>
internal enum CallWay
{
    /// <summary><c>ISynodClient</c> over HTTP, with the addresses of all silos.</summary>
    Http,

    /// <summary><c>ISynodClient</c> over HTTP, with twice as many calls in flight as its one silo runs and queues.</summary>
    CrowdedHttp,

    /// <summary><c>ISynodClient</c> in an Orleans client app.</summary>
    ClientApp,

    /// <summary><c>ILedgerGrain</c> in an Orleans client app. It has neither a limit nor retries.</summary>
    LedgerGrain,

    /// <summary><c>ISynodClient</c> in a grain of each of the application's own silos.</summary>
    Grains,
}

/// <summary>The payments that an application is to make. Each moves one minor unit from <see cref="Payer"/>.</summary>
/// <param name="Payee">The account that gets them.</param>
/// <param name="Seconds">For how long new ones start.</param>
internal sealed record Offer(string Payee, double Seconds)
{
    public const string Ledger = "bench";
    public const string Payer = "world";

    /// <summary>So many start in a second, whatever the responses are; 0 to use <see cref="Callers"/>.</summary>
    public double Rate { get; init; }

    /// <summary>So many callers each start a payment when their previous one has ended.</summary>
    public int Callers { get; init; }
}

/// <summary>How the payments of an <see cref="Offer"/> ended.</summary>
/// <param name="AcknowledgedAt">For each acknowledged payment, the seconds since the offer's start, in ascending order.</param>
/// <param name="MedianMs">The median latency of those payments.</param>
/// <param name="Refused">The number that failed without an effect.</param>
/// <param name="Unknown">The number with an unknown outcome.</param>
internal sealed record OfferResult(float[] AcknowledgedAt, double MedianMs, long Refused, long Unknown);

/// <summary>Real payments in a closed loop, between random accounts. The ledgers get them in turn.</summary>
/// <param name="Accounts">The accounts that each ledger has: at least two.</param>
/// <param name="Callers">So many callers each start a payment when their previous one has ended.</param>
/// <param name="Seconds">For how long new ones start.</param>
/// <param name="Seed">Determines the accounts and the amounts.</param>
internal sealed record TenantOffer(string[] Ledgers, string[] Accounts, int Callers, double Seconds, int Seed);

/// <summary>The payments of a <see cref="TenantOffer"/>, which were all acknowledged.</summary>
/// <param name="Amount">The sum of all their transfers.</param>
/// <param name="LatenciesMs">The latency of each.</param>
internal sealed record TenantResult(ulong Amount, float[] LatenciesMs);
