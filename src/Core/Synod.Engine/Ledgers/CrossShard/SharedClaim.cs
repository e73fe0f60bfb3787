using Synod.Engine.Ports;

namespace Synod.Engine.Ledgers;

/// <summary>One reservation (claim) of transaction ids in the id register, for a group of payments that end at different times.</summary>
/// <remarks>
/// The id of a refused payment must be free again before its caller gets the response, but the register releases only whole claims. So the
/// ids of the unfinished payments are claimed a second time, and then the first claim is released.
/// </remarks>
/// <param name="register">The ledger's id register.</param>
/// <param name="batch">The payments.</param>
/// <param name="claimed">The claim of all their ids.</param>
internal sealed class SharedClaim(IIdRegister register, RoutedBatch batch, ClaimedIds claimed)
{
    private static readonly CommandResult InNextClaim =
        new CommandResult.Failed(new UnavailableException(UnavailableReason.Overloaded, "The next claim has this id."));

    private readonly Lock _lock = new();

    // All three guarded by _lock.
    private readonly CommandResult?[] _results = new CommandResult?[batch.Transactions.Count];
    private int _ended;
    private Task _releasing = Task.CompletedTask;

    // The current reservation of transaction ids, and how many ids it covers. It needs no lock, since releases run one after another.
    private (ClaimedIds Ids, int Count) _held = (claimed, batch.Transactions.Count);

    /// <summary>True if a payment has its result.</summary>
    public bool HasEnded(int number)
    {
        lock (_lock)
        {
            return _results[number] is not null;
        }
    }

    /// <summary>Records a payment's result.</summary>
    /// <returns>A task that completes when the caller may be answered; null if the payment already has a result.</returns>
    public Task? TryEnd(int number, CommandResult result)
    {
        lock (_lock)
        {
            if (_results[number] is not null)
            {
                return null;
            }

            _results[number] = result;
            if (++_ended == _results.Length || result is not CommandResult.Done)
            {
                _releasing = ReleaseEndedAsync(_releasing);
            }

            return result is CommandResult.Done ? Task.CompletedTask : _releasing;
        }
    }

    private async Task ReleaseEndedAsync(Task earlier)
    {
        // Yields, since the caller holds the lock.
        await Task.Yield();
        await earlier;
        CommandResult?[] results;
        lock (_lock)
        {
            results = [.. _results];
        }

        int[] open = [.. Enumerable.Range(0, results.Length).Where(number => results[number] is null)];
        var (ids, count) = _held;
        if (open.Length < count && (open is [] ? ids : await TryClaimAgainAsync(open)) is { } next)
        {
            _held = (next, open.Length);
            await ids.ReleaseAsync(Array.ConvertAll(results, result => result ?? InNextClaim));
        }
    }

    private async Task<ClaimedIds?> TryClaimAgainAsync(int[] numbers)
    {
        var (hashes, homes) = batch.ToClaim();
        var wanted = new IdsAndHomes(Array.ConvertAll(numbers, n => hashes.Span[n]), Array.ConvertAll(numbers, n => homes.Span[n]));
        try
        {
            var again = new ClaimedIds(register, await register.ClaimAsync(wanted, CancellationToken.None), numbers);
            if (again.Claim.Term == _held.Ids.Claim.Term)
            {
                return again;
            }

            // Release the second reservation of the ids, and keep the first. The id register has begun a new term (a new fencing number)
            // between the two, and a reservation in the new term does not protect commands that were sent in the old one.
            await again.ReleaseUnusedAsync();
        }
        catch (Exception e) when (e is UnavailableException or StoreException or NoQuorumException)
        {
            // All ids stay reserved until the next release.
        }

        return null;
    }
}
