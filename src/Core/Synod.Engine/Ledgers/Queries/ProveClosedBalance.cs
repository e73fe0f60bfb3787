using Synod.Engine.Ports;
using Synod.Engine.Shards;

namespace Synod.Engine.Ledgers;

/// <summary>
/// Proves an account's balance at a date for which the books are closed, with the receipt of an entry that records that balance; null if
/// there is no such entry. If the account does not exist or the books are still open, the query throws a <see cref="RefusedException"/>.
/// </summary>
/// <param name="Id">The account.</param>
/// <param name="Before">The balance includes the postings that are effective before this date.</param>
/// <param name="MayState">
/// True to write the entry that records the balance, unless one was already written under the current signing key.
/// </param>
public sealed record ProveClosedBalance(AccountId Id, Timestamp Before, bool MayState) : ILedgerQuery<ClosedBalanceProof?>
{
    /// <inheritdoc/>
    public string Kind => "prove-closed-balance";

    async ValueTask<ClosedBalanceProof?> ILedgerQuery<ClosedBalanceProof?>.ExecuteAsync(
        LedgerShards ledger, CancellationToken cancellationToken)
    {
        await ledger.ConfirmAsync(cancellationToken);
        var heads = await ledger.HeadsAsync(cancellationToken);
        if (Array.Exists(heads, head => head.Closing.SettledBefore < Before))
        {
            throw new RefusedException(new(RefusalCode.BooksOpen, $"The books are not closed before {Before}: close them first."));
        }

        // Only the account's shard is read. Once the books are closed, each shard has posted its part of every cross-shard transaction
        // dated before the closing.
        var shard = ledger.ShardOf(Id);
        var past = new Past(Before, Array.ConvertAll(heads, ShardCut.After));
        if (await shard.RunAsync(new ReadPast(new[] { Id }, past), cancellationToken) is not [{ Account.Totals: var totals }])
        {
            throw new RefusedException(new(RefusalCode.AccountNotFound, $"There is no account '{Id}'."));
        }

        var known = await shard.RunAsync(new FindClosedBalance(Id, Before, OfPresentKey: MayState), cancellationToken);
        if (known is not null || !MayState)
        {
            return known is { } found ? await ProveAsync(found) : null;
        }

        var position = await StateAsync(shard, totals, cancellationToken);
        return await ServiceAnswer.AfterWriteAsync(
            "The balance is recorded. Repeat the request to get its proof.", () => ProveAsync(position));

        async ValueTask<ClosedBalanceProof> ProveAsync(ulong entry) =>
            new(await FindEntryReceipt.OfChosenAsync(shard, entry, cancellationToken), IsNew: known is null);
    }

    private async Task<ulong> StateAsync(IShard shard, Totals totals, CancellationToken cancellationToken)
    {
        var state = new StateClosedBalance(Id, Before, totals.DebitsPosted, totals.CreditsPosted);
        return (await shard.SubmitAsync([state], default, cancellationToken))[0] switch
        {
            CommandResult.Refused refused => throw new RefusedException(refused.Why),
            CommandResult.Failed failed => throw failed.Why,
            var done => ((CommandResult.Done)done).Place.Index,
        };
    }
}

/// <summary>The proof of an account's balance at a date for which the books are closed.</summary>
/// <param name="Receipt">The receipt of the entry that records the balance.</param>
/// <param name="IsNew">True if the entry was written for this request.</param>
public sealed record ClosedBalanceProof(string Receipt, bool IsNew);

/// <summary>Finds the position of the newest entry that records an account's balance at a closed date; null for none.</summary>
[WireName("find-closed-balance")]
internal sealed record FindClosedBalance([Field(1)] AccountId Id, [Field(2)] Timestamp Before, [Field(3)] bool OfPresentKey)
    : ShardOperation<ulong?>
{
    internal override async ValueTask<ulong?> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken)
    {
        await shard.ReadyAsync(ReadConsistency.Local, cancellationToken);
        var position = await shard.Reads.ClosedBalanceAsync(Id, Before, cancellationToken);
        return OfPresentKey && position < shard.Read(state => state.Signers.Newest!.Position) ? null : position;
    }
}
