using System.ComponentModel;
using System.ComponentModel.DataAnnotations;
using System.Globalization;
using System.Text.Json.Serialization;
using Synod.Proofs;

namespace Synod.Gateway;

[Description("A block: the value that was chosen in a slot.")]
internal sealed record BlockBody(
    [property: RegularExpression(Patterns.Ledger), Description("The ledger's name.")] string Ledger,
    [property: Description("The shard's number.")] int Shard,
    [property: Description("The block's position in the chain, from 1.")] ulong Height,
    [property: RegularExpression(Patterns.Hash), Description("SHA-256 of the header's bytes.")] string Hash,
    [property: RegularExpression(Patterns.Hash), Description("The hash of the block below; zeros at height 1.")] string Previous,
    [property: Description("How many entries the tree has after this block.")] ulong TreeSize,
    [property: RegularExpression(Patterns.Hash), Description("The root hash of that tree.")] string Root,
    [property: RegularExpression(Patterns.Hash), Description("The digest of the state after this block.")] string StateDigest,
    [property: Description("The block's time.")] Timestamp Timestamp,
    [property: Description("The id of the proposer that made it, 32 hex digits.")] string Proposer,
    [property: Description("The block's entries, in order.")] IReadOnlyList<EntryBody> Entries)
{
    public static BlockBody From(Block block)
    {
        var header = block.Header;
        var attachments = block.Attachments.ToDictionary(attachment => attachment.Position);
        var first = header.TreeSize - (ulong)block.Entries.Count;
        var entries = new EntryBody[block.Entries.Count];
        for (var i = 0; i < entries.Length; i++)
        {
            var entry = block.Entries[i];
            entries[i] = EntryBody.From(entry, attachments.GetValueOrDefault(i)) with
            {
                Index = first + (ulong)i,
                EffectiveAt = entry.Additions?.EffectiveAt,
                Formulas = entry.Additions?.Formulas?.Select(FormulaBody.From).ToArray(),
                Refund = RefundBody.From(entry.Additions),
                Total = entry.Additions?.Total,
                Bounds = entry.Additions?.Bounds,
                PostAt = entry.Additions?.PostAt,
                GrantChanges = entry.Additions?.GrantChanges?.Select(GrantRecordBody.From).ToArray(),
                Capture = CaptureBody.From(entry.Additions?.Capture),
                PastOverdraft = entry.Additions?.IsPastOverdraft == true ? true : null,
                LeafHash = MerkleHash.Leaf(block.EntryBytes[i].Span).ToString(),
            };
        }

        return new BlockBody(
            header.Shard.Ledger.Value, header.Shard.Number, header.Height, header.Hash().ToString(),
            header.Previous.ToString(), header.TreeSize, header.TreeRoot.ToString(), header.StateDigest.ToString(),
            header.Timestamp, header.Proposer.ToString("x32", CultureInfo.InvariantCulture), entries);
    }
}

