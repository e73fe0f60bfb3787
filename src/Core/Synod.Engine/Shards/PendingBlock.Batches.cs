using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <content>Executes atomic batches and previews (dry runs). The commands of each are executed together.</content>
internal sealed partial class PendingBlock
{
    // The estimated memory for one transfer or one balance in the result of a preview (a dry run), counting both its objects and its JSON.
    private const int BytesPerPreviewRow = 768;

    private static readonly Refusal BeyondMemory = new(
        RefusalCode.TooLarge, "The transactions that the batch names do not fit into this server's memory together. Send fewer items.");

    private static readonly Refusal TooLarge = new(
        RefusalCode.TooLarge,
        $"The entries of the batch do not fit in one block of {Block.MaxEntries} entries and {Block.MaxBytes >> 10} KiB.");

    /// <inheritdoc cref="ShardOptions.MaxBytesTogether"/>
    public long MaxBytesTogether { get; set; } = long.MaxValue;

    /// <summary>
    /// True if the block's only batch must be refused, because the stored transactions that it refers to did not fit into memory.
    /// </summary>
    public bool IsBeyondMemory { get; set; }

    /// <summary>
    /// Executes one caller's atomic batch or preview (dry run) as a unit: either all its commands get an outcome, or all are queued again.
    /// Returns false if the batch failed after it had added entries to the draft of the block. <see cref="Undo"/> must then remove those
    /// entries.
    /// </summary>
    private bool TryExecuteTogether(int piece, History history, IEntropy entropy)
    {
        var (source, first, count) = taken[piece];
        var target = source.SubmitOptions.IsPreview ? draft.Recreate() : draft;
        var entries = target.EntryCount;
        var start = _executed.Count;
        target.ActFor(source.Author);
        var atomic = source.SubmitOptions.IsAtomic
            ? new AtomicBatchRule(target.FirstIndex + (ulong)entries, id => target.FindResolution(id, history))
            : null;
        var refunds = source.SubmitOptions.IsAtomic ? new LapsedRefundRule(target) : null;
        var previewBytes = 0L;
        for (var item = first; item < first + count; item++)
        {
            if (IsBeyondMemory || previewBytes > MaxBytesTogether)
            {
                // There are no entries to undo. A batch that did not fit into memory was never started, and a preview (dry run) is executed
                // in a separate draft.
                _executed.RemoveRange(start, _executed.Count - start);
                RefuseAll(piece, BeyondMemory with { Item = item });
                return true;
            }

            var command = source[item];
            var hasRoom = TryExecute(target, command, history, entropy, out var executed);
            var refusal = hasRoom ? atomic?.After(item, command, executed.Other) : TooLarge with { Item = item };
            refusal ??= executed.Other is null ? refunds?.After(item, command, executed.Index) : null;
            if (refusal is null)
            {
                _executed.Add(target == draft ? executed : AsPreview(executed, target));
                previewBytes += BytesOfPreview(_executed[^1]);
                continue;
            }

            _executed.RemoveRange(start, _executed.Count - start);
            if (hasRoom || entries == 0)
            {
                RefuseAll(piece, refusal);
            }
            else
            {
                source.PutBack(first);
            }

            return target != draft || draft.EntryCount == entries;
        }

        if (target != draft)
        {
            PreviewedFeature = StoreFeature.Newer(PreviewedFeature, target.Feature);
        }

        _counts[piece] = count;
        return true;
    }

    private void RefuseAll(int piece, Refusal why)
    {
        _counts[piece] = taken[piece].Count;
        _executed.AddRange(Enumerable.Repeat(new Executed(0, new Outcome.Refused(why)), _counts[piece]));
    }

    private static int BytesOfPreview(Executed executed) =>
        executed.Instead is Preview preview ? BytesPerPreviewRow * (preview.Transfers.Length + preview.Accounts.Length) : 0;

    /// <summary>
    /// Removes from the draft the entries of a failed atomic batch, <c>taken[piece]</c>, and keeps the batch's outcomes. A draft cannot
    /// remove entries, so the commands before the batch are executed again in a new draft. The commands after it wait for the next block,
    /// so that no command is executed more than twice.
    /// </summary>
    private void Undo(int piece, History history, IEntropy entropy)
    {
        var outcomes = _executed[^_counts[piece]..];
        var salts = new DrawnSalts(entropy.Fill);
        draft = draft.Recreate();
        _executed.Clear();
        for (var earlier = 0; earlier < piece; earlier++)
        {
            // Execution is deterministic, so these commands get the same outcomes as the first time. A command that was put off to the next
            // block is put off again, and first makes the same items expire as before.
            if (_pieceFailures[earlier] is null && !TryExecutePiece(earlier, history, entropy, salts))
            {
                throw new InvalidOperationException("Commands had other outcomes when they were executed again.");
            }
        }

        _executed.AddRange(outcomes);
        foreach (var (source, first, _) in taken.Skip(piece + 1))
        {
            source.PutBack(first);
        }
    }

    private static Executed AsPreview(Executed executed, BlockDraft target)
    {
        var index = (executed.Other as Outcome.Repeated)?.Index ?? executed.Index;
        if (executed.Other is Outcome.Refused || index < target.FirstIndex)
        {
            return executed;
        }

        var position = (int)(index - target.FirstIndex);
        var effect = target.Effects[position];
        var released = position > 0 && target.Effects[position - 1] is { Entry: PendingVoided { ReplacedBy: not null } } release
            ? release.Accounts
            : ArraySegment<AccountTotals>.Empty;
        var transfers = (effect.Entry as TransactionEntry)?.Transfers ?? (effect.Entry as PendingPosted)?.Transfers;
        var accounts = effect.Accounts.Concat(released).Select(account => account.Id).Distinct().Select(target.AccountOf).ToArray();
        var isRepeat = executed.Other is not null;
        var lapses = target.LapsesAfter(index)
            .Select(lapse => new ListedGrant(lapse.Holder, target.AccountOf(lapse.Holder).Account.Asset, lapse.Grant));
        var preview = new Preview(effect.Entry, transfers?.ToArray() ?? [], accounts, isRepeat ? [] : [.. lapses], isRepeat);
        return new Executed { Instead = preview };
    }

    private sealed record Preview(
        Entry Entry, Transfer[] Transfers, (Account Account, Held Held)[] Accounts, ListedGrant[] Lapses, bool IsRepeat)
    {
        public CommandResult.Previewed On(int shard) =>
            new(Transfers, Array.ConvertAll(Accounts, after => Listed(shard, after.Account, after.Held)), IsRepeat)
            {
                GrantChanges = Entry.Additions?.GrantChanges?.ToArray(),
                Reserves = Entry is TransactionReserved,
                Lapses = Lapses.Length == 0 ? null : Lapses,
            };

        private static ListedAccount Listed(int shard, Account account, Held held) =>
            new(shard, account, []) { Legs = held == default ? null : new LegSummary(held) };
    }
}
