using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <content>One iteration of the leader's loop, and the speculative execution of the next block while the acceptors vote.</content>
internal sealed partial class PaxosRole
{
    /// <summary>
    /// Runs one iteration of the loop: executes the waiting commands as one block, and answers them once the block is chosen.
    /// </summary>
    /// <returns>False if there was nothing to do.</returns>
    private async ValueTask<bool> LeadOnceAsync(CancellationToken cancellationToken)
    {
        var confirmations = _mailbox.TakeConfirmations();
        try
        {
            var pending = TakeSpeculated() ?? await ExecuteAsync(limit: null, cancellationToken);
            if (pending.UsesFeatures)
            {
                pending = await PassFormatGateAsync(pending, cancellationToken);
            }

            if (pending.Draft.IsEmpty && NeedsBlock(pending, confirmations))
            {
                pending.Draft.PassTime();
            }

            var hasWork = pending.Count + confirmations.Count > 0 || !pending.Draft.IsEmpty;
            if (!pending.Draft.IsEmpty)
            {
                await ProposeAndAnswerAsync(pending, cancellationToken);
            }
            else if (hasWork)
            {
                // There is no block to write. But refusals and idempotent retries depend on the state, so like reads they need a
                // confirmation of leadership.
                await _proposer.ConfirmAsync(cancellationToken);
                await RespondAsync(cancellationToken);
            }

            _unanswered = null;
            confirmations.ForEach(c => c.Done.TrySetResult());
            _mailbox.RemoveFinished();
            return hasWork;
        }
        catch
        {
            // Queue the reads again. The next iteration confirms them, or they fail when the shard is suspended.
            _mailbox.PutBack(confirmations);
            throw;
        }
    }

    /// <summary>
    /// True if a block must be written although the commands produced no entries: a read needs a block with a later timestamp, or a refusal
    /// is not final until a block is chosen.
    /// </summary>
    private bool NeedsBlock(PendingBlock pending, List<Confirmation> confirmations) =>
        !pending.Draft.Stage.HasEnded && (confirmations.Exists(c => c.Time > _chain.State.HeadTimestamp) || MayBeContradicted(pending));

    // True if the block refuses a command, and the refusal could still turn out wrong. An acceptor that recovery did not reach may have a
    // block with an earlier submission of that command (see MayHideBlock). This does not apply to the ledger list, whose refusals are final
    // in any case.
    private bool MayBeContradicted(PendingBlock pending) => _proposer.MayHideBlock && pending.HasRefusal && Key != ShardKey.Directory;

    // Executes the waiting commands. If the stored transactions that they refer to do not fit into memory, retries with fewer commands.
    private async ValueTask<PendingBlock> ExecuteAsync(FormatLimit? limit, CancellationToken cancellationToken)
    {
        var count = _options.CommandsPerBlock;
        while (true)
        {
            try
            {
                return await ExecuteAsync(count, limit, cancellationToken);
            }
            catch (HistoryTooLargeException e)
            {
                count = Math.Max(1, Math.Min(e.Fitting, _unanswered!.Count / 2));
                _unanswered.PutBack();
            }
        }
    }

    private async ValueTask<PendingBlock> ExecuteAsync(int count, FormatLimit? limit, CancellationToken cancellationToken)
    {
        var taken = Take(count);
        var pending = new PendingBlock(_chain.State.Draft(TimeFor(taken), _proposer.Self.Value), taken);
        pending.Draft.Calendar = _reads.Calendar;
        pending.Draft.Entropy = _ports.Entropy.Fill;
        pending.Draft.StateLimit = _chain.Counted;
        pending.Limit = limit;
        pending.MaxBytesTogether = _options.MaxBytesTogether;
        _unanswered = pending;
        var ahead = _lookAhead?.Begins(taken) == true ? _lookAhead : null;
        _lookAhead = null;
        if (_expectsNew && AreManyTransactions(taken))
        {
            ExpireDue(pending);
            if (await ExecuteAsNewAsync(pending, cancellationToken))
            {
                return pending;
            }

            pending.PutBack();
            return await ExecuteAsync(count, limit, cancellationToken);
        }

        if (_blocks.LacksNotes)
        {
            await HideBeforeMetadataUpdatesAsync(pending, cancellationToken);
        }

        var history = await ReadHistoryAsync(pending, ahead, cancellationToken);
        _expectsNew = history.IsEmpty;
        ExpireDue(pending);
        pending.Execute(history, _ports.Entropy);
        return pending;
    }

