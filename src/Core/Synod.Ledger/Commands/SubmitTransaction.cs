using System.ComponentModel;
using System.Text.Json.Serialization;

namespace Synod.Ledger;

/// <summary>Moves money, or reserves it.</summary>
/// <param name="Id">
/// The transaction's name. A second command with it is a repeat if the content is the same, and otherwise a conflict.
/// </param>
/// <param name="Transfers">1 to 1,000 transfers of at least 1, between different accounts, that happen all or not at all.</param>
/// <param name="Pending">The terms of a pending transaction; null to post at once.</param>
/// <param name="Metadata">The client's metadata for it.</param>
/// <param name="Reference">The client's own reference.</param>
public sealed record SubmitTransaction(
    TransactionId Id, IReadOnlyList<Transfer> Transfers, PendingTerms? Pending, Metadata Metadata, Reference Reference) : Command
{
    /// <summary>Moves money, and nothing else. The rest can be set as properties.</summary>
    /// <param name="id">The transaction's name.</param>
    /// <param name="transfers">1 to 1,000 transfers.</param>
    public SubmitTransaction(TransactionId id, params IReadOnlyList<Transfer> transfers)
        : this(id, transfers, null, Metadata.None, default)
    {
    }

    /// <summary>An overload for C# 12, the language of .NET 8, which has <c>params</c> only for arrays.</summary>
    /// <param name="id">The client's name for it.</param>
    public SubmitTransaction(TransactionId id, params Transfer[] transfers)
        : this(id, (IReadOnlyList<Transfer>)transfers)
    {
    }

    /// <summary>
    /// The effective date, not after its block's time; null for the block's time. A pending transaction gets its date when it is posted.
    /// </summary>
    public Timestamp? EffectiveAt { get; init; }

    /// <summary>
    /// True to post regardless of overdrafts. The account then owes, and pays nothing until it is back within its overdraft.
    /// </summary>
    public bool PastOverdraft { get; init; }

    /// <summary>
    /// The formulas of its computed amounts, in the order of their transfers, whose amounts are 0; null if all amounts are given. A
    /// pending transaction has only the formulas that follow from a <see cref="Total"/>.
    /// </summary>
    public ValueList<Formula>? Formulas { get => field ?? (Total is null ? null : Formula.OfTotal(Transfers)); init; }

    /// <summary>
    /// The sum of two or more transfers whose amounts are 0; null for none. Each but the last takes its debited account's available amount,
    /// until the total is reached. The last takes the rest.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Amount? Total { get; init; }

    /// <summary>The ranges in which it has to leave some of its accounts; null for none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<Bound>? Bounds { get; init => field = value is null or ValueList<Bound> ? value : new ValueList<Bound>(value); }

    /// <summary>
    /// The expiries that make some of its transfers grants, in the order of their transfers; null for none. Such a transfer has a given
    /// amount. It is posted at once, or at <see cref="PendingTerms.PostAt"/>. <see cref="OfGrant"/> and <see cref="WithGrant"/> set this.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<TransferExpiry>? Expiries
    {
        get;
        init => field = value is null or ValueList<TransferExpiry> ? value : new ValueList<TransferExpiry>(value);
    }

    /// <summary>
    /// The open pending transaction that it replaces; null for none. The ledger releases that one and accepts this one, or does neither.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public TransactionId? Replaces { get; init; }

    /// <summary>
    /// With <see cref="Replaces"/>: that pending transaction's remaining amounts as the caller has read them; null for those that it first
    /// reserved. If a capture has changed them, the refusal is <see cref="RefusalCode.RemainingChanged"/>. It is not stored, and a retry
    /// does not compare it.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<Amount>? IfRemaining
    {
        get;
        init => field = value is null or ValueList<Amount> ? value : new ValueList<Amount>(value);
    }

    /// <summary>True if frozen accounts count as open for this transaction.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool PastFreeze { get; init; }

    /// <summary>
    /// True if its debits pass debit limits and do not count, as for a correction. Funds are still checked. A retry does not compare it.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool PastLimits { get; init; }

    /// <summary>
    /// True if each of its grants first settles its holder's debt. That part is a transfer of its own, of permanent money. The entry has
    /// the parts as its transfers.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool SettlesDebt { get; init; }

    /// <summary>The additions of its entry, without its draws; null for none.</summary>
    internal Additions? Additions => ExtendedOptions.AreInEntryOf(this)
        ? new Additions
        {
            EffectiveAt = EffectiveAt,
            IsPastOverdraft = PastOverdraft,
            Formulas = Formulas,
            Bounds = (ValueList<Bound>?)Bounds,
            Total = Total,
            PostAt = Pending?.PostAt,
            GrantChanges = Expiries is null ? null : new([.. Expiries.Select(GiftOf)]),
        }
        : Additions.Of(EffectiveAt, PastOverdraft, formulas: Formulas);

    /// <summary>True if it has formulas or bounds.</summary>
    internal bool ReadsBalances => Total is not null || Bounds is not null || Formulas is not null;

    /// <summary>
    /// For accounts that it reads, the newest of their holds that are all known to belong to pending transactions. The ledger sets this for
    /// its shards; clients do not.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ValueList<NewestLeg>? CheckedLegs { get; init; }

    /// <summary>The accounts whose balances its formulas and bounds read. They have to be on one shard, which decides it.</summary>
    public IEnumerable<AccountId> AccountsRead() =>
        (Formulas?.Select(formula => formula.Of) ?? []).Concat(Bounds?.Select(bound => bound.Account) ?? []);

    /// <summary>Creates a transaction that gives a grant: a credit that expires.</summary>
    /// <param name="id">The transaction's name.</param>
    /// <param name="transfer">The transfer from the giver to the holder.</param>
    /// <param name="expiresAt">When the unused amount returns to the giver.</param>
    public static SubmitTransaction OfGrant(TransactionId id, Transfer transfer, Timestamp expiresAt) =>
        new SubmitTransaction(id, Array.Empty<Transfer>()).WithGrant(transfer, expiresAt);

    /// <summary>Returns a copy with a further transfer, which gives a grant: a credit that expires.</summary>
    /// <param name="transfer">The transfer from the giver to the holder.</param>
    /// <param name="expiresAt">When the unused amount returns to the giver.</param>
    public SubmitTransaction WithGrant(Transfer transfer, Timestamp expiresAt)
    {
        Transfer[] transfers = [.. Transfers, transfer];
        TransferExpiry[] expiries = [.. Expiries ?? [], new TransferExpiry(Transfers.Count, expiresAt)];
        return this with { Transfers = transfers, Expiries = expiries };
    }

    internal static SubmitTransaction Of(
        TransactionId id, IReadOnlyList<Transfer> transfers, Reference reference, TransactionOptions? options, Timestamp? effectiveAt) =>
        new(id, transfers, options?.Pending, options?.Metadata ?? Metadata.None, reference)
        {
            EffectiveAt = effectiveAt,
            PastOverdraft = options?.PastOverdraft ?? false,
            Formulas = options?.Formulas,
            Total = options?.Total,
            Bounds = options?.Bounds,
            Expiries = options?.Expiries,
            Replaces = options?.Replaces,
            IfRemaining = options?.IfRemaining,
            PastFreeze = options?.PastFreeze ?? false,
            PastLimits = options?.PastLimits ?? false,
            SettlesDebt = options?.SettlesDebt ?? false,
        };

    private GrantChange GiftOf(TransferExpiry expiry) => new(
        expiry.Transfer, GrantChangeKind.Given, Id, expiry.ExpiresAt, Transfers[expiry.Transfer].Debit, Transfers[expiry.Transfer].Amount);
}

