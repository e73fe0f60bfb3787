using Synod.Engine.Ports;
using Synod.Engine.Shards;

namespace Synod.Engine.Ledgers;

/// <content>Changes of accounts, the closing of all shards' books, and the erasure of metadata.</content>
public sealed partial class LedgerShards
{
    /// <summary>
    /// Delays the response to an account change until the account's older prepared legs (its parts of unfinished cross-shard transactions)
    /// are resolved. The change must apply to every transaction that is decided after the response, but those legs were checked before the
    /// change and could be decided later. A change of the status must also reach the shards that decide the account's scheduled payments.
    /// </summary>
    private async Task<CommandResult> CompleteChangeAsync(IShard shard, ChangeAccount change, CommandResult result)
    {
        const string Open =
            "The account was changed, but earlier transactions on it are still in progress. Repeat the request to wait for them.";
        if (result is CommandResult.Done done && !await TryResolveBeforeAsync(shard, change, done.Place.Index))
        {
            return new CommandResult.Failed(new OutcomeUnknownException(Open));
        }

        // This may be the late retry of a change that was applied, but did not reach the other shards. The refusal is true either way.
        if (change.Status is not null && result is CommandResult.Refused { Why.Code: RefusalCode.AccountChanged })
        {
            _ = await TryResolveBeforeAsync(shard, change, ulong.MaxValue);
        }

        return result;
    }

    private async Task<bool> TryResolveBeforeAsync(IShard shard, ChangeAccount change, ulong position)
    {
        var contention = _across.NewContention();
        try
        {
            while (!contention.IsOver)
            {
                var legs = await _across.Reconciler.ReconcileAsync(shard, [change.Id], CancellationToken.None, position);
                if (legs.Open.Undecided.Count == 0 && (change.Status is null || await TryNoteFreezeAsync(shard, change, legs.PendingHomes)))
                {
                    return true;
                }

                await contention.PauseAsync(CancellationToken.None);
            }

            return false;
        }
        catch (Exception e) when (e is UnavailableException or StoreException or NoQuorumException)
        {
            return false;
        }
    }

    /// <summary>Brings the other shards' <see cref="FreezeNote"/> of an account up to date. Returns false if it must be repeated.</summary>
    /// <param name="own">The account's shard.</param>
    /// <param name="change">The change of its status.</param>
    /// <param name="pendingHomes">The numbers of the shards that decide the account's legs of pending transactions.</param>
    private async Task<bool> TryNoteFreezeAsync(IShard own, ChangeAccount change, IEnumerable<int> pendingHomes)
    {
        // Any shard may have the note of an earlier freeze.
        var freezes = change.Status == AccountStatus.Frozen;
        var homes = freezes ? pendingHomes.Select(home => shards[home]) : shards.Where(shard => shard != own);
        var noted = await Task.WhenAll(homes.Select(home => FreezeNotes.TryUpdateAsync(change.Id, own, home, mayCreate: freezes)));
        return Array.TrueForAll(noted, isNoted => isNoted);
    }

    /// <summary>
    /// Closes the books for the time before a date. First every shard stops deciding transactions effective before the date. Then every
    /// shard posts its parts of the cross-shard transactions that were already decided, and each shard records that its books are settled.
    /// </summary>
    /// <returns>
    /// The refusal or failure of a shard, if there is one. Otherwise one shard's result, which is marked as an idempotent retry only if the
    /// closing was a retry on every shard.
    /// </returns>
    public async ValueTask<CommandResult> CloseBooksAsync(Timestamp before, CancellationToken cancellationToken)
    {
        var heads = await Task.WhenAll(shards.Select(shard => shard.RunAsync(ReadHead.Instance, cancellationToken).AsTask()));
        var now = heads.Select(head => head.Now).Append(Timestamp.From(time.GetUtcNow())).Min();
        if (before > now)
        {
            return new CommandResult.Refused(new Refusal(
                RefusalCode.EffectiveInFuture, $"The books cannot be closed before {before}, which is in the future. It is now {now}."));
        }

        // This read also checks availability: a shard that cannot write still reports its head, but fails here. The other shards must not
        // close their books without that shard.
        var settings = await Task.WhenAll(shards.Select(shard => shard.RunAsync(ListSettings.Instance, cancellationToken).AsTask()));

        // Refuse here to begin closing the books of a sealed ledger (one whose writes were stopped for its deletion). A sealed shard itself
        // accepts both steps of a closing, since it cannot tell a new closing from one that another shard has already begun.
        if (settings.Any(one => ShardStage.In(one).State != LedgerState.Open) && heads.All(head => head.Closing.Before < before))
        {
            return new CommandResult.Refused(ShardStage.Sealed(info.Name));
        }

        if (await CloseAllAsync(before, isSettled: false, cancellationToken) is not CommandResult.Done and var failure)
        {
            return failure;
        }

        try
        {
            await Task.WhenAll(shards.Select(shard => ResolveAsync(shard, cancellationToken)));
            return await CloseAllAsync(before, isSettled: true, cancellationToken);
        }
        catch (UnavailableException e)
        {
            return HalfClosed(e);
        }
    }

    // Reports an unknown outcome for a closing that stopped halfway. "Unavailable" would wrongly claim that nothing happened.
    private static CommandResult.Failed HalfClosed(UnavailableException why) =>
        new(new OutcomeUnknownException($"The closing has begun. Repeat the request to complete it. {why.Message}", why));

    private async Task<CommandResult> CloseAllAsync(Timestamp before, bool isSettled, CancellationToken cancellationToken)
    {
        var results = await Task.WhenAll(
            shards.Select(async shard => (await shard.SubmitAsync([new CloseBooks(before, isSettled)], default, cancellationToken))[0]));
        var hasBegun = isSettled || results.Any(result => result is CommandResult.Done);
        return Array.Find(results, result => result is not CommandResult.Done) switch
        {
            CommandResult.Failed { Why: UnavailableException why } when hasBegun => HalfClosed(why),
            { } failure => failure,
            null => Array.Find(results, result => result is CommandResult.Done { IsRepeat: false }) ?? results[0],
        };
    }

    /// <summary>
    /// Makes a shard commit or release its prepared legs (its parts of cross-shard transactions) whose transactions are decided.
    /// </summary>
    internal async Task ResolveAsync(IShard shard, CancellationToken cancellationToken)
    {
        await shard.RunAsync(ConfirmLeadership.Instance, cancellationToken);
        await _across.Reconciler.ReconcileAsync(shard, accounts: null, cancellationToken);
    }

    /// <summary>Erases metadata: see <see cref="Hosts.EraseLedgerMetadata"/>.</summary>
    public async ValueTask<MetadataErasure?> EraseMetadataAsync(MetadataOwner owner, CancellationToken cancellationToken)
    {
        if (owner.Transaction is not { } transaction)
        {
            return await ShardOf(owner.Account!.Value).RunAsync(new EraseMetadata(owner), cancellationToken);
        }

        // Confirm leadership before searching for the transaction's shard: it may be in a block that this process has not seen yet.
        await ConfirmAsync(cancellationToken);
        return await FindShardAsync(transaction, cancellationToken) is { } home
            ? await home.RunAsync(new EraseMetadata(owner), cancellationToken)
            : null;
    }
}
