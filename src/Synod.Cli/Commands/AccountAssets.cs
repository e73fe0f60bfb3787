using Synod.Client;
using Synod.Engine.Ports;

namespace Synod.Cli;

/// <summary>The assets of accounts, each fetched from the service once.</summary>
internal sealed class AccountAssets(CommandSession session)
{
    private readonly Dictionary<AccountId, Asset> _known = [];

    /// <summary>An account's asset, or the one that the chart would open it with.</summary>
    public async Task<Asset> OfAsync(AccountId id, CancellationToken cancellationToken)
    {
        if (!_known.TryGetValue(id, out var asset))
        {
            asset = await ReadAsync(id, cancellationToken);
            _known.Add(id, asset);
        }

        return asset;
    }

    /// <summary>The asset of each transfer; null if the service does not answer in time, or refuses.</summary>
    public async Task<IReadOnlyList<Asset>?> TryOfAsync(IReadOnlyList<Transfer> transfers)
    {
        using var soon = new CancellationTokenSource(Timeouts.DisplayLookUp, session.Host.Clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(soon.Token, session.Cancel);
        try
        {
            var unknown = transfers.Select(transfer => transfer.Debit).Distinct().Where(id => !_known.ContainsKey(id));
            foreach (var some in unknown.Chunk(SynodClient.MaxAccounts).ToArray())
            {
                foreach (var account in await session.Client.ReadAccountsAsync(session.Ledger, some, either.Token))
                {
                    _known.Add(account.Id, account.Asset);
                }
            }

            return [.. transfers.Select(transfer => _known[transfer.Debit])];
        }
        catch (Exception exception) when (exception is SynodException or OperationCanceledException)
        {
            return null;
        }
    }

    /// <summary>A typed amount of an account's asset, in minor units.</summary>
    public Task<Amount> AmountOfAsync(TypedAmount typed, AccountId account) => AmountOfAsync(typed, () => Task.FromResult(account));

    /// <summary>The same for an account that has to be looked up. With <c>--minor-units</c>, nothing is read.</summary>
    public async Task<Amount> AmountOfAsync(TypedAmount typed, Func<Task<AccountId>> findAccount)
    {
        try
        {
            return typed.OfAnyAsset(session.InMinorUnits)
                ?? typed.Of(await OfAsync(await findAccount(), session.Cancel), session.InMinorUnits);
        }
        catch (SynodProblemException refusal) when (refusal.Status == 403)
        {
            session.Output.Note($"This key may not read the asset of the amount '{typed}'. Give it in minor units, with --minor-units.");
            throw;
        }
    }

    private async Task<Asset> ReadAsync(AccountId id, CancellationToken cancellationToken)
    {
        try
        {
            return (await session.Client.ReadAccountAsync(session.Ledger, id, cancellationToken: cancellationToken)).Asset;
        }
        catch (SynodProblemException missing) when (missing.Problem.Code == ProblemCodes.AccountNotFound)
        {
            if ((await ReadChartAsync(cancellationToken))?.RuleOf(id)?.Asset is { } asset)
            {
                return asset;
            }

            throw;
        }
    }

    // Null if the key may not read the whole ledger, or the ledger does not exist.
    private async Task<Chart?> ReadChartAsync(CancellationToken cancellationToken)
    {
        try
        {
            return Chart.Create(0, (await session.Client.ReadChartAsync(session.Ledger, cancellationToken)).Rules);
        }
        catch (SynodProblemException e) when (e.Status is 403 or 404)
        {
            return null;
        }
    }
}
