using System.Buffers.Binary;
using Synod.Engine.Ports;
using Synod.Engine.Shards;
using Synod.Proofs;

namespace Synod.Engine.Consortium;

/// <summary>
/// Packs the commands of this member's clients into signed batches (<see cref="Order"/>s), and answers the clients once a block has
/// included their batch. Only one batch is in flight at a time.
/// </summary>
/// <param name="journal">The member's journal.</param>
/// <param name="mailbox">The waiting commands.</param>
/// <param name="newSalt">Draws a salt for metadata.</param>
/// <param name="answer">Answers the commands of a block that is applied.</param>
internal sealed class OwnBatches(
    IMemberJournal journal, MemberChain chain, Mailbox mailbox, Func<MetadataSalt> newSalt, Func<PendingBlock, ValueTask> answer)
{
    // The name of the journal file that saves the signed batch in flight, if that batch has metadata. The batch may still be decided after
    // this member crashes, and no other member has its metadata.
    private const string Document = "order";

    private Placed? _inFlight;

    /// <summary>True if this member has no signed batch in flight.</summary>
    public bool IsFree => _inFlight is null;

    /// <summary>Restores the signed batch that was in flight before a restart, if the journal has one.</summary>
    /// <param name="given">
    /// The member list that the operator has given this server. The saved batch was signed under that list, or under a list that the chain
    /// records.
    /// </param>
    public void Recover(MemberList given)
    {
        if (journal.Read(Document) is not { } bytes)
        {
            return;
        }

        Exception? fault = null;
        foreach (var list in chain.State.Signers.Select(signer => signer.Members!).Prepend(given))
        {
            try
            {
                var end = sizeof(int) + BinaryPrimitives.ReadInt32BigEndian(bytes);
                _inFlight = new(Order.Read(bytes.AsMemory(sizeof(int)..end), list), list, OrderMetadata.Decode(bytes.AsSpan(end)), []);
                _ = TakeIfVoid();
                return;
            }
            catch (Exception e) when (e is FormatException or ArgumentOutOfRangeException)
            {
                fault ??= e;
            }
        }

        throw new CorruptRecordException($"The file '{Document}' in the journal of {given.Origin} is damaged. {fault!.Message}", fault);
    }

    /// <summary>
    /// Builds and signs a batch from the waiting commands. If none are waiting, the batch is empty, and serves only to force a new block.
    /// </summary>
    /// <param name="context">This member's context for the current member list.</param>
    /// <param name="own">A command of the member itself, to put in the batch instead of the clients' commands; null for none.</param>
    /// <param name="cancellationToken">Stops the work.</param>
    public async ValueTask PlaceAsync(MemberContext context, Command? own, CancellationToken cancellationToken)
    {
        var waiting = own is null ? mailbox.Take(Order.MaxCommands) : [new WaitingCommands([own]).Take(1)];
        var self = context.List.Members[context.Self];
        var compared = waiting.FindAll(piece => !piece.Source.AreColumns
            && Enumerable.Range(piece.First, piece.Count).Any(i => piece.Source[i] is ChangeAccount or ChangeMetadata or CapturePending));
        var history = compared.Count == 0 ? History.Empty : await chain.HistoryAsync(compared, cancellationToken);
        var writer = new OrderWriter(context.Self, MemberBlocks.NextOrder(chain.State, self), newSalt);
        var taken = waiting.ConvertAll(piece => Add(writer, piece, self, history));
        var signature = await context.Key.SignAsync(OrderTaken.TextOf(context.List, Hash256.Of(writer.Written)), cancellationToken);
        var order = Order.Read((byte[])[.. writer.Written, .. Member.SignatureOf(signature)], context.List);
        if (!writer.Metadata.IsEmpty)
        {
            byte[] document = [0, 0, 0, 0, .. order.Bytes.Span, .. writer.Metadata.Encode()];
            BinaryPrimitives.WriteInt32BigEndian(document, order.Bytes.Length);
            journal.Write(Document, document);
        }

        _inFlight = new(order, context.List, writer.Metadata, taken);
    }

    /// <summary>Returns the signed batch in flight if it was signed under the given member list; otherwise null.</summary>
    public Order? Under(MemberList list) => _inFlight?.List.Hash == list.Hash ? _inFlight.Order : null;

    /// <summary>
    /// Returns true if a block includes this member's signed batch, the results of its commands are known, and all their callers are still
    /// waiting for them.
    /// </summary>
    public bool AnswersAll(Candidate block) =>
        _inFlight is { Taken: [_, ..] taken } && block.Outcomes is not null && block.Has(_inFlight.Order)
        && !taken.Any(piece => piece.Source.IsFinished);

    /// <summary>Attaches the metadata of this member's signed batch to a decided block. Call it before the block is stored.</summary>
    public void AttachTo(Candidate block) => _inFlight?.Metadata.AttachTo(block.Draft, _inFlight.Order);

    /// <summary>
    /// After a block is applied, answers the callers of the signed batch in flight if the block includes it. If the batch can no longer be
    /// included in any block, its commands are requeued.
    /// </summary>
    public async ValueTask SettleAsync(Candidate block)
    {
        if (TakeIfVoid() is not { Order: var order, Taken: var taken })
        {
            return;
        }

        var pending = new PendingBlock(block.Draft, taken);
        if (!block.Has(order))
        {
            // The batch can never be included, so requeue its commands. Either a batch from before a restart has used its sequence number,
            // or the member list has changed.
            pending.PutBack();
        }
        else if (block.Outcomes is { } outcomes)
        {
            pending.Adopt(outcomes[order.Hash]);
            await answer(pending);
        }
        else
        {
            // The results of the commands are unknown. This member fetched the finished block instead of executing the signed batches
            // itself, and a block does not record why a command produced no entry.
            var unknown = new CommandResult.Failed(new OutcomeUnknownException(
                "The command was decided while this member was behind the others: repeat it with the same id to learn the outcome."));
            foreach (var (source, first, count) in taken)
            {
                source.Answer(first, Enumerable.Repeat(new Answer(unknown), count).ToArray());
            }
        }

        mailbox.RemoveFinished();
    }

    private bool IsVoid(Order order, MemberList list) => order.Number < MemberBlocks.NextOrder(chain.State, list.Members[order.Member])
        || (chain.State.Signers.Members!.Hash != list.Hash && chain.State.Signers.HasNamed(list.Key));

    private Placed? TakeIfVoid()
    {
        if (_inFlight is not { } placed || !IsVoid(placed.Order, placed.List))
        {
            return null;
        }

        if (!placed.Metadata.IsEmpty)
        {
            journal.Write(Document, null);
        }

        _inFlight = null;
        return placed;
    }

    /// <summary>
    /// Adds as many of one caller's commands to the signed batch as possible, in order, and requeues the rest for the next batch.
    /// </summary>
    /// <remarks>
    /// The commands of one caller in a batch must be consecutive. So a command is refused here only if no earlier command of that caller is
    /// in this batch. Otherwise the command is requeued, with all that follow it.
    /// </remarks>
    private TakenCommands Add(OrderWriter writer, TakenCommands piece, Member self, History history)
    {
        var source = piece.Source;
        var first = piece.First;
        var end = piece.First + piece.Count;
        for (var i = first; i < end; i++)
        {
            var refusal = source.AreColumns ? null : RefusalOf(source[i], self, history);
            if (refusal is not null && i == first)
            {
                source.Answer(first, [new Answer(new CommandResult.Refused(refusal))]);
                first++;
            }
            else if (refusal is not null || !TryAdd(writer, source, i, history))
            {
                source.PutBack(i);
                return new(source, first, i - first);
            }
        }

        return new(source, first, end - first);
    }

    private Refusal? RefusalOf(Command command, Member self, History history) =>
        FormerIssuers.RefusalOf(chain.State, self.Name, command, history)
        ?? ErasedMetadata.RefusalOf(chain.State, self.Name, command, history);

    private bool TryAdd(OrderWriter writer, WaitingCommands source, int index, History history) => source.Transactions is { } batch
        ? writer.TryAdd(batch, index, source.Author)
        : writer.TryAdd(source[index], source.Author, chain.State, history);

    private sealed record Placed(Order Order, MemberList List, OrderMetadata Metadata, IReadOnlyList<TakenCommands> Taken);
}