    // If the notes of missed erasures still cannot be read, only the metadata updates fail, with the atomic batches that contain one.
    private async ValueTask HideBeforeMetadataUpdatesAsync(PendingBlock pending, CancellationToken cancellationToken)
    {
        TakenCommands[] updates = [.. pending.Taken.SelectMany(EarlierTransactions.MetadataUpdatesIn)];
        if (updates.Length == 0)
        {
            return;
        }

        try
        {
            await _blocks.HideNotedAsync(cancellationToken);
        }
        catch (NoQuorumException e)
        {
            var why = new StoreException($"A metadata update needs the notes of missed erasures. {e.Message}", e);
            Array.ForEach(updates, update => pending.LeaveOut(update, why));
        }
    }

    // Reads the stored transactions that the commands refer to. If the index's blob storage fails, only the commands that need it are
    // refused. If the whole loop failed instead, the cluster would take all shards away from this silo, and then from each silo that takes
    // over this shard.
    private async ValueTask<History> ReadHistoryAsync(PendingBlock pending, LookAhead? ahead, CancellationToken cancellationToken)
    {
        var isIndivisible = pending.Taken is [{ Source.SubmitOptions.IsIndivisible: true }];
        try
        {
            var maxBytes = isIndivisible ? pending.MaxBytesTogether : EarlierTransactions.MaxBytes;
            var (history, lookup) = await _earlier.ForAsync(pending.Taken, _chain.State, ahead, cancellationToken, maxBytes);
            pending.LookUp = lookup;
            return history;
        }
        catch (HistoryTooLargeException) when (isIndivisible)
        {
            pending.IsBeyondMemory = true;
            return History.Empty;
        }
        catch (StoreException e) when (e.IsOfBlobs)
        {
            var readable = new ReadableCommands(
                async some => (await _earlier.ForAsync(some, _chain.State, ahead: null, cancellationToken)).History);
            var history = await readable.ReadAsync(pending.Taken);
            readable.LeftOut.ForEach(left => pending.LeaveOut(left.Commands, left.Why));
            return history;
        }
    }

    /// <summary>
    /// Executes transactions on the assumption that all are new, while the index checks that assumption. It nearly always holds.
    /// </summary>
    /// <returns>True if all were new. Otherwise the execution must be discarded.</returns>
    private async ValueTask<bool> ExecuteAsNewAsync(
        PendingBlock pending, CancellationToken cancellationToken, Action? executed = null)
    {
        var asking = _earlier.FindNoneAsync(pending.Taken, cancellationToken);
        pending.Execute(History.Empty, _ports.Entropy);
        executed?.Invoke();
        pending.LookUp = await asking;
        _expectsNew = pending.LookUp is not null;
        return _expectsNew;
    }

    // Takes the commands for the next block. A batch that needs several blocks is split into equal parts, so that each part can be executed
    // while the acceptors vote on the previous one.
    private List<TakenCommands> Take(int limit)
    {
        var taken = _mailbox.Take(limit);
        if (taken is not [var (source, first, count)] || source.SubmitOptions.IsIndivisible || !_expectsNew || !AreManyTransactions(taken))
        {
            return taken;
        }

        var share = BlockDraft.FirstShareOf(source.Transactions!, first, count);
        source.PutBack(first + share);
        return [new(source, first, share)];
    }

    // True if the commands are numerous enough for speculative execution. A part of a batch counts with the size of the whole batch.
    private bool AreMany(IReadOnlyList<TakenCommands> commands) => commands.Sum(c => c.Source.Count) >= _options.ManyCommands;

    // True if the commands are worth executing speculatively: they are many, and all are plain postings. Pending transactions and formulas
    // must wait until the previous block is decided.
    private bool AreManyTransactions(List<TakenCommands> commands) =>
        AreMany(commands) && commands.TrueForAll(c => c.Source.Transactions is { ArePostings: true });

    private Timestamp TimeFor(List<TakenCommands> commands)
    {
        var time = Now();
        foreach (var (source, first, count) in commands)
        {
            if (source.AreColumns)
            {
                continue;
            }

            for (var i = first; i < first + count; i++)
            {
                if (source[i] is CrossShardCommand command && command.NotBefore > time)
                {
                    time = command.NotBefore;
                }
            }
        }

        return time;
    }

    private void ExpireDue(PendingBlock pending) =>
        pending.Draft.ExpireDue(Math.Max(_options.ExpiriesPerBlock, Math.Min(pending.Count, Block.MaxEntries / 2)));

    /// <summary>Commits a block that has only the leader's own entries, and no caller's command.</summary>
    private ValueTask CommitOwnAsync(BlockDraft draft, CancellationToken cancellationToken)
    {
        _unanswered = new PendingBlock(draft, []);
        return ProposeAndAnswerAsync(_unanswered, cancellationToken);
    }

