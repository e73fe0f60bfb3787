namespace Synod.Storage.Tables;

/// <summary>The account of one acceptor of a store without a home. Only the acceptor's row shows which connection leads to it.</summary>
internal sealed class AcceptorAccount
{
    private readonly IReadOnlyList<StoreTables> _candidates;
    private readonly Func<StoreTables, CancellationToken, Task<AcceptorLoss?>> _findLoss;
    private volatile StoreTables? _tables;

    /// <param name="store">The store's description.</param>
    /// <param name="candidates">The services that may have the acceptor.</param>
    /// <param name="refusesCopy">False if tables that were copied from another account will do.</param>
    /// <param name="isNew">True for an acceptor that was just created in the only candidate, and needs no check.</param>
    /// <param name="current">Returns the acceptor's votes under its newest address.</param>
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

    /// <summary>Why no candidate may be asked; null if they may.</summary>
    public string? Refusal { get; init; }

    /// <summary>The account; null until it is found.</summary>
    public StoreTables? Tables => _tables;

    /// <summary>The account, which was verified once.</summary>
    /// <exception cref="StoreException">It is lost, or silent.</exception>
    public async Task<StoreTables> RequireAsync(CancellationToken cancellationToken)
    {
        await Votes.RequireVerifiedAsync(cancellationToken);
        return _tables!;
    }

    /// <summary>The account, which has the acceptor's row and the table of votes now.</summary>
    /// <exception cref="StoreException">It is lost, or silent.</exception>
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