[JsonPolymorphic(TypeDiscriminatorPropertyName = "kind")]
[JsonDerivedType(typeof(ShardOpenedBody), "shard-opened")]
[JsonDerivedType(typeof(AccountOpenedBody), "account-opened")]
[JsonDerivedType(typeof(TransactionPostedBody), "transaction-posted")]
[JsonDerivedType(typeof(TransactionReservedBody), "transaction-reserved")]
[JsonDerivedType(typeof(PendingPostedBody), "pending-posted")]
[JsonDerivedType(typeof(PendingVoidedBody), "pending-voided")]
[JsonDerivedType(typeof(PendingExpiredBody), "pending-expired")]
[JsonDerivedType(typeof(LedgerCreatedBody), "ledger-created")]
[JsonDerivedType(typeof(TransactionPreparedBody), "transaction-prepared")]
[JsonDerivedType(typeof(HoldCommittedBody), "hold-committed")]
[JsonDerivedType(typeof(HoldReleasedBody), "hold-released")]
[JsonDerivedType(typeof(TransactionAbortedBody), "transaction-aborted")]
[JsonDerivedType(typeof(AccountChangedBody), "account-changed")]
[JsonDerivedType(typeof(BooksClosedBody), "books-closed")]
[JsonDerivedType(typeof(TimePassedBody), "time-passed")]
[JsonDerivedType(typeof(SettingChangedBody), "setting-changed")]
[JsonDerivedType(typeof(BalanceStatedBody), "balance-stated")]
[JsonDerivedType(typeof(SignerChangedBody), "signer-changed")]
[JsonDerivedType(typeof(AuthorsNamedBody), "authors-named")]
[JsonDerivedType(typeof(MetadataChangedBody), "metadata-changed")]
[JsonDerivedType(typeof(OrderTakenBody), "order-taken")]
[JsonDerivedType(typeof(AcceptorsChangedBody), "acceptors-changed")]
[JsonDerivedType(typeof(ChartSetBody), "chart-set")]
[JsonDerivedType(typeof(ClosedBalanceStatedBody), "closed-balance-stated")]
[JsonDerivedType(typeof(LedgerStateChangedBody), "ledger-state-changed")]
[JsonDerivedType(typeof(ShardStateChangedBody), "shard-state-changed")]
[JsonDerivedType(typeof(GrantExpiryChangedBody), "grant-expiry-changed")]
[JsonDerivedType(typeof(GrantKeptBody), "grant-kept")]
[JsonDerivedType(typeof(DayBegunBody), "day-begun")]
[JsonDerivedType(typeof(LimitPeriodSetBody), "limit-period-set")]
[JsonDerivedType(typeof(LimitsPassedBody), "limits-passed")]
[JsonDerivedType(typeof(LimitWarnedBody), "limit-warned")]
[Description("An entry: one leaf of the shard's Merkle tree. Its timestamp is its block's.")]
internal abstract record EntryBody
{
    [JsonRequired, JsonPropertyOrder(-2), Description("The entry's position in the shard's tree.")]
    public ulong Index { get; init; }

