namespace Synod.Runtime;

/// <content>One turn of the loop, and the preparation of the next block while this one is decided.</content>
internal sealed partial class PaxosRole
{
    /// <summary>One turn of the loop: all waiting commands become one block, and are answered when it is chosen.</summary>
    /// <returns>False if there was nothing to do.</returns>
    private async ValueTask<bool> LeadOnceAsync(CancellationToken cancellationToken)
    {
        var confirmations = _mailbox.TakeConfirmations();
        try
        {
            var pending = TakePrepared() ?? await ExecuteAsync(limit: null, cancellationToken);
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
                // Refusals and repeats are reads, so they too need a confirmation of leadership.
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
            // The reads wait for the next turn, or get the failure that prevents it.
            _mailbox.PutBack(confirmations);
            throw;
        }
    }

    /// <summary>True if a turn without entries must make a block, since a confirmation of leadership is not enough.</summary>
    private bool NeedsBlock(PendingBlock pending, List<Confirmation> confirmations) =>
        !pending.Draft.Stage.HasEnded && (confirmations.Exists(c => c.Time > _chain.State.HeadTimestamp) || MayBeContradicted(pending));

    // A hidden block (see MayHideBlock) may have an earlier copy of a refused command. The directory's refusals are final anyway.
    private bool MayBeContradicted(PendingBlock pending) => _proposer.MayHideBlock && pending.HasRefusal && Key != ShardKey.Directory;

    // Takes fewer commands until the earlier transactions that they name fit into memory.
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
        var ahead = _ahead?.Begins(taken) == true ? _ahead : null;
        _ahead = null;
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

        var history = await ReadHistoryAsync(pending, ahead, cancellationToken);
        _expectsNew = history.IsEmpty;
        ExpireDue(pending);
        pending.Execute(history, _ports.Entropy);
        return pending;
    }

    // While the index's blobs fail, only the commands that need them are refused. A failure of the loop would demote each silo in turn.
    private async ValueTask<History> ReadHistoryAsync(PendingBlock pending, LookAhead? ahead, CancellationToken cancellationToken)
    {
        var isIndivisible = pending.Taken is [{ Source.Validity.IsIndivisible: true }];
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

    // A batch that needs several blocks is divided evenly, so that each share is executed while the one before it is decided.
    private List<TakenCommands> Take(int limit)
    {
        var taken = _mailbox.Take(limit);
        if (taken is not [var (source, first, count)] || source.Validity.IsIndivisible || !_expectsNew || !AreManyTransactions(taken))
        {
            return taken;
        }

        var share = BlockDraft.FirstShareOf(source.Transactions!, first, count);
        source.PutBack(first + share);
        return [new(source, first, share)];
    }

    // A part of a large batch counts as the whole batch.
    private bool AreMany(IReadOnlyList<TakenCommands> commands) => commands.Sum(c => c.Source.Count) >= _options.ManyCommands;

    // Reservations and formulas must wait until the previous block is decided.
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

        var preparation = new Speculation();
        var proposing = ProposeBehindAsync(pending, cancellationToken);
        var preparing = SpeculateAsync(pending, preparation, cancellationToken);
        try
        {
            await proposing;
            if (!preparation.TryEnd())
            {
                // The preparation reads the state, which is about to change.
                await preparation.Executed;
            }

            await _chain.CommitAsync(pending.Draft, pending.LookUp, cancellationToken);
            await RespondAsync(cancellationToken);
        }
        catch
        {
            // The block failed: drop the draft on top of it. The preparation reads the block, so wait for it to end.
            preparation.TryEnd();
            await preparing;
            preparation.Prepared?.PutBack();
            throw;
        }

        // The block's callers are answered already. Only the loop waits for the lookup.
        await preparing;
        _speculated = preparation.Prepared;
        _ahead = _speculated is null ? preparation.Found : null;
    }

    // Seals and proposes the block in the background. Meanwhile the loop only reads the block and the state.
    private async Task ProposeBehindAsync(PendingBlock pending, CancellationToken cancellationToken)
    {
        await Task.Yield();
        await ProposeAsync(pending, cancellationToken);
    }

    private async ValueTask ProposeAsync(PendingBlock pending, CancellationToken cancellationToken)
    {
        using var activity = ShardTracing.StartBlock(Key, pending);
        var start = _ports.Time.GetTimestamp();

        // Raised before any acceptor has the block. Otherwise an older program could open the store and find entries that it cannot read.
        if (pending.Draft.StoreFormat > _storeFormat && _ports.Format is { } format)
        {
            await format.RaiseAsync(new StoreFeature(pending.Draft.StoreFormat, pending.Draft.DescribeFormat()), cancellationToken);
            _storeFormat = pending.Draft.StoreFormat;
        }

        await _proposer.ProposeAsync(await pending.SealAsync(), cancellationToken);
        ShardMetrics.CountBlock(pending.Count, _ports.Time.GetElapsedTime(start));
    }

    private async ValueTask RespondAsync(CancellationToken cancellationToken)
    {
        await _reads.AnswerAsync(_unanswered!, cancellationToken);
        _unanswered = null;
    }

    /// <summary>
    /// Looks up the commands for the next block while this one is decided. If they are many postings, executes them on top of this
    /// block.
    /// </summary>
    private async Task SpeculateAsync(PendingBlock pending, Speculation preparation, CancellationToken cancellationToken)
    {
        if (AreMany(pending.Taken))
        {
            // Callers of large batches often have the next one ready, which is worth waiting for until the block is decided.
            await Task.WhenAny(_mailbox.MoreAsync(), preparation.Ended);
        }

        var waiting = _mailbox.Peek(_options.CommandsPerBlock);
        if (!_expectsNew || !AreManyTransactions(waiting))
        {
            if (waiting.Count > 0)
            {
                preparation.Found = await _earlier.AheadAsync(waiting, pending.Draft, cancellationToken);
            }

            return;
        }

        // Yield once, so that on a single thread the current block is sent to the acceptors first.
        await Task.Yield();
        if (!IsSignerDue && !IsMoveDue(_chain.State) && !_pauses.IsPaused && preparation.TryBegin())
        {
            try
            {
                await PrepareNewAsync(pending, preparation, cancellationToken);
            }
            finally
            {
                preparation.EndExecution();
            }
        }
    }

    private async ValueTask PrepareNewAsync(PendingBlock pending, Speculation preparation, CancellationToken cancellationToken)
    {
        if (_chain.State.DraftAfter(pending.Draft, Now(), _proposer.Self.Value) is not { } draft)
        {
            return;
        }

        // Commands may have arrived or been given up since the peek.
        var taken = Take(_options.CommandsPerBlock);
        var prepared = new PendingBlock(draft, taken);
        if (AreManyTransactions(taken) && await ExecuteAsNewAsync(prepared, cancellationToken, preparation.EndExecution))
        {
            preparation.Prepared = prepared;
        }
        else
        {
            prepared.PutBack();
        }
    }

    /// <summary>The block that was executed while the one before it was decided; null if there is none.</summary>
    private PendingBlock? TakePrepared()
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
