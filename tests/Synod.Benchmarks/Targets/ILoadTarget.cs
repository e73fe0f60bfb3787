namespace Synod.Benchmarks;

/// <summary>The target of a load. Its store is fresh, and each acknowledged transaction is durable.</summary>
internal interface ILoadTarget : IAsyncDisposable
{
    /// <summary>The target's name in reports.</summary>
    string Name { get; }

    /// <summary>Opens the accounts of the load without a limit, so that no transfer is refused.</summary>
    Task PrepareAsync(CancellationToken cancellationToken);

    /// <summary>Opens a connection, which sends one request at a time.</summary>
    ILoadConnection Connect();

    /// <summary>The resources used so far; null if they are not known.</summary>
    ResourceUsage? Usage();

    /// <summary>The sums of the totals of all accounts of the load.</summary>
    Task<TotalsSum> SumTotalsAsync(CancellationToken cancellationToken);

    /// <summary>Stops the target in an orderly way.</summary>
    /// <returns>The size of its files after that, in bytes; null if it is not known.</returns>
    Task<long?> StopAsync();
}

/// <summary>A target that can add up its ledger.</summary>
internal interface ISumsTarget : ILoadTarget
{
    /// <summary>Asks for the sums of all accounts, as <c>GET …/balances</c> does.</summary>
    Task ReadSumsAsync(CancellationToken cancellationToken);
}

/// <summary>A connection to a target.</summary>
internal interface ILoadConnection : IDisposable
{
    /// <summary>Prepares a request with some transactions of the load.</summary>
    void Make(long first, int count);

    /// <summary>Sends the request and waits for the whole answer.</summary>
    Task SendAsync(CancellationToken cancellationToken);

    /// <summary>Reads the answer.</summary>
    Tally Check();
}

/// <summary>The resources that a process has used.</summary>
/// <param name="Cpu">Processor time.</param>
/// <param name="Memory">Resident memory, in bytes.</param>
/// <param name="PeakMemory">Peak resident memory, in bytes.</param>
internal readonly record struct ResourceUsage(TimeSpan Cpu, long Memory, long PeakMemory);

/// <summary>Sums over all accounts.</summary>
internal readonly record struct TotalsSum(UInt128 Debits, UInt128 Credits);
