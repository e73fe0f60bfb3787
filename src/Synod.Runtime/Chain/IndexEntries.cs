namespace Synod.Runtime;

/// <summary>Computes the index records for a block's entries.</summary>
internal static class IndexEntries
{
    // A reference and two pairs, for an entry with metadata.
    private const int UsualTerms = 3;

    /// <param name="row">The block itself.</param>
    /// <param name="draft">The block as it was executed.</param>
    /// <param name="lookUp">The index's answer about the block's transactions; null if it was not asked.</param>
    /// <param name="erasures">Those of a rebuild; otherwise null.</param>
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
                // An opening moves nothing: a statement begins with the first entry that does.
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
    /// The search terms of an entry's metadata. The terms of every version lead to the transaction's own entry, and stay when a later
    /// version drops them: a search checks every entry that it finds. Accounts are not searched for by their metadata.
    /// </summary>
    public static IEnumerable<TermFact> TermsOf(Metadata metadata, Entry entry, ulong index) =>
        TargetOf(entry, index) is { } target ? metadata.Pairs.Select(pair => new TermFact(SearchTerm.Of(pair), target)) : [];

    /// <summary>Every term that a transaction can have beside its metadata. A repeated erasure removes all others.</summary>
    public static SearchTerm[] LastingTermsOf(TransactionEntry transaction) =>
    [
        SearchTerm.Of(transaction.Reference),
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

        // LastingTermsOf must cover these.
        var index = effect.Index;
        AddTerm(terms, transaction.Reference, index);
        if (transaction.Agreement is not null || transaction.Additions?.Capture is not null)
        {
            // Accounts of other shards have no statement here, and their shards do not have the transaction's entry.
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

    private static void AddFacts(List<TransactionFact> facts, Entry entry, ulong index)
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
