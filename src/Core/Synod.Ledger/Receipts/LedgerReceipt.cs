namespace Synod.Ledger;

/// <summary>
/// A verified receipt (docs/reference/formats.md, "Receipt"). For a transaction across shards, it proves the entries of all shards, and
/// that they belong to one decision.
/// </summary>
/// <param name="Subject">The entry that the receipt is for.</param>
/// <param name="Decision">
/// The home's entry that names the legs: <paramref name="Subject"/> itself or, if that ends a reservation across shards or changes
/// metadata, the entry that made the transaction. Null if there are no legs.
/// </param>
/// <param name="Legs">The legs of the other shards, in the order of the decision's votes.</param>
public sealed record LedgerReceipt(
    ProvenEntry<Entry> Subject, ProvenEntry<TransactionEntry>? Decision, IReadOnlyList<ProvenEntry<TransactionPrepared>> Legs)
{
    /// <summary>
    /// The entries that gave a transaction its metadata, by revision: its own, then each <see cref="MetadataChanged"/> up to the subject.
    /// A version stood from its entry's time to that of the next. Empty if the subject is another kind of entry.
    /// </summary>
    public IReadOnlyList<ProvenEntry<Entry>> MetadataVersions { get; init; } = [];

    /// <summary>Verifies a receipt's file, offline.</summary>
    /// <param name="file">The file's bytes.</param>
    /// <param name="trusted">The trusted keys, among them that of every shard in the receipt.</param>
    /// <exception cref="ProofException">
    /// A part is not valid, is not an entry, or does not belong to the others: the message says which and why.
    /// </exception>
    public static LedgerReceipt Verify(ReadOnlySpan<byte> file, IReadOnlyList<VerifierKey> trusted) =>
        ReceiptTie.Of(ReceiptVerifier.VerifyBundle(file, trusted));

    /// <summary>Verifies a receipt, offline.</summary>
    /// <param name="text">The receipt, as it stands in its file.</param>
    /// <param name="trusted">The trusted keys, among them that of every shard in the receipt.</param>
    /// <exception cref="ProofException">
    /// A part is not valid, is not an entry, or does not belong to the others: the message says which and why.
    /// </exception>
    public static LedgerReceipt Verify(string text, IReadOnlyList<VerifierKey> trusted) =>
        ReceiptTie.Of(ReceiptVerifier.VerifyBundle(text, trusted));

    /// <summary>Verifies a receipt offline, and that each part satisfies the policy of witnesses, if there is one.</summary>
    /// <exception cref="ProofException">The receipt proves nothing, or is not witnessed: the message says why.</exception>
    public static LedgerReceipt Verify(ReadOnlySpan<byte> file, IReadOnlyList<VerifierKey> trusted, WitnessPolicy? policy) =>
        ReceiptTie.Of(ReceiptVerifier.VerifyBundle(file, trusted, policy));

    /// <inheritdoc cref="Verify(ReadOnlySpan{byte}, IReadOnlyList{VerifierKey}, WitnessPolicy)"/>
    public static LedgerReceipt Verify(string text, IReadOnlyList<VerifierKey> trusted, WitnessPolicy? policy) =>
        ReceiptTie.Of(ReceiptVerifier.VerifyBundle(text, trusted, policy));
}

/// <summary>An entry, and the proof that it is in a shard's chain.</summary>
/// <param name="Entry">The entry.</param>
/// <param name="Proof">Its position, and the signed checkpoint.</param>
public sealed record ProvenEntry<T>(T Entry, VerifiedReceipt Proof)
    where T : Entry;

