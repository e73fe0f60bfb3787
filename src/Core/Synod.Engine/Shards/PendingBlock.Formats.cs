using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <content>Commands that need a newer store format.</content>
internal sealed partial class PendingBlock
{
    /// <summary>
    /// The feature that needs the newest store format, among those that this block's accepted previews (dry runs) use; null if they use
    /// none.
    /// </summary>
    public StoreFeature? PreviewedFeature { get; private set; }

    /// <summary>
    /// True if the block, or a preview (dry run) executed with it, uses a <see cref="StoreFeature"/>, which needs a certain store format.
    /// </summary>
    public bool UsesFeatures => (draft.Feature ?? PreviewedFeature) is not null;

    /// <summary>The highest store format that the commands may need; null for no limit. Set it before they are executed.</summary>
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

/// <summary>A limit on the store format that a block's entries may need, because the store cannot be raised any higher now.</summary>
/// <param name="MaxFormat">The highest store format that is allowed.</param>
/// <param name="Why">The exception with which <see cref="IFormatGate"/> refused to raise the store to the next format.</param>
internal sealed record FormatLimit(int MaxFormat, Exception Why);
