namespace Synod.Ledger;

/// <summary>
/// The formats of stores (docs/reference/formats.md, "Formats of a store"). A program refuses a store whose format is above its
/// <see cref="Newest"/>.
/// </summary>
public static class StoreFormats
{
    /// <summary>The oldest format that this program reads.</summary>
    public const int First = 1;

    /// <summary>The newest format that this program reads.</summary>
    public const int Newest = 13;

    /// <summary>
    /// The oldest format that this program writes, which is that of version 1.10. Opening an older store for writing raises it to this
    /// format, and an operator can set no lower limit.
    /// </summary>
    public const int OldestWritten = 11;

    /// <summary>The first format whose programs accept a transaction that debits an account in debt, and lowers that debt.</summary>
    internal const int WithLoweredDebts = 8;

    /// <summary>The first format whose programs reverse the transaction that restored a grant.</summary>
    internal const int WithRepeatedChargebacks = 8;

    /// <summary>The first format whose programs know the permissions <c>call</c>, <c>follow</c> and <c>manage</c>.</summary>
    public const int WithNewerPermissions = 12;

    /// <summary>The first format whose programs know ledgers whose event ids end with a mark of their creation.</summary>
    public const int WithMarkedEventIds = 12;

    /// <summary>The first format whose programs accept a second warning of a debit limit in one period.</summary>
    internal const int WithRepeatedWarnings = 12;

    /// <summary>The first format whose programs decrypt the URL of a webhook.</summary>
    internal const int WithEncryptedUrls = 12;

    /// <summary>The first format whose programs look for a grain's state under the hash of its key.</summary>
    internal const int WithHashedGrainRows = 12;

    /// <summary>The first format whose programs know member lists of version 3.</summary>
    internal const int WithThirdMemberList = 12;

    /// <summary>The first format whose programs let a client end a scheduled payment after its date.</summary>
    internal const int WithOverdueEnds = 12;

    /// <summary>
    /// The format whose rules a consortium ledger keeps. Its members upgrade independently, and must all compute the same block.
    /// </summary>
    internal const int OfConsortiumRules = 7;

    /// <summary>The format of a new store: the newest one that the operator's limit allows.</summary>
    /// <param name="maxFormat">The limit; null for none.</param>
    public static int OfNewStore(int? maxFormat) => Math.Clamp(maxFormat ?? Newest, OldestWritten, Newest);

    /// <summary>The lowest format of a store that contains this block, as far as its bytes show.</summary>
    /// <seealso cref="BlockDraft.StoreFormat"/>
    /// <exception cref="FormatException">The bytes are not a valid block.</exception>
    public static int OfBlock(ReadOnlyMemory<byte> block) => StoredBlock.Read(block).EntryBytes
        .Max(bytes => Of(bytes.Span, EntryCodec.IsPosting(bytes.Span) ? null : EntryCodec.Decode(bytes)));

    /// <summary>The lowest format of a store that contains this entry, and that this program may write.</summary>
    /// <param name="bytes">The entry's bytes.</param>
    /// <param name="entry">The decoded entry; null for a posting or a plain step.</param>
    internal static int Of(ReadOnlySpan<byte> bytes, Entry? entry) => (EntryKind)bytes[1] switch
    {
        EntryKind.SettingChanged when HasEncryptedUrl((SettingChanged)entry!) => WithEncryptedUrls,
        EntryKind.LedgerCreated when ((LedgerCreated)entry!).MarksEventIds => WithMarkedEventIds,
        EntryKind.ShardOpened => OfSigner(((ShardOpened)entry!).SignerKey.Span),
        EntryKind.SignerChanged => OfSigner(((SignerChanged)entry!).SignerKey.Span),
        _ => OldestWritten,
    };

    private static int OfSigner(ReadOnlySpan<byte> key) =>
        MemberList.FromKey(key) is { } list && StoreFeature.OfList(list) is { } feature ? feature.Format : OldestWritten;

    private static bool HasEncryptedUrl(SettingChanged setting) => setting.Name.StartsWith("webhooks/", StringComparison.Ordinal)
        && setting.Value.StartsWith("{\"encryptedUrl\":", StringComparison.Ordinal);
}