    [JsonRequired, JsonPropertyOrder(-1), RegularExpression(Patterns.Hash)]
    public string LeafHash { get; init; } = "";

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull), JsonPropertyOrder(1)]
    [Description("The effective date; left out if that is the block's time.")]
    public Timestamp? EffectiveAt { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull), JsonPropertyOrder(2)]
    [Description("How amounts of it were computed; left out if all were given.")]
    public IReadOnlyList<FormulaBody>? Formulas { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull), JsonPropertyOrder(2)]
    [Description("The running totals of a partial or reserved refund's original; left out in all other entries.")]
    public RefundBody? Refund { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull), JsonPropertyOrder(2)]
    [Description("The pending transaction of which it posts a part, or the rest; left out in all other entries.")]
    public CaptureBody? Capture { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull), JsonPropertyOrder(3)]
    [Description("True if it was posted regardless of overdrafts; left out otherwise.")]
    public bool? PastOverdraft { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull), JsonPropertyOrder(4)]
    [Description("The sum that its amounts were computed from; left out for none.")]
    public Amount? Total { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull), JsonPropertyOrder(4)]
    [Description("The ranges in which it left some of its accounts; left out for none.")]
    public IReadOnlyList<Bound>? Bounds { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull), JsonPropertyOrder(4)]
    [Description("When the pending transaction is posted automatically; left out for never.")]
    public Timestamp? PostAt { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull), JsonPropertyOrder(5)]
    [Description("Its effects on grants; left out for none.")]
    public IReadOnlyList<GrantRecordBody>? GrantChanges { get; init; }

    public static EntryBody From(Entry entry, Attachment? attachment)
    {
        var salt = attachment?.Salt.ToString();
        return entry switch
        {
            ShardOpened e => new ShardOpenedBody(
                e.Shard.Ledger.Value, e.Shard.Number, e.Shards, e.Origin, Convert.ToBase64String(e.SignerKey.Span), e.Layout.Together),
            AccountOpened e => new AccountOpenedBody(
                e.Id.Value, e.Asset.Value, WireNames.Of(e.NormalSide), e.Overdraft,
                e.MetadataCommitment?.ToString(), MetadataOf(e.MetadataCommitment, attachment), salt),
            TransactionPosted e => new TransactionPostedBody(
                e.Id.Value, e.Transfers, e.Reference.Value, e.Reverses?.Value,
                e.MetadataCommitment?.ToString(), MetadataOf(e.MetadataCommitment, attachment), salt, AgreementBody.From(e)),
            TransactionReserved e => new TransactionReservedBody(
                e.Id.Value, e.Transfers, e.Reference.Value, e.Expiry,
                e.MetadataCommitment?.ToString(), MetadataOf(e.MetadataCommitment, attachment), salt, AgreementBody.From(e),
                e.Original?.Value),
            MetadataChanged e => new MetadataChangedBody(
                e.Id.Value, e.Creation, e.Revision, e.Before,
                e.MetadataCommitment?.ToString(), MetadataOf(e.MetadataCommitment, attachment), salt),
            GrantExpiryChanged e => new GrantExpiryChangedBody(e.Id.Value, e.ExpiresAt, [.. e.Grants.Select(ChangedGrantBody.From)]),
            GrantKept e => new GrantKeptBody(e.Id.Value, ChangedGrantBody.From(e.Grant), e.Amount),
            PendingPosted e => new PendingPostedBody(e.Id.Value, e.Transfers),
            PendingVoided e => new PendingVoidedBody(e.Id.Value, e.ReplacedBy?.Value),
            PendingExpired e => new PendingExpiredBody(e.Id.Value),
            LedgerCreated e => new LedgerCreatedBody(e.Name.Value, e.Shards, e.Additions?.TimeZone, e.Layout.Together),
            LedgerStateChanged e => new LedgerStateChangedBody(
                e.Name.Value, e.State, e.Step, e.By == AuthorId.None ? null : e.By.ToString(),
                e.State == LedgerState.Sealed ? e.PurgeAfter : null, [.. e.Ends.Select(ResponseMapper.Of)]),
            ShardStateChanged e => new ShardStateChangedBody(e.State, e.Step),
            TransactionPrepared e => new TransactionPreparedBody(
                e.Id.Value, e.Home, e.Attempt, e.IsPending, e.Transfers, AgreementBody.Of(e.Assets)),
            HoldCommitted e => new HoldCommittedBody(e.Id.Value, e.Position, LinkBody.From(e.Decision), e.Transfers),
            HoldReleased e => new HoldReleasedBody(e.Id.Value, e.Position, LinkBody.From(e.Decision)),
            TransactionAborted e => new TransactionAbortedBody(e.Id.Value, e.Attempt),
            AccountChanged e => new AccountChangedBody(
                e.Id.Value, e.Revision, e.Before, e.Overdraft, WireNames.Of(e.Status), e.Metadata is not null,
                e.Metadata?.Commitment?.ToString(), e.Metadata is { } words ? MetadataOf(words.Commitment, attachment) : null, salt)
            {
                DebitLimits = e.DebitLimits,
            },
            DayBegun e => new DayBegunBody(e.DayEndsAt, e.MonthEndsAt),
            LimitPeriodSet e => new LimitPeriodSetBody(e.Id.Value, e.Per, e.EndsAt, e.Extra, e.IsReset),
            LimitsPassed e => new LimitsPassedBody(e.Id.Value),
            LimitWarned e => new LimitWarnedBody(e.Limit),
            BooksClosed e => new BooksClosedBody(e.Before, e.IsSettled),
            TimePassed => new TimePassedBody(),
            SettingChanged e => new SettingChangedBody(e.Name, e.Value),
            ChartSet e => new ChartSetBody(e.Chart.Revision, e.Chart.Rules),
            ClosedBalanceStated e => new ClosedBalanceStatedBody(
                e.Id.Value, e.Asset.Value, WireNames.Of(e.NormalSide), e.Before, e.Debits, e.Credits),
            BalanceStated e => new BalanceStatedBody(
                e.Id.Value, e.Asset.Value, WireNames.Of(e.NormalSide), e.Totals.DebitsPosted, e.Totals.CreditsPosted,
                e.Totals.DebitsPending, e.Totals.CreditsPending),
            SignerChanged e => new SignerChangedBody(
                e.Origin, Convert.ToBase64String(e.SignerKey.Span),
                e.Signature.IsEmpty ? null : Convert.ToBase64String(e.Signature.Span)),
            AcceptorsChanged e => new AcceptorsChangedBody($"{e.Set.Store:x32}", e.Set.Number, [.. e.Acceptors]),
            AuthorsNamed e => new AuthorsNamedBody([.. e.Runs.Select(AuthorRunBody.From)]),
            OrderTaken e => new OrderTakenBody(e.Member, e.Number, e.Order.ToString(), Convert.ToBase64String(e.Signature.Span)),
            _ => throw new InvalidOperationException($"There is no body for an entry {entry.GetType().Name}."),
        };
    }

    // No commitment, no metadata; a commitment without an attachment is metadata that was erased.
    private static IReadOnlyDictionary<string, string>? MetadataOf(Hash256? commitment, Attachment? attachment) =>
        WireNames.Of(commitment is null ? Ledger.Metadata.None : attachment?.Metadata);
}

