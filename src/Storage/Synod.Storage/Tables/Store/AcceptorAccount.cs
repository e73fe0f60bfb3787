namespace Synod.Storage.Tables;

/// <summary>
/// Finds and verifies the table service (a storage account or database) that holds one acceptor, in a store without a primary account. A
/// connection does not say which acceptor it leads to, so each candidate service is searched for the acceptor's row.
/// </summary>
internal sealed class AcceptorAccount
{
    private readonly IReadOnlyList<StoreTables> _candidates;
    private readonly Func<StoreTables, CancellationToken, Task<AcceptorLoss?>> _findLoss;
    private volatile StoreTables? _tables;

    /// <param name="store">The row that describes the store.</param>
    /// <param name="candidates">The services that may have the acceptor.</param>
    /// <param name="refusesCopy">True to count the acceptor as lost if its tables were copied from another table service.</param>
    /// <param name="isNew">True for an acceptor that was just created in the only candidate, and needs no check.</param>
    /// <param name="current">Returns the acceptor's votes at its newest address, so that requests follow a change of address.</param>
    public AcceptorAccount(
        StoreRow store, int number, IReadOnlyList<StoreTables> candidates, bool refusesCopy, bool isNew, TimeProvider clock,
        Func<LateVotes?>? current = null)
    {
        _candidates = candidates;
        _findLoss = (tables, token) => tables.FindLossAsync(store, number, refusesCopy, token);
        _tables = isNew ? candidates[0] : null;
        Votes = new LateVotes(
            () => _tables!.Votes.Of(store.ServiceId, number),
            isNew ? null : new AcceptorLoss("It did not answer in time.", IsSilent: true),
            () => FindLossAsync(CancellationToken.None), clock, current)
        {
            IsGuarded = candidates.Any(tables => tables.Backend.IsGuarded),
        };
    }

    public LateVotes Votes { get; }

    /// <summary>The reason why none of the candidate services may be contacted, or null if they may be.</summary>
    public string? Refusal { get; init; }

    /// <summary>The table service that holds the acceptor, or null until it has been found.</summary>
    public StoreTables? Tables => _tables;

    /// <summary>Returns the acceptor's table service. An earlier successful verification is reused, without a new request.</summary>
    /// <exception cref="StoreException">The acceptor is lost, or its table service does not answer.</exception>
    public async Task<StoreTables> RequireAsync(CancellationToken cancellationToken)
    {
        await Votes.RequireVerifiedAsync(cancellationToken);
        return _tables!;
    }

    /// <summary>Checks again that the table service has the acceptor's row and the table of votes, and returns that service.</summary>
    /// <exception cref="StoreException">The acceptor is lost, or its table service does not answer.</exception>
    public async Task<StoreTables> VerifyAsync(CancellationToken cancellationToken) =>
        await FindLossAsync(cancellationToken) is { } loss ? throw new StoreException(loss.Why) : _tables!;

    private async Task<AcceptorLoss?> FindLossAsync(CancellationToken cancellationToken)
    {
        if (Refusal is not null)
        {
            return new AcceptorLoss(Refusal, IsMisplaced: true);
        }

        var losses = new List<AcceptorLoss>();
        var asked = _tables is { } known ? [known] : _candidates;
        await foreach (var check in Task.WhenEach(asked.Select(async tables => (tables, await _findLoss(tables, cancellationToken)))))
        {
            var (tables, loss) = await check;
            if (loss is null)
            {
                _tables = tables;
                return null;
            }

            losses.Add(loss);
        }

        return losses.MaxBy(loss => loss.IsSilent) ?? new AcceptorLoss("None of the connections leads to it.");
    }
}
