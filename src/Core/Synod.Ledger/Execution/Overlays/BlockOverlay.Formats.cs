namespace Synod.Ledger;

/// <content>Rules that depend on the store's format.</content>
internal sealed partial class BlockOverlay
{
    /// <inheritdoc cref="BlockDraft.MaxFormat"/>
    public int MaxFormat { get; set; } = StoreFormats.Newest;

    /// <summary>The newest feature that the staged entry uses; null for none.</summary>
    public StoreFeature? StagedFeature { get; private set; }

    /// <summary>True if the block may use a feature.</summary>
    public bool Allows(StoreFeature feature) =>
        feature.Format <= MaxFormat && (Members is null || feature.Format <= StoreFormats.OfConsortiumRules);

    /// <summary>Notes that the staged entry uses a feature. Returns the given refusal if its format is too high, or null.</summary>
    /// <param name="feature">The feature.</param>
    /// <param name="olderRefusal">
    /// How programs without the feature refuse the entry, or <see cref="StoreFeature.BeyondMaxFormat"/> if they cannot read it.
    /// </param>
    public Refusal? Use(StoreFeature feature, Refusal olderRefusal)
    {
        if (!Allows(feature))
        {
            return olderRefusal;
        }

        StagedFeature = StoreFeature.Newer(StagedFeature, feature);
        return null;
    }

    /// <summary>Refuses an entry that no consortium's rules have. Only a faulty member's block can have one.</summary>
    public Refusal? RefusalInConsortium(string feature) =>
        Members is null ? null : new Refusal(RefusalCode.LedgerConflict, $"A consortium ledger does not support {feature}.");
}