/// <summary>Checks that the parts of a receipt belong together, after each was verified by itself.</summary>
/// <param name="parts">The verified parts, in the order of the file.</param>
internal readonly struct ReceiptTie(IReadOnlyList<VerifiedReceipt> parts)
{
    /// <summary>Combines the parts.</summary>
    /// <exception cref="ProofException">
    /// A part is not an entry, or is missing, repeated, out of order, or of another transaction.
    /// </exception>
    public static LedgerReceipt Of(IReadOnlyList<VerifiedReceipt> parts) => new ReceiptTie(parts).Read();

    private LedgerReceipt Read()
    {
        var subject = Decode(0);
        var versions = VersionsOf(subject);
        var (decision, at) = subject switch
        {
            _ when versions is [{ Entry: TransactionEntry made }, ..] => (made.Agreement is null ? null : made, versions.Count - 1),

            // The end of a reservation does not repeat its transfers. As the only part, it proves only how the reservation ended.
            ResolutionEntry end when parts.Count > 1 => (ReservationOf(end), 1),
            _ => (null, 0),
        };
        var legs = decision is null ? [] : LegsOf(decision, at);
        if (at + 1 + legs.Count < parts.Count)
        {
            throw Fault(at + 1 + legs.Count, "no earlier part refers to it.");
        }

        return new LedgerReceipt(
            new ProvenEntry<Entry>(subject, parts[0]),
            decision is null ? null : new ProvenEntry<TransactionEntry>(decision, parts[at]),
            legs)
        {
            MetadataVersions = versions,
        };
    }

    /// <summary>Follows changes of metadata, each to the part after it, down to the entry that made the transaction.</summary>
    private List<ProvenEntry<Entry>> VersionsOf(Entry subject)
    {
        List<ProvenEntry<Entry>> versions = subject is TransactionEntry or MetadataChanged ? [new(subject, parts[0])] : [];
        for (var part = 1; versions is [.., { Entry: MetadataChanged changed }]; part++)
        {
            var wanted = $"entry {changed.Before} of {parts[0].Checkpoint.Origin}, which has the metadata of '{changed.Id}' before";
            if (part == parts.Count)
            {
                throw Fault(part, $"it is missing: {wanted}.");
            }

            var entry = Decode(part);
            var isBefore = entry switch
            {
                MetadataChanged other => (other.Id, other.Creation, other.Revision) == (changed.Id, changed.Creation, changed.Revision - 1),
                TransactionEntry made => made.Id == changed.Id && changed.Revision == 1,
                _ => false,
            };
            if (!isBefore || (parts[part].Checkpoint.Origin, parts[part].Index) != (parts[0].Checkpoint.Origin, changed.Before)
                || changed.Before >= parts[part - 1].Index)
            {
                throw Fault(part, $"it is not {wanted}.");
            }

            versions.Add(new ProvenEntry<Entry>(entry, parts[part]));
        }

        versions.Reverse();
        return versions;
    }

    /// <summary>Reads the second part, which must be the reservation that the first one ends, and have votes.</summary>
    private TransactionReserved ReservationOf(ResolutionEntry end)
    {
        if (Decode(1) is not TransactionReserved { Agreement: not null } reserved)
        {
            throw Fault(1, $"it is no reservation across shards, and part 1 ends that of '{end.Id}'.");
        }

        var problem = reserved.Id != end.Id ? $"is of '{reserved.Id}', and part 1 ends that of '{end.Id}'"
            : parts[1].Checkpoint.Origin != parts[0].Checkpoint.Origin ? $"is of {parts[1].Checkpoint.Origin}, and part 1 of another chain"
            : parts[1].Index >= parts[0].Index ? "does not come before its end"
            : end is PendingPosted posted && reserved.Transfers.Problem(posted.Transfers) is { } other
                ? $"is not what part 1 posts: {other}"
            : null;
        return problem is null ? reserved : throw Fault(1, $"the reservation {problem}.");
    }

    private List<ProvenEntry<TransactionPrepared>> LegsOf(TransactionEntry decision, int at)
    {
        if (!ShardOrigin.TryParse(parts[at].Checkpoint.Origin, out var home))
        {
            throw Fault(at, $"its origin, {parts[at].Checkpoint.Origin}, does not name a shard.");
        }

        // A receipt does not include the ledger's layout, so all layouts are tried. In at least one, this shard must be the home, and the
        // voters must be exactly the other shards with an account of the transaction.
        var agreement = decision.Agreement!;
        var layouts = Enumerable.Range(2, ShardKey.MaxShards - 1).Where(shards => shards > home.Shard.Number)
            .SelectMany(shards => new[] { new ShardLayout(shards), new ShardLayout(shards, ShardLayout.FirstPart) })
            .Where(layout => Legs.Problem(decision, agreement, layout, home.Shard.Number) is null).ToList();
        if (layouts.Count == 0)
        {
            throw Fault(at, $"whatever the number of shards, '{decision.Id}' has another home or other participants than this.");
        }

        var legs = new List<ProvenEntry<TransactionPrepared>>(agreement.Votes.Count);
        foreach (var vote in agreement.Votes)
        {
            var part = at + 1 + legs.Count;
            var prepared = LegOf(part, decision, home, vote);
            if (layouts.RemoveAll(layout => !Legs.Holds(prepared, decision, layout, vote.Shard)) > 0 && layouts.Count == 0)
            {
                throw Fault(part, $"the leg holds other transfers than those of '{decision.Id}' that touch shard {vote.Shard}.");
            }

            legs.Add(new ProvenEntry<TransactionPrepared>(prepared, parts[part]));
        }

        return legs;
    }

    private TransactionPrepared LegOf(int part, TransactionEntry decision, ShardOrigin home, LegVote vote)
    {
        var shard = home.Of(vote.Shard).ToString();
        var (position, leaf) = vote.Prepared;
        if (part >= parts.Count)
        {
            throw Fault(part, $"it is missing: entry {position} of {shard}, which holds a leg of '{decision.Id}'.");
        }

        var found = parts[part];
        if ((found.Checkpoint.Origin, found.Index) != (shard, position))
        {
            throw Fault(
                part, $"it is entry {found.Index} of {found.Checkpoint.Origin}, in the place of entry {position} of {shard}, "
                + $"which holds a leg of '{decision.Id}'.");
        }

        if (found.LeafHash != leaf)
        {
            throw Fault(part, $"it is another entry {position} of {shard} than the one that '{decision.Id}' was decided with.");
        }

        if (Decode(part) is not TransactionPrepared prepared)
        {
            throw Fault(part, $"it holds no leg of '{decision.Id}', nor of any transaction.");
        }

        return Legs.Problem(prepared, decision, decision.Agreement!, home.Shard.Number) is { } problem
            ? throw Fault(part, $"the leg {problem}.")
            : prepared;
    }

    private Entry Decode(int part) => Decode(parts[part], parts.Count > 1 ? part + 1 : null);

    /// <summary>The entry that a part proves.</summary>
    /// <param name="part">The part.</param>
    /// <param name="number">Its number from 1, for the message; null if it is the only part.</param>
    /// <exception cref="ProofException">The part is not a valid entry.</exception>
    internal static Entry Decode(VerifiedReceipt part, int? number)
    {
        try
        {
            return EntryCodec.Decode(part.Entry);
        }
        catch (FormatException e)
        {
            throw new ProofException(
                ProofFault.Malformed, number, null, "its proof is valid, but its content is not an entry: " + e.Message);
        }
    }

    /// <summary>A part does not belong to the others.</summary>
    internal static ProofException Fault(int part, string message) => new(ProofFault.Untied, part + 1, null, message);
}
