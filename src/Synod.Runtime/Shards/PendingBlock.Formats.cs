namespace Synod.Runtime;

/// <content>Commands that need a newer store format.</content>
internal sealed partial class PendingBlock
{
    /// <summary>The newest feature that an accepted preview uses; null for none.</summary>
    public StoreFeature? PreviewedFeature { get; private set; }

    /// <summary>True if the block or a preview uses a <see cref="StoreFeature"/>.</summary>
    public bool UsesFeatures => (draft.Feature ?? PreviewedFeature) is not null;

    /// <summary>The format that the commands must stay within; null for any. Set it before they are executed.</summary>
    public FormatLimit? Limit
    {
        get;
        set
        {
            field = value;
            draft.MaxFormat = value?.MaxFormat ?? StoreFormats.Newest;
        }
    }

    private CommandResult ResultOf(Refusal why)
    {
        if (why.Code == RefusalCode.DayNotBegun)
        {
            return new CommandResult.Failed(LedgerCalendars.MissingForLimits());
        }

        return Limit is not null && why with { Item = null } == StoreFeature.BeyondMaxFormat
            ? new CommandResult.Failed(Limit.Why)
            : new CommandResult.Refused(why);
    }
}

/// <summary>The highest format that a block may have.</summary>
/// <param name="MaxFormat">The format.</param>
/// <param name="Why">The gate's refusal of the next one.</param>
internal sealed record FormatLimit(int MaxFormat, Exception Why);