/// <summary>The options of a transaction: all but its id, transfers, reference and date. Few transactions have any.</summary>
/// <param name="Pending">The terms of a pending transaction; null to post at once.</param>
/// <param name="Metadata">The client's metadata for it.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record TransactionOptions(PendingTerms? Pending, Metadata Metadata)
{
    /// <summary>True to post regardless of overdrafts.</summary>
    public bool PastOverdraft { get; init; }

    /// <summary>How some of its amounts are computed; null if all are given.</summary>
    public ValueList<Formula>? Formulas { get; init; }

    /// <inheritdoc cref="SubmitTransaction.Total"/>
    public Amount? Total { get; init; }

    /// <inheritdoc cref="SubmitTransaction.Bounds"/>
    public ValueList<Bound>? Bounds { get; init; }

    /// <inheritdoc cref="SubmitTransaction.Expiries"/>
    public ValueList<TransferExpiry>? Expiries { get; init; }

    /// <inheritdoc cref="SubmitTransaction.Replaces"/>
    public TransactionId? Replaces { get; init; }

    /// <inheritdoc cref="SubmitTransaction.IfRemaining"/>
    public ValueList<Amount>? IfRemaining { get; init; }

    /// <inheritdoc cref="SubmitTransaction.PastFreeze"/>
    public bool PastFreeze { get; init; }

    /// <inheritdoc cref="SubmitTransaction.PastLimits"/>
    public bool PastLimits { get; init; }

    /// <inheritdoc cref="SubmitTransaction.SettlesDebt"/>
    public bool SettlesDebt { get; init; }

    /// <summary>The options; null if all of them are absent.</summary>
    public static TransactionOptions? Of(
        PendingTerms? pending, Metadata metadata, bool pastOverdraft = false, ValueList<Formula>? formulas = null)
    {
        ArgumentNullException.ThrowIfNull(metadata);
        return pending is null && metadata.IsEmpty && !pastOverdraft && formulas is null
            ? null
            : new TransactionOptions(pending, metadata) { PastOverdraft = pastOverdraft, Formulas = formulas };
    }

    /// <summary>The options of a transaction that came with additions; null if all of them are absent.</summary>
    internal static TransactionOptions? Of(PendingTerms? pending, Metadata metadata, Additions? additions) =>
        Of(pending, metadata, additions?.IsPastOverdraft ?? false);
}