[Description("How an amount was computed.")]
internal sealed record FormulaBody(
    [property: Description("The number of the transfer, from 0.")] int Transfer,
    string Share,
    string Of,
    Amount? AtMost)
{
    public static FormulaBody From(Formula formula) =>
        new(formula.Transfer, formula.ShareText, formula.Of.Value, formula.AtMost);
}

[Description("The running totals of a partial or reserved refund's original, one item for each of its transfers.")]
internal sealed record RefundBody(
    [property: Description("What the original posted.")] IReadOnlyList<Transfer> Original,
    [property: Description("The amount refunded earlier.")] IReadOnlyList<Amount> Before,
    [property: Description("What is refunded now.")] IReadOnlyList<Amount> Now,
    [property: Description("The position of the refund before; null for the first.")] ulong? Previous,
    [property: Description("The earlier refunds that were still reserved, and count in full.")] IReadOnlyList<string> Pending)
{
    public static RefundBody? From(Additions? additions) => additions?.Refund is not { } refund
        ? null
        : new(refund.Original, refund.Before, refund.Now, refund.Previous, [.. additions.PendingRefunds?.Select(id => id.Value) ?? []]);
}

[Description("A transfer's effect on a grant, as the entry records it.")]
internal sealed record GrantRecordBody(
    [property: Description("The number of the transfer, from 0.")] int Transfer,
    GrantChangeKind Kind,
    [property: Description("The transaction that gave the grant.")] string Transaction,
    Timestamp ExpiresAt,
    [property: Description("The account to which the grant lapses.")] string Giver,
    Amount Amount)
{
    public static GrantRecordBody From(GrantChange change) =>
        new(change.Transfer, change.Kind, change.Transaction.Value, change.ExpiresAt, change.Giver.Value, change.Amount);
}

[Description("Grants of one transaction got another expiry.")]
internal sealed record GrantExpiryChangedBody(
    [property: Description("The transaction that gave the grants.")] string Id,
    [property: Description("Their new expiry.")] Timestamp ExpiresAt,
    IReadOnlyList<ChangedGrantBody> Grants) : EntryBody;

[Description("A grant has expired, and keeps an amount for the pending transactions that are open.")]
internal sealed record GrantKeptBody(
    [property: Description("The transaction that gave the grant.")] string Id,
    ChangedGrantBody Grant,
    [property: Description("The amount that it keeps.")] Amount Amount) : EntryBody;

[Description("One of the grants that a transaction gave.")]
internal sealed record ChangedGrantBody(
    [property: Description("The account that got it.")] string Account,
    [property: Description("The expiry that it was given with.")] Timestamp OriginalExpiresAt,
    [property: Description("The account to which it lapses.")] string Giver)
{
    public static ChangedGrantBody From(ChangedGrant grant) => new(grant.Holder.Value, grant.OriginalExpiresAt, grant.Giver.Value);
}

[Description("A pending transaction that is posted in parts.")]
internal sealed record CaptureBody(
    string Reservation,
    [property: Description("True if nothing of it is left to be posted.")] bool IsLast,
    [property: Description("The position of the part before; null for the first, and on other shards than the transaction's.")]
    ulong? Previous)
{
    public static CaptureBody? From(Capture? capture) =>
        capture is null ? null : new(capture.Reservation.Value, capture.IsLast, capture.Previous);
}

[Description("The first entry of a shard, which identifies the chain.")]
internal sealed record ShardOpenedBody(
    string Ledger, int Shard, int Shards, string Origin,
    [property: Description("The public key that signs its checkpoints: SPKI, DER, base64.")] string SignerKey,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull), Description(Patterns.Together)] int? Together) : EntryBody;

