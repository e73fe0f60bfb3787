namespace Synod.Benchmarks;

/// <summary>A part of a load.</summary>
internal interface ILoadPhase
{
    /// <summary>One past the last transaction that was sent.</summary>
    long Next { get; }

    /// <summary>The latencies of requests.</summary>
    LatencyHistogram Latencies { get; }

    /// <summary>The outcomes of the transactions.</summary>
    Tally Tally { get; }

    /// <summary>Sends everything and waits for the answers.</summary>
    Task RunAsync(CancellationToken cancellationToken);
}
