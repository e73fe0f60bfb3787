using Synod.Client;
using Synod.Engine.Ports;

namespace Synod.Cli;

/// <summary>The assets of accounts, each fetched from the service once.</summary>
internal sealed class AccountAssets(CommandSession session)
{
    private readonly Dictionary<AccountId, Asset> _known = [];
    private bool _isConfirmed;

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

    /// <summary>Before a write, asks a person whether digits alone are meant as minor units. A script is asked nothing.</summary>
    /// <param name="typed">One amount for each transfer, or one for all.</param>
    /// <param name="readTransfers">Reads the transfers.</param>
    /// <exception cref="CliException">The answer is not yes.</exception>
    public async Task ConfirmIfMinorAsync(TypedAmount[] typed, Func<Task<IReadOnlyList<Transfer>>> readTransfers)
    {
        if (!session.CanAsk() || typed.All(amount => amount.Minor is null))
        {
            return;
        }

        var assets = new Asset?[typed.Length];
        try
        {
            foreach (var (i, transfer) in (await readTransfers()).Take(typed.Length).Index())
            {
                assets[i] = await OfAsync(transfer.Debit, session.Cancel);
            }
        }
        catch (SynodProblemException e) when (e.Status is 403 or 404)
        {
            // A key may pay from an account that it cannot read. The question then names no asset.
        }

        var ambiguities = typed.Zip(assets, (amount, asset) => amount.AmbiguityIn(asset)).OfType<string>().Distinct().ToArray();
        if (ambiguities.Length > 0)
        {
            if (!await session.ConfirmAsync($"{string.Join('\n', ambiguities)}\nContinue with minor units?"))
            {
                throw new CliException(ExitCode.Refused, "Nothing was submitted.");
            }

            _isConfirmed = true;
        }
    }

    /// <summary>
    /// Warns of amounts that were typed as digits alone. Call it after the write: such amounts need no lookup, so a key that may not read
    /// the accounts can send them.
    /// </summary>
    /// <param name="typed">One amount for each transfer, or one for all.</param>
    /// <param name="transfers">The transfers. A capture or a refund may have fewer than were typed.</param>
    public async Task WarnIfMinorAsync(TypedAmount[] typed, IReadOnlyList<Transfer> transfers)
    {
        if (!_isConfirmed && Array.Exists(typed, amount => amount.Minor is not null) && await TryOfAsync(transfers) is { } assets)
        {
            var each = assets.Distinct().ToArray() is [var only] ? typed.Select(_ => only) : assets.Count == typed.Length ? assets : [];
            foreach (var (amount, asset) in typed.Zip(each).Distinct())
            {
                amount.WarnIfMinor(asset, session.Output);
            }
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
