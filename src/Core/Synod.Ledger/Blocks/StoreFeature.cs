namespace Synod.Ledger;

/// <summary>
/// A feature that older programs do not know. Its first use raises the store's format. Features up to
/// <see cref="StoreFormats.OldestWritten"/> are listed only if a consortium's rules lack them.
/// </summary>
/// <param name="Format">The first format whose programs know it.</param>
/// <param name="Name">Names it in the log, as the cause of the raise.</param>
public sealed record StoreFeature(int Format, string Name)
{
    /// <summary>This program's first write to a store whose format it only reads.</summary>
    public static StoreFeature FirstWrite { get; } = new(StoreFormats.OldestWritten, "this version's first write to it");

    /// <summary>An API key with a permission that older programs cannot read.</summary>
    public static StoreFeature NewerPermission { get; } =
        new(StoreFormats.WithNewerPermissions, "an API key with the permission call, follow or manage");

    /// <summary>A new webhook, or a new URL of one.</summary>
    public static StoreFeature EncryptedUrl { get; } = new(StoreFormats.WithEncryptedUrls, "the encrypted URL of a webhook");

    /// <summary>Grain state in a row that is found by the hash of its key.</summary>
    public static StoreFeature HashedGrainRow { get; } = new(StoreFormats.WithHashedGrainRows, "grain state in a row under its key's hash");

    /// <summary>A posting that takes from an account past its overdraft, and gives it more.</summary>
    internal static StoreFeature LoweredDebt { get; } =
        new(StoreFormats.WithLoweredDebts, "a transaction that takes from an account in debt and gives it more");

    /// <summary>A reversal of the transaction that restored a grant.</summary>
    internal static StoreFeature RepeatedChargeback { get; } = new(StoreFormats.WithRepeatedChargebacks, "a reversal of a restored grant");

    /// <summary>A warning of a debit limit whose use has fallen below the threshold since its last one, and reached it again.</summary>
    internal static StoreFeature RepeatedWarning { get; } = new(StoreFormats.WithRepeatedWarnings, "a debit limit that warns again");

    /// <summary>A client's post, capture or void of a scheduled payment that a freeze has held back past its date.</summary>
    internal static StoreFeature EndedOverdue { get; } =
        new(StoreFormats.WithOverdueEnds, "a post or void of a scheduled payment that a freeze holds back");

    /// <summary>
    /// The refusal of a command that older programs cannot even read, in a draft whose <see cref="BlockDraft.MaxFormat"/> is too low. It
    /// never reaches a client: the leader answers with the reason for that limit.
    /// </summary>
    public static Refusal BeyondMaxFormat { get; } = new(RefusalCode.LimitReached, "The command needs a newer store format.");

    /// <summary>The feature with the higher format, or the first if both have the same.</summary>
    public static StoreFeature? Newer(StoreFeature? one, StoreFeature? other) => one is null || other?.Format > one.Format ? other : one;

    /// <summary>The feature of a member list that version 1.10 cannot read; null if it can.</summary>
    public static StoreFeature? OfList(MemberList list) =>
        list.Version < MemberList.WithFormerIssuerRule ? null : new(StoreFormats.WithThirdMemberList, "a member list of version 3");

    /// <summary>The warning for an operator that it raises a store's format.</summary>
    public string DescribeRaiseFrom(int before) =>
        $"The store's format rises from {before} to {Format}, because of {Name}. "
        + $"Versions that do not read format {Format} can no longer open the store.";
}
