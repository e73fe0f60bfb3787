using Synod.Engine.Shards;

namespace Synod.Engine.Ledgers;

/// <summary>
/// Writes the <see cref="FreezeNote"/>s by which coordinator shards hold back the scheduled payments of other shards' frozen accounts
/// (docs/internals/cross-shard.md, "Freezes").
/// </summary>
internal static class FreezeNotes
{
    /// <summary>
    /// Brings a shard's note of an account up to date. Returns false if it must be repeated. The account is read after the note, which
    /// is replaced only if nobody else has. It is replaced even with the same text, so that the late write of an older status fails.
    /// </summary>
    /// <param name="own">The account's shard.</param>
    /// <param name="home">The shard that keeps the note.</param>
    /// <param name="mayCreate">False to write nothing if that shard has no note of the account.</param>
    public static async Task<bool> TryUpdateAsync(AccountId account, IShard own, IShard home, bool mayCreate)
    {
        var name = FreezeNote.NameOf(account);
        var note = await home.RunAsync(new FindSetting(name), CancellationToken.None);
        if (note is null && !mayCreate)
        {
            return true;
        }

        // A new note freezes nothing, because an unfreezing that finds no note does not stop its late write.
        var current = (await own.RunAsync(new ReadAccountVersions([account]), CancellationToken.None))[0].View!.Account;
        var text = FreezeNote.TextOf(note is null ? current with { Status = AccountStatus.Open } : current);
        var results = await home.SubmitAsync([new ChangeSetting(name, text, note?.Position)], default, CancellationToken.None);
        return note is not null && results[0] is CommandResult.Done;
    }

    /// <summary>
    /// Brings a coordinator shard's notes up to date for those accounts of the transfers that are frozen on other shards. Returns false if
    /// the time ran out.
    /// </summary>
    public static async Task<bool> TryNoteFrozenAsync(CrossShardLedger ledger, IShard home, TransferList transfers, Contention patience)
    {
        var accounts = transfers.SelectMany(t => new[] { t.Debit, t.Credit }).Distinct();
        foreach (var ofShard in accounts.GroupBy(id => ledger.Shards[ledger.Layout.ShardOf(id)]).Where(group => group.Key != home))
        {
            var read = await ofShard.Key.RunAsync(new ReadAccountVersions([.. ofShard]), CancellationToken.None);
            foreach (var frozen in read.Select(one => one.View?.Account).Where(account => account?.Status == AccountStatus.Frozen))
            {
                if (!await TryKeepUpdatingAsync(frozen!.Id, ofShard.Key, home, patience))
                {
                    return false;
                }
            }
        }

        return true;
    }

    private static async Task<bool> TryKeepUpdatingAsync(AccountId account, IShard own, IShard home, Contention patience)
    {
        // A missing note takes two tries, with no need for a pause between them.
        for (var tries = 1; !await TryUpdateAsync(account, own, home, mayCreate: true); tries++)
        {
            if (patience.IsOver)
            {
                return false;
            }

            if (tries > 1)
            {
                await patience.PauseAsync(CancellationToken.None);
            }
        }

        return true;
    }
}
