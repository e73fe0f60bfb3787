namespace Synod.Ledger;

/// <content>
/// The entries around that of an accepted command. In order: the openings by the chart, the unfreezings, the release of a replaced
/// reservation, the command's own entry, and the freezings. All of them enter one block, or none does.
/// </content>
public sealed partial class BlockDraft
{
    private static bool IsPastFreeze(Command command) => ((command as DecideTransaction)?.Transaction ?? command)
        is SubmitTransaction { PastFreeze: true } or ReverseTransaction { PastFreeze: true } or PrepareTransaction { PastFreeze: true };

    /// <summary>Appends the entries before an accepted one, and stages it again. Returns false, and appends none, unless all fit.</summary>
    private bool TryPrecede(Entry entry, Decision decision, Account[] missing, List<AccountId> frozen)
    {
        Entry[] openings = [.. missing.Select(a => new AccountOpened(Timestamp, a.Id, a.Asset, a.NormalSide, a.Overdraft, null))];
        Entry[] unfreezings = [.. frozen.Select(id => ChangeOfStatus(id, AccountStatus.Open))];
        Entry[] release = decision.Release is null ? [] : [decision.Release];

        // A freezing has the size of its unfreezing.
        Entry[] all = [.. openings, .. unfreezings, .. release, entry, .. unfreezings];
        var size = all.Sum(one => BlockFrame.EntryOverhead + EntryCodec.Encode(one).Length);
        if (!HasRoomFor(size + SizeOfAttachment(decision.Metadata), all.Length))
        {
            return false;
        }

        foreach (var before in openings.Concat(unfreezings).Concat(release))
        {
            AppendAccepted(before);
        }

        StageAccepted(entry);
        return true;
    }

    private void FreezeAgain(AccountId id) => AppendAccepted(ChangeOfStatus(id, AccountStatus.Frozen));

    private AccountChanged ChangeOfStatus(AccountId id, AccountStatus status)
    {
        var account = Overlay.Existing(id);
        return new(Timestamp, id, account.Revision + 1, account.Change?.Index ?? account.OpenedAt, account.Overdraft, status, null)
        {
            DebitLimits = Overlay.LimitsOf(id),
        };
    }

    private void AppendAccepted(Entry entry)
    {
        StageAccepted(entry);
        _ = TryAppend(entry, Metadata.None, default, out _);
    }

    private void StageAccepted(Entry entry)
    {
        if (Overlay.Stage(entry) is { } refusal)
        {
            throw new InvalidOperationException($"An entry is refused although its command passed the trial. {refusal.Detail}");
        }
    }
}
