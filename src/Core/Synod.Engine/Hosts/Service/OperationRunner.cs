using Synod.Engine.Ledgers;

namespace Synod.Engine.Hosts;

/// <summary>
/// Admits every write of a client, whether it comes over HTTP, from a grain or from the embedded client. It reserves the write's memory,
/// and sends it to the service (docs/internals/architecture.md, "Admit"). Reads pass through it too, and reserve nothing.
/// </summary>
/// <param name="memory">The memory for writes.</param>
public sealed class OperationRunner(ILedgerService ledgers, MemoryBudget memory)
{
    private const int MaxSmallBatch = 64;

    /// <summary>
    /// True to limit how many large batches may wait for memory. A batch from another process already occupies memory while it waits.
    /// </summary>
    public bool LimitsWaiting { get; init; }

    /// <summary>The bytes that a request must reserve; 0 if it is too small to count.</summary>
    public long MemoryFor(ServiceRequest request) =>
        request is SubmitCommands submit ? CountedBytes(submit, ledgers.Facts.MaySpanShards(submit.Ledger)) : 0;

    /// <summary>True if <see cref="MemoryFor"/> is 0. For nearly all single payments, this needs no lookup of the ledger.</summary>
    public bool NeedsNoMemory(SubmitCommands submit) => CountedBytes(submit, maySpanShards: true) == 0 || MemoryFor(submit) == 0;

    /// <summary>Reserves a request's memory until it has its result, and runs it.</summary>
    /// <exception cref="UnavailableException">There is no memory for it.</exception>
    public ValueTask<T> RunAsync<T>(ServiceRequest<T> request, CancellationToken cancellationToken) =>
        MemoryFor(request) is > 0 and var bytes
            ? ReserveAndRunAsync(request, bytes, cancellationToken)
            : RunReservedAsync(request, cancellationToken);

    /// <summary>
    /// Runs a request whose caller holds the bytes of <see cref="MemoryFor"/>, if it needs any. An HTTP request reserves them itself,
    /// because its reservation begins before its body is read, and lasts until its response is sent.
    /// </summary>
    public ValueTask<T> RunReservedAsync<T>(ServiceRequest<T> request, CancellationToken cancellationToken) =>
        request.SendAsync(ledgers, cancellationToken);

    private static long CountedBytes(SubmitCommands submit, bool maySpanShards)
    {
        var bytes = MemoryCosts.Of(submit.Commands, maySpanShards, submit.Batch is { IsIndivisible: true });
        return bytes > MemoryBudget.Uncounted ? bytes : 0;
    }

    private static bool IsLarge(IReadOnlyList<Command> commands) =>
        commands.Count > MaxSmallBatch || Enumerable.Range(0, commands.Count).Sum(i => Footprint.Of(commands, i)) > MemoryBudget.Uncounted;

    private async ValueTask<T> ReserveAndRunAsync<T>(ServiceRequest<T> request, long bytes, CancellationToken cancellationToken)
    {
        using var lease = memory.Lease(request.About!.Value);
        var isLimited = LimitsWaiting && request is SubmitCommands submit && IsLarge(submit.Commands);
        await (isLimited ? lease.GrowLoadedToAsync(bytes, cancellationToken) : lease.GrowToAsync(bytes, cancellationToken));
        return await RunReservedAsync(request, cancellationToken);
    }
}
