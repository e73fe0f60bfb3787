namespace Synod.Runtime;

/// <summary>
/// Writes the <see cref="FreezeNote"/>s by which coordinator shards hold back the scheduled payments of other shards' frozen accounts
/// (docs/internals/cross-shard.md, "Freezes").
/// </summary>
internal static class FreezeNotes
{
    /// <summary>
    /// Brings a shard's note of an account up to date. Returns false if it must be repeated. The account is read after the note, and both
    /// again after a write. So concurrent changes leave the note of the last one.
    /// </summary>
    /// <param name="own">The account's shard.</param>
    /// <param name="home">The shard that keeps the note.</param>
    /// <param name="mayCreate">False to write nothing if that shard has no note of the account.</param>
    public static async Task<bool> TryUpdateAsync(AccountId account, IShard own, IShard home, bool mayCreate)
    {
        var name = FreezeNote.NameOf(account);
        await home.ConfirmAsync(CancellationToken.None);
        var note = (await home.SettingsAsync(CancellationToken.None)).FirstOrDefault(setting => setting.Name == name);
        if (note is null && !mayCreate)
        {
            return true;
        }

        var text = FreezeNote.TextOf((await own.ReadAccountsAsync([account], CancellationToken.None))[0].View!.Account);
        if (note?.Value == text)
        {
            return true;
        }

        await home.SubmitAsync([new ChangeSetting(name, text, note?.Position)], CancellationToken.None);
        return false;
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
            var read = await ofShard.Key.ReadAccountsAsync([.. ofShard], CancellationToken.None);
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
        // The first try normally writes the note, and the second finds it up to date.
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