[Description("An account was opened.")]
internal sealed record AccountOpenedBody(
    string Id, string Asset, string NormalSide, Overdraft Overdraft,
    [property: Description("The salted hash of its metadata; null for none.")] string? MetadataCommitment,
    [property: Description("Null if it was erased.")] IReadOnlyDictionary<string, string>? Metadata,
    string? MetadataSalt) : EntryBody;

[Description("A transaction was posted at once.")]
internal sealed record TransactionPostedBody(
    string Id, IReadOnlyList<Transfer> Transfers, string Reference,
    [property: Description("The transaction that this one undoes; null for none.")] string? Reverses,
    [property: Description("The salted hash of its metadata; null for none.")] string? MetadataCommitment,
    [property: Description("Null if it was erased.")] IReadOnlyDictionary<string, string>? Metadata,
    string? MetadataSalt,
    [property: Description(AgreementBody.What)] AgreementBody? Agreement) : EntryBody;

[Description("A transaction reserved its amounts.")]
internal sealed record TransactionReservedBody(
    string Id, IReadOnlyList<Transfer> Transfers, string Reference,
    [property: Description("Null for never.")] Timestamp? ExpiresAt,
    [property: Description("The salted hash of its metadata; null for none.")] string? MetadataCommitment,
    [property: Description("Null if it was erased.")] IReadOnlyDictionary<string, string>? Metadata,
    string? MetadataSalt,
    [property: Description(AgreementBody.What)] AgreementBody? Agreement,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    [property: Description("The transaction that this one refunds; left out for none.")] string? Reverses) : EntryBody;

[Description("A transaction got a new version of its metadata.")]
internal sealed record MetadataChangedBody(
    string Id,
    [property: Description("The position of the entry that made the transaction.")] ulong Creation,
    [property: Description("How often it was changed, this one included.")] int Revision,
    [property: Description("The position of the change before, or of the entry that made the transaction.")] ulong Before,
    [property: Description("The salted hash of the new metadata; null for none.")] string? MetadataCommitment,
    [property: Description("Null if it was erased.")] IReadOnlyDictionary<string, string>? Metadata,
    string? MetadataSalt) : EntryBody;

[Description("A pending transaction was posted, in full or in part.")]
internal sealed record PendingPostedBody(string Id, IReadOnlyList<Transfer> Transfers) : EntryBody;

[Description("A pending transaction was released at a client's request.")]
internal sealed record PendingVoidedBody(
    string Id,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull), Description("Its successor, which is the next entry.")]
    string? ReplacedBy) : EntryBody;

[Description("A pending transaction was released at its time-out.")]
internal sealed record PendingExpiredBody(string Id) : EntryBody;

[Description("A ledger was created. Only the ledger synod has this entry.")]
internal sealed record LedgerCreatedBody(
    string Name,
    int Shards,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull), Description("Left out for UTC.")] string? TimeZone,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull), Description(Patterns.Together)] int? Together) : EntryBody;

[Description("A step in the deletion of a ledger, or its undoing. Only the ledger synod has this entry.")]
internal sealed record LedgerStateChangedBody(
    string Name,
    LedgerState State,
    [property: Description("Counts the steps of this ledger, from 1.")] int Step,
    [property: Description("With sealed: the author id of the caller, if there is one.")] string? By,
    [property: Description("With sealed: the end of the grace period.")] Timestamp? PurgeAfter,
    [property: Description("With deleted: the last block of each shard.")] IReadOnlyList<Client.FinalCheckpoint> Checkpoints) : EntryBody;

[Description("The shard took a step in the deletion of its ledger.")]
internal sealed record ShardStateChangedBody(LedgerState State, int Step) : EntryBody;

[Description("An account was changed.")]
internal sealed record AccountChangedBody(
    string Id,
    [property: Description("How often it was changed, this one included.")] int Revision,
    [property: Description("The position of the change before, or of the account's opening.")] ulong Before,
    Overdraft Overdraft,
    string Status,
    [property: Description("False if the metadata is unchanged.")] bool HasNewMetadata,
    [property: Description("The salted hash of the new metadata; null for none.")] string? MetadataCommitment,
    [property: Description("Null if it was erased, or is not new.")] IReadOnlyDictionary<string, string>? Metadata,
    string? MetadataSalt) : EntryBody
{
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull), Description("Its debit limits; left out for none.")]
    public IReadOnlyList<DebitLimit>? DebitLimits { get; init; }
}

