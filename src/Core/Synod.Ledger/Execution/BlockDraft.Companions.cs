namespace Synod.Ledger;

/// <content>
/// The entries around that of an accepted command. All of them enter one block, or none does. Before it come the openings by the chart with
/// their debit limits, the unfreezings, the periods of limits or the note that they are passed, and the release of a replaced reservation.
/// After it come the warnings, the limits or periods that an opening or a change sets, and the freezings.
/// </content>
public sealed partial class BlockDraft
{
    private static bool IsPastFreeze(Command command) => ((command as DecideTransaction)?.Transaction ?? command)
        is SubmitTransaction { PastFreeze: true } or ReverseTransaction { PastFreeze: true } or PrepareTransaction { PastFreeze: true };

    /// <summary>The entries around one that has just passed its trial; null if it needs none.</summary>
    private Companions? CompanionsOf(Entry entry, in Decision decision, Account[] missing, List<AccountId>? frozen)
    {
        var limits = Overlay.Limits.Staged is { NeedsEntries: true } staged ? staged : null;
        if (missing is [] && frozen is null or [] && limits is null && decision is { Release: null, Following: null })
        {
            return null;
        }

        var companions = new Companions([], []);
        if (limits is { Warnings: [_, ..] warnings })
        {
            AddWarnings(companions, warnings);
        }

        companions.After.AddRange(decision.Following ?? []);
        foreach (var account in missing)
        {
            AddOpening(companions, account);
        }

        foreach (var id in frozen ?? [])
        {
            AddUnfreezing(companions, id);
        }

        companions.Before.AddRange(limits?.Periods ?? []);
        if (limits is { AvoidsCount: true })
        {
            companions.Before.Add(new LimitsPassed(Timestamp, (entry as TransactionEntry)?.Id ?? ((TransactionPrepared)entry).Id));
        }

        if (decision.Release is { } release)
        {
            companions.Before.Add(release);
        }

        return companions;
    }

    private void AddOpening(Companions companions, Account account)
    {
        var index = NextIndex + (ulong)companions.Before.Count;
        var opening = new AccountOpened(Timestamp, account.Id, account.Asset, account.NormalSide, account.Overdraft, null);
        companions.Before.Add(opening);
        if (Overlay.ChartRules.DefaultLimitsOf(opening, index) is { } limits)
        {
            companions.Before.Add(limits);
        }
    }

    private void AddUnfreezing(Companions companions, AccountId id)
    {
        var index = NextIndex + (ulong)companions.Before.Count;
        var unfreezing = Overlay.AccountRules.NextRevisionOf(id) with { Status = AccountStatus.Open };
        companions.Before.Add(unfreezing);
        companions.After.Add(unfreezing with { Revision = unfreezing.Revision + 1, Before = index, Status = AccountStatus.Frozen });
    }

    /// <summary>Appends the entries before an accepted one, and stages it again. Returns false, and appends none, unless all fit.</summary>
    private bool TryPrecede(Entry entry, Metadata metadata, Companions companions)
    {
        Entry[] all = [.. companions.Before, entry, .. companions.After];
        if (!HasRoomFor(SizeOf(all) + SizeOfAttachment(metadata), all.Length))
        {
            return false;
        }

        companions.Before.ForEach(AppendAccepted);
        StageAccepted(entry);
        return true;
    }

    private static int SizeOf(Entry[] entries) => entries.Sum(entry => BlockFrame.EntryOverhead + EntryCodec.Encode(entry).Length);

    private void AppendAccepted(Entry entry)
    {
        StageAccepted(entry);
        NoteStagedFeature();
        _ = TryAppend(entry, Metadata.None, default, out _);
    }

    private void StageAccepted(Entry entry)
    {
        if (Overlay.Stage(entry) is { } refusal)
        {
            throw new InvalidOperationException($"An entry is refused although its command passed the trial. {refusal.Detail}");
        }
    }

    private sealed record Companions(List<Entry> Before, List<Entry> After);
}
