using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <summary>Computes the index records for a block's entries.</summary>
internal static class IndexEntries
{
    // Sizes the list of search terms: an entry with metadata typically has a reference and two key-value pairs.
    private const int UsualTerms = 3;

    /// <param name="row">The block's row in the index.</param>
    /// <param name="draft">The block as it was executed.</param>
    /// <param name="lookUp">The result of looking up the block's transaction ids in the index; null if they were not looked up.</param>
    /// <param name="erasures">
    /// While the index is being rebuilt, tracks the erased metadata that must not be indexed. Otherwise null.
    /// </param>
    public static IndexedBlock Of(
        BlockRow row, BlockDraft draft, IReadOnlyDictionary<TransactionId, TransactionPlace>? lookUp, RebuildErasures? erasures)
    {
        var facts = new List<TransactionFact>(draft.EntryCount);
        var lines = new List<EntryLines>(draft.EntryCount);
        var past = new CorrectedPast(draft.Timestamp, draft.DatedCount);
        var terms = new List<TermFact>(UsualTerms * draft.Block.Attachments.Count);
        var texts = new TermTexts();
        foreach (var effect in draft.Effects)
        {
            if (effect.IsPosting(out var id))
            {
                facts.Add(new TransactionFact(id, TransactionFactKind.Created, effect.Index));
                if (effect.ReferenceOfPosting() is { IsEmpty: false } reference)
                {
                    terms.Add(new TermFact(texts.OfReference(reference), effect.Index));
                }
            }
            else if (effect.IsPlainStep(out var step))
            {
                if (step.IsDecision)
                {
                    facts.Add(new TransactionFact(step.Id, TransactionFactKind.Created, effect.Index));
                    AddTerm(terms, step.Reference, effect.Index);
                    terms.Add(new TermFact(SearchTerm.Of(step.Posted.Credit), effect.Index));
                }
            }
            else if (effect.Entry is AccountOpened)
            {
                // Opening an account moves no money, so it gets no statement line.
                continue;
            }
            else
            {
                AddFacts(facts, effect.Entry, effect.Index);
                AddTerms(terms, effect);
                if (erasures is not null && MetadataErased.In(effect.Entry) is { Owner.Transaction: not null } record)
                {
                    erasures.Add(record);
                }
            }

            past.Add(effect);
            if (effect.Accounts.Count > 0)
            {
                lines.Add(new EntryLines(effect.Index, effect.Accounts));
            }
        }

        AddMetadataTerms(terms, texts, draft, erasures);
        return new IndexedBlock(row, facts, lines, draft.Tiles)
        {
            LookUp = lookUp,
            Terms = terms,
            Corrections = past.Corrections,
            BeginsSigner = KeptCheckpoints.BeginsSigner(draft),
        };
    }

    /// <summary>
    /// Returns the search terms that go with the erasure of an entry's metadata. The terms of every metadata version point to the entry
    /// that created the transaction. They stay in the index when a later version removes the pair, which is harmless because a search
    /// verifies every hit. Account metadata has no search terms.
    /// </summary>
    public static IEnumerable<TermFact> ErasableTermsOf(Metadata metadata, Entry entry, ulong index) =>
        TargetOf(entry, index) is { } target
            ? metadata.Pairs.Except([YearEndMark.Pair]).Select(pair => new TermFact(SearchTerm.Of(pair), target))
            : [];

    /// <summary>
    /// Returns the search terms of a transaction that no erasure removes: its reference, its accounts and a year-end mark. When an erasure
    /// of the metadata is repeated, it keeps these terms in the index, and removes all other terms of the transaction.
    /// </summary>
    public static SearchTerm[] LastingTermsOf(TransactionEntry transaction) =>
    [
        SearchTerm.Of(transaction.Reference),
        SearchTerm.Of(YearEndMark.Pair),
        .. transaction.Transfers.SelectMany(transfer => new[] { SearchTerm.Of(transfer.Debit), SearchTerm.Of(transfer.Credit) }),
    ];

    private static ulong? TargetOf(Entry entry, ulong index) => entry is TransactionEntry ? index : (entry as MetadataChanged)?.Creation;

    private static void AddMetadataTerms(List<TermFact> terms, TermTexts texts, BlockDraft draft, RebuildErasures? erasures)
    {
        foreach (var (position, _, metadata) in draft.Block.Attachments)
        {
            var effect = draft.Effects[position];
            if (erasures?.TryIndex(effect.Index) == false)
            {
                continue;
            }

            var target = effect.IsPosting(out _) ? effect.Index : TargetOf(effect.Entry, effect.Index);
            if (target is null)
            {
                continue;
            }

            foreach (var pair in new Utf8Pairs(metadata))
            {
                terms.Add(new TermFact(texts.OfPair(pair.Key, pair.Value), target.Value));
            }
        }
    }

    private static void AddTerms(List<TermFact> terms, in EntryEffect effect)
    {
        if (effect.Entry is BalanceStated stated)
        {
            terms.Add(new TermFact(SearchTerm.OfBalance(stated.Id), effect.Index));
        }
        else if (effect.Entry is ClosedBalanceStated closed)
        {
            terms.Add(new TermFact(SearchTerm.OfClosedBalance(closed.Id, closed.Before), effect.Index));
        }

        if (effect.Entry is not TransactionEntry transaction)
        {
            return;
        }

        // LastingTermsOf must include every search term that is added below. Otherwise repeating an erasure of metadata would remove that
        // term from the index.
        var index = effect.Index;
        AddTerm(terms, transaction.Reference, index);
        if (transaction.Agreement is not null || transaction.Additions?.Capture is not null)
        {
            // The transaction's accounts on other shards become search terms. Otherwise a search by such an account would not find the
            // transaction: this shard has no statement lines for the account, and the account's shard lacks the transaction's entry.
            terms.AddRange(transaction.Transfers.SelectMany(t => new[] { t.Debit, t.Credit })
                .Except(effect.Accounts.Select(account => account.Id))
                .Select(account => new TermFact(SearchTerm.Of(account), index)));
        }
    }

    private static void AddTerm(List<TermFact> terms, Reference reference, ulong index)
    {
        if (reference != default)
        {
            terms.Add(new TermFact(SearchTerm.Of(reference), index));
        }
    }

    /// <summary>Adds what an entry does to transactions.</summary>
    public static void AddFacts(List<TransactionFact> facts, Entry entry, ulong index)
    {
        switch (entry)
        {
            case TransactionEntry { Original: { } reversed } refund:
                facts.Add(new TransactionFact(refund.Id, TransactionFactKind.Created, index));
                facts.Add(new TransactionFact(reversed, TransactionFactKind.Reversed, index));
                break;
            case TransactionPosted part when part.ToResolution() is { } end:
                facts.Add(new TransactionFact(part.Id, TransactionFactKind.Created, index));
                facts.Add(new TransactionFact(end.Id, TransactionFactKind.Resolved, index));
                break;
            case TransactionEntry transaction:
                facts.Add(new TransactionFact(transaction.Id, TransactionFactKind.Created, index));
                break;
            case MetadataChanged changed:
                facts.Add(new TransactionFact(changed.Id, TransactionFactKind.Changed, index));
                break;
            case TransactionAborted aborted:
                facts.Add(new TransactionFact(aborted.Id, TransactionFactKind.Aborted, index));
                break;
            case ResolutionEntry resolution:
                facts.Add(new TransactionFact(resolution.Id, TransactionFactKind.Resolved, index));
                break;
        }
    }
}