[Description("The shard began a day for its debit limits.")]
internal sealed record DayBegunBody(
    [property: Description("The first moment after the day.")] Timestamp DayEndsAt,
    [property: Description("The first moment after the month.")] Timestamp MonthEndsAt) : EntryBody;

[Description("The present period of an account's debit limit was begun or changed.")]
internal sealed record LimitPeriodSetBody(
    string Id,
    LimitPeriod Per,
    [property: Description("The first moment after the period.")] Timestamp EndsAt,
    [property: Description("The amount that adds to the limit until then.")] Amount Extra,
    [property: Description("True if the used amount became 0.")] bool Reset) : EntryBody;

[Description("The block's next transaction or leg, which has this id, passes debit limits and does not count.")]
internal sealed record LimitsPassedBody(string Id) : EntryBody;

[Description("The debit before it has used the share of a limit at which the ledger warns.")]
internal sealed record LimitWarnedBody(AccountDebitLimit DebitLimit) : EntryBody;

[Description("Marks the passing of time: a read of the past found no block that was recent enough.")]
internal sealed record TimePassedBody : EntryBody;

[Description("The books were closed for the time before a date.")]
internal sealed record BooksClosedBody(
    Timestamp Before,
    [property: Description("False if this shard accepts no more postings for that period; true if no shard does, and all are recorded.")]
    bool IsSettled) : EntryBody;

[Description("A configuration entry, such as a webhook, was changed.")]
internal sealed record SettingChangedBody(
    string Name, [property: Description("Empty if it was removed.")] string Value) : EntryBody;

[Description("Another key signs the checkpoints from here on.")]
internal sealed record SignerChangedBody(
    string Origin,
    [property: Description("The new public key: SPKI, DER, base64.")] string SignerKey,
    [property: Description("The signature of the key before, DER, base64; null if that is lost or belongs to another store.")]
    string? Signature) : EntryBody;

[Description("Another set of acceptors decides the blocks after this one.")]
internal sealed record AcceptorsChangedBody(
    [property: Description("The id of their store: 32 hex digits.")] string Store,
    [property: Description("The number of the set.")] int Set,
    [property: Description("The numbers of its acceptors.")] IReadOnlyList<int> Acceptors) : EntryBody;

[Description("The last entry of a block, with the authors of the others.")]
internal sealed record AuthorsNamedBody(IReadOnlyList<AuthorRunBody> Runs) : EntryBody;

[Description("Neighbouring entries of one author.")]
internal sealed record AuthorRunBody(
    [property: Description("How many.")] int Entries,
    [property: Description("The id of a key, or of a token's subject: 32 hex digits. Null for an unknown author.")] string? Author)
{
    public static AuthorRunBody From(AuthorRun run) =>
        new(run.Entries, run.Author == AuthorId.None ? null : run.Author.ToString());
}

[Description("The balance of an account, written down for a proof. It changes nothing.")]
internal sealed record BalanceStatedBody(
    string Id, string Asset, string NormalSide, Amount DebitsPosted, Amount CreditsPosted, Amount DebitsPending, Amount CreditsPending)
    : EntryBody;

[Description("An account's totals before a date whose books are closed, written down for a proof. It changes nothing.")]
internal sealed record ClosedBalanceStatedBody(string Id, string Asset, string NormalSide, Timestamp Before, Amount Debits, Amount Credits)
    : EntryBody;

[Description("The shard took a chart of accounts.")]
internal sealed record ChartSetBody(int Revision, IReadOnlyList<ChartRule> Rules) : EntryBody;

[Description("In a consortium ledger, the beginning of a member's order: the entries up to the next order are that member's.")]
internal sealed record OrderTakenBody(
    [property: Description("The member's place in the list, from 0.")] int Member,
    [property: Description("The order's number among those of its member, from 1.")] ulong Number,
    [property: Description("SHA-256 of the order.")] string Order,
    [property: Description("The member's signature: r and s, base64.")] string Signature) : EntryBody;