    /// <summary>Gets the block chosen, applies it, and answers its callers. Under load it prepares the next block meanwhile.</summary>
    private async ValueTask ProposeAndAnswerAsync(PendingBlock pending, CancellationToken cancellationToken)
    {
        if (!AreMany(pending.Taken) && !_mailbox.HasMore)
        {
            await ProposeAsync(pending, cancellationToken);
            await _chain.CommitAsync(pending.Draft, pending.LookUp, cancellationToken);
            await RespondAsync(cancellationToken);
            return;
        }

        var speculation = new Speculation();
        var proposing = ProposeInBackgroundAsync(pending, cancellationToken);
        var speculating = SpeculateAsync(pending, speculation, cancellationToken);
        try
        {
            await proposing;
            if (!speculation.TryEnd())
            {
                // The speculative execution has begun and reads the state. Wait for it before the commit changes the state.
                await speculation.Executed;
            }

            await _chain.CommitAsync(pending.Draft, pending.LookUp, cancellationToken);
            await RespondAsync(cancellationToken);
        }
        catch
        {
            // The block failed, so discard the speculative block that builds on it. First wait for the speculation, which still reads the
            // failed block.
            speculation.TryEnd();
            await speculating;
            speculation.Prepared?.PutBack();
            throw;
        }

        // The block's callers are answered already, so waiting for the next block's index lookup delays only the loop.
        await speculating;
        _speculated = speculation.Prepared;
        _lookAhead = _speculated is null ? speculation.Found : null;
    }

    // Seals and proposes the block in the background. Meanwhile the loop only reads the block and the state.
    private async Task ProposeInBackgroundAsync(PendingBlock pending, CancellationToken cancellationToken)
    {
        await Task.Yield();
        await ProposeAsync(pending, cancellationToken);
    }

    private async ValueTask ProposeAsync(PendingBlock pending, CancellationToken cancellationToken)
    {
        using var activity = ShardTracing.StartBlock(Key, pending.TracedCallers, pending.Count);
        var start = _ports.Time.GetTimestamp();
        await _chain.Index.Appends.ReserveRoomAsync();

        // Raise the store format before any acceptor has the block. Otherwise an older version could open the store and find entries that
        // it cannot read.
        if (pending.Draft.Feature is { } feature && _ports.Format is { } gate)
        {
            await gate.RaiseAsync(feature.In(Key), cancellationToken);
        }

        await _proposer.ProposeAsync(await pending.SealAsync(), cancellationToken);
        pending.RememberTraces();
        ShardMetrics.CountBlock(pending.Count, _ports.Time.GetElapsedTime(start));
    }

    private async ValueTask RespondAsync(CancellationToken cancellationToken)
    {
        await _unanswered!.AnswerAsync(shard.Key.Number, _chain, _blocks, cancellationToken);
        _unanswered = null;
    }

    /// <summary>
    /// Works ahead while the acceptors vote on the current block: looks up the waiting commands' transactions in the index. If the commands
    /// are many plain postings, it also executes them speculatively on top of the current block.
    /// </summary>
    private async Task SpeculateAsync(PendingBlock pending, Speculation speculation, CancellationToken cancellationToken)
    {
        if (AreMany(pending.Taken))
        {
            // Wait for more commands, at most until the current block is decided. Callers that send large batches often have the next batch
            // ready.
            await Task.WhenAny(_mailbox.MoreAsync(), speculation.Ended);
        }

        var waiting = _mailbox.Peek(_options.CommandsPerBlock);
        if (!_expectsNew || !AreManyTransactions(waiting))
        {
            if (waiting.Count > 0)
            {
                speculation.Found = await _earlier.AheadAsync(waiting, pending.Draft, cancellationToken);
            }

            return;
        }

        // Yield once, so that on a single thread the current block is sent to the acceptors first.
        await Task.Yield();
        if (!IsSignerDue && !IsMoveDue(_chain.State) && !_pauses.IsPaused && speculation.TryBegin())
        {
            try
            {
                await SpeculateNewAsync(pending, speculation, cancellationToken);
            }
            finally
            {
                speculation.EndExecution();
            }
        }
    }

    private async ValueTask SpeculateNewAsync(PendingBlock pending, Speculation speculation, CancellationToken cancellationToken)
    {
        if (_chain.State.DraftAfter(pending.Draft, Now(), _proposer.Self.Value) is not { } draft)
        {
            return;
        }

        // Check the commands again after taking them: since the peek, new ones may have arrived and others may have been cancelled.
        var taken = Take(_options.CommandsPerBlock);
        var prepared = new PendingBlock(draft, taken);
        if (AreManyTransactions(taken) && await ExecuteAsNewAsync(prepared, cancellationToken, speculation.EndExecution))
        {
            speculation.Prepared = prepared;
        }
        else
        {
            prepared.PutBack();
        }
    }

    /// <summary>
    /// Takes the block that was executed speculatively during the vote on the previous block. Returns null if there is none.
    /// </summary>
    private PendingBlock? TakeSpeculated()
    {
        if (_speculated is not { } pending)
        {
            return null;
        }

        _unanswered = pending;
        _speculated = null;
        pending.Draft.Settle();
        return pending;
    }
}
