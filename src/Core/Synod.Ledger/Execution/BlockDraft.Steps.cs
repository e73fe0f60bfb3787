namespace Synod.Ledger;

/// <content>
/// Steps in columns. The entry of a plain transfer's step that no rule can refuse is written from the bytes of its transaction. Any other
/// step becomes a command, and the rules decide.
/// </content>
public sealed partial class BlockDraft
{
    /// <summary>Executes a step of a batch, as <see cref="TryExecute(Command, History, MetadataSalt, out Outcome)"/> would.</summary>
    /// <param name="steps">The batch.</param>
    /// <param name="number">Which of them.</param>
    /// <param name="history">The facts of earlier blocks about its id.</param>
    /// <param name="index">The position in the shard's tree of its new entry, if it has one.</param>
    /// <param name="other">The outcome if it has no new entry; otherwise null.</param>
    /// <returns>False if the block is full: the step belongs in the next block.</returns>
    /// <exception cref="InvalidOperationException">As for any command; nothing changed.</exception>
    /// <exception cref="ArgumentException">The step has metadata, which needs salts.</exception>
    public bool TryExecute(StepBatch steps, int number, History history, out ulong index, out Outcome? other)
    {
        var noSalts = new DrawnSalts(_ => throw new ArgumentException("A step with metadata needs salts.", nameof(steps)));
        return TryExecuteWith(noSalts, steps, number, history, out index, out other);
    }

    /// <summary>The same with the block's salts, for steps that may have metadata.</summary>
    /// <exception cref="InvalidOperationException">As for any command; nothing changed.</exception>
    public bool TryExecuteWith(DrawnSalts salts, StepBatch steps, int number, History history, out ulong index, out Outcome? other)
    {
        RequireOpen();
        RequireDecided();
        RequireLedger();
        if (Overlay.IsSealed || !steps.IsPlain(number))
        {
            var salt = steps.Transactions.MetadataOf(number).IsEmpty ? default : salts.Of(steps.Transactions, number).Salt;
            return TryExecuteWhole(steps[number], history, salt, out index, out other);
        }

        index = NextIndex;
        other = null;
        ref readonly var fetched = ref Fetch(steps.Transactions, number);
        var writer = new ByteWriter(stackalloc byte[EntryCodec.UsualSize]);
        var isDone = fetched.Transfers is [var transfer] && steps.Kind switch
        {
            StepKind.Prepare => TryPrepare(ref writer, steps, number, fetched.IdHash, transfer, history),
            StepKind.Decide => TryDecide(ref writer, steps, number, fetched.IdHash, transfer, history),
            _ => TryCommit(ref writer, steps, number, fetched.IdHash, transfer),
        };
        return isDone || TryExecuteWhole(steps[number], history, default, out index, out other);
    }

    private bool TryPrepare(ref ByteWriter writer, StepBatch steps, int number, int idHash, in FetchedTransfer fetched, History history)
    {
        var id = steps.Transactions.IdOf(number);
        var transfer = steps.Transactions.TransferOf(number);
        var (home, attempt, asset) = steps.TermsOf(number);
        EntryCodec.WritePrepared(ref writer, Timestamp, steps.Transactions.WithoutReference(number), home, attempt, asset);
        if (!HasRoomFor(BlockFrame.EntryOverhead + writer.Length)
            || Overlay.MayKnow(id, idHash, history)
            || Overlay.Elsewhere(transfer.Debit) != home
            || MustCatchUp(transfer.Credit)
            || !Overlay.Accounts.HasAsset(fetched.Credit, asset)
            || !Overlay.Accounts.MayCredit(fetched.Credit, fetched.Amount, Overlay.Holds, out _))
        {
            return false;
        }

        var hold = new Hold(id, NextIndex, home, attempt, IsPending: false, Timestamp, new TransferList(new[] { transfer }));
        Overlay.Holds.Make(PlacedHold.OfCredit(hold, fetched.Credit.Place), idHash);
        AddWithoutObject(Store(writer.Written), ArraySegment<AccountTotals>.Empty);
        return true;
    }

    private bool TryDecide(ref ByteWriter writer, StepBatch steps, int number, int idHash, in FetchedTransfer fetched, History history)
    {
        var id = steps.Transactions.IdOf(number);
        var date = steps.Transactions.DateOf(number);
        var (participant, attempt, asset) = steps.TermsOf(number);
        var vote = new LegVote(participant, steps.VoteOf(number));
        var (debit, credit, _) = steps.Transactions.TransferOf(number);
        EntryCodec.WriteDecided(ref writer, Timestamp, steps.Transactions.BytesOf(number), attempt, asset, vote, date);
        if (!HasRoomFor(BlockFrame.EntryOverhead + writer.Length)
            || Overlay.MayKnow(id, idHash, history)
            || Overlay.FindAbort(id, history)?.Attempt >= attempt
            || (date is { } given && Overlay.DateRules.RefusalOf(given) is not null)
            || Overlay.Elsewhere(credit) != participant
            || !Overlay.Chart.Allows(debit, credit)
            || !Overlay.Accounts.HasAsset(fetched.Debit, asset)
            || DebitsGrants(steps.Transactions, number)
            || !Overlay.Accounts.MayDebit(fetched.Debit, fetched.Amount, Overlay.Holds, out var after))
        {
            return false;
        }

        Commit(Store(writer.Written), Overlay.Accounts.Post(fetched.Debit, after), attachment: null);
        return true;
    }

    private bool TryCommit(ref ByteWriter writer, StepBatch steps, int number, int idHash, in FetchedTransfer fetched)
    {
        var position = steps.VoteOf(number).Position;
        var date = steps.EffectiveAt(number);
        EntryCodec.WriteCommitted(
            ref writer, Timestamp, steps.Transactions.WithoutReference(number), position, steps.DecisionOf(number).Entry, date);
        if (!HasRoomFor(BlockFrame.EntryOverhead + writer.Length)
            || date < Overlay.Closing.SettledBefore
            || !Overlay.Holds.TryGet(steps.Transactions.IdOf(number), idHash, out var placed)
            || placed.Hold.Position != position
            || !placed.IsCreditOf(fetched.Credit.Place)
            || placed.Hold.Transfers[0] != steps.Transactions.TransferOf(number)
            || !Overlay.Accounts.FitsCredit(fetched.Credit, fetched.Amount, out var after))
        {
            return false;
        }

        Overlay.Holds.End(placed, idHash);
        AddWithoutObject(Store(writer.Written), Overlay.Accounts.Post(fetched.Credit, after));
        return true;
    }
}
