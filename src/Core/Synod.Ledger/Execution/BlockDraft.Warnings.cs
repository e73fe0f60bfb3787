namespace Synod.Ledger;

/// <content>
/// The warnings of debit limits. A shard changes to the rule of store format 13 at the first entry that either rule would warn of, unless
/// <see cref="MaxFormat"/> forbids that.
/// </content>
public sealed partial class BlockDraft
{
    private bool MayCountPosted => Overlay.WarningRules.CountsPosted || MaxFormat >= StoreFeature.PostedWarnings.Format;

    /// <summary>
    /// Appends the warning that a debit limit has caused a refusal, if the limit warns and the block has room. A leader calls this after
    /// the block's commands, since it may have to undo a refused batch first. It does not call it for a preview.
    /// </summary>
    /// <param name="refusal">A command's refusal. One that prepared legs may still lift is left to <see cref="FinalRefusals"/>.</param>
    public void WarnOf(Refusal refusal)
    {
        RequireOpen();
        if (refusal is not { DebitLimit: { } refusing, MayPass: false } || Overlay.IsSealed || !MayCountPosted
            || Overlay.WarningRules.OfRefusal(refusing) is not { } warning)
        {
            return;
        }

        ActFor(AuthorId.None);
        Entry[] entries = [.. ChangeOfRule(), warning];
        if (HasRoomFor(SizeOf(entries), entries.Length))
        {
            Array.ForEach(entries, AppendAccepted);
        }
    }

    /// <summary>Adds the warnings that an entry causes, by the rule that holds for it.</summary>
    private void AddWarnings(Companions companions, List<LimitWarned> caused)
    {
        if (!MayCountPosted)
        {
            companions.After.AddRange(caused.Where(warning => warning.CountsPending));
            return;
        }

        // A limit that is left out has not warned, so its next posted debit warns.
        companions.Before.AddRange(ChangeOfRule());
        companions.After.AddRange(caused.Where(warning => !warning.CountsPending).Take(LimitWarned.MaxPerEntry));
    }

    private Entry[] ChangeOfRule() =>
        Overlay.WarningRules.CountsPosted ? [] : [new SettingChanged(Timestamp, LimitWarned.RuleSetting, "posted")];
}
