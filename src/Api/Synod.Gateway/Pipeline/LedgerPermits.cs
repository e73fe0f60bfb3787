namespace Synod.Gateway;

/// <summary>A number of permits for each ledger. Ledgers are hashed to a fixed number of semaphores, since callers choose names.</summary>
internal sealed class LedgerPermits(int count)
{
    private readonly SemaphoreSlim[] _permits = [.. Enumerable.Range(0, 64).Select(_ => new SemaphoreSlim(count))];

    public SemaphoreSlim Of(LedgerName ledger) => _permits[ledger.Value.Aggregate(0, (hash, c) => ((hash * 31) + c) % _permits.Length)];
}
