using System.Buffers.Binary;

namespace Synod.Runtime;

/// <content>The shard of a consortium ledger: its members decide the blocks, and this store's acceptors only keep them.</content>
public sealed partial class Shard
{
    // Null in a ledger of one organisation, and in a process that only reads the ledger.
    private readonly MemberContext? _context;

    /// <summary>The members as this process sees them; null for a ledger of one organisation, and before block 1 is read.</summary>
    public ConsortiumView? Consortium => _context?.View
        ?? (Read(state => state.Signers.Members) is { } list
            ? new(list, null, [.. list.Members.Select(one => new MemberView(one))]) : null);

    private bool IsOfConsortium => _identity.Members is not null;

    private string Deciders => IsOfConsortium ? "members" : "acceptors";

    /// <summary>The setting that records this store's erasures.</summary>
    private string ErasureSetting => MetadataErased.SettingOf(_context?.List.Members[_context.Self].Name);

    private UnavailableException OnlyReads => new(
        UnavailableReason.Stopped,
        $"This process only reads the consortium ledger '{Key.Ledger}'. A member is a server with --member-port that has joined it.");

    private async ValueTask TakePartAsync(Action announce, CancellationToken cancellationToken)
    {
        // First, since it locks the journal: two processes with one key would act as a faulty member.
        var records = _context?.Journal.Recover();
        var chain = new MemberChain(_chain, _acceptors, _blocks, _earlier, DrawProposerId(_ports.Entropy), _storing);
        await LoadConsortiumAsync(chain, cancellationToken);
        if (_context is null)
        {
            announce();
            await OnlyReadAsync(cancellationToken);
            return;
        }

        var pool = new OrderPool(_context.List, chain);
        var orders = new OwnOrders(_context, chain, pool, _mailbox, () => PendingBlock.NewSalt(_ports.Entropy), pending =>
        {
            _inDoubt = pending;
            return AnswerInDoubtAsync(cancellationToken);
        });
        var random = new byte[sizeof(ulong)];
        _ports.Entropy.Fill(random);
        var probes = new MemberProbes(_context, BinaryPrimitives.ReadUInt64BigEndian(random) >> 1, _options.SubmitTimeout);
        var loop = new MemberLoop(_context, chain, _mailbox, pool, orders, probes);
        loop.Recover(records!, await _chain.Index.BlockAsync(Key, _chain.State.Height, cancellationToken) is { Checkpoint: "" });
        announce();
        await loop.RunAsync(() => _draining, cancellationToken);
        await _chain.SnapshotAsync(cancellationToken);
    }

    private async ValueTask LoadConsortiumAsync(MemberChain chain, CancellationToken cancellationToken)
    {
        await _chain.Index.DrainAsync();

        // Completes a block that only some acceptors have. A member stores only decided blocks, so that is safe.
        await _proposer.RecoverAsync(yields: false, cancellationToken);
        _chain.CheckIndexIsNotAhead();
        if (_chain.State.Height == 0 && _context is not null)
        {
            var first = MemberBlocks.First(_chain.State, _context.List);
            await (_ports.Format?.RaiseAsync(first.StoreFormat, cancellationToken) ?? default);
            await chain.CommitAsync(new Candidate(first, BlockCodec.Encode(first.Block)), cancellationToken);
        }

        if (_chain.State.Height > 0 && _chain.State.Signers.Members?.Hash != _identity.Members)
        {
            throw new CorruptRecordException($"Block 1 of {Key} does not have the member list that the ledger was created with.");
        }
    }

    // There are no members to ask, so reads are of this copy, however old it is.
    private async ValueTask OnlyReadAsync(CancellationToken cancellationToken)
    {
        while (!_draining)
        {
            await _mailbox.WaitAsync(LongestWait, _ports.Time, cancellationToken);
            foreach (var (done, time) in _mailbox.TakeConfirmations())
            {
                _ = time > _chain.State.HeadTimestamp ? done.TrySetException(OnlyReads) : done.TrySetResult();
            }

            _mailbox.RemoveFinished();
        }
    }

    /// <summary>The result of commands that are not ordered at all; null if they are.</summary>
    private CommandResult? RefusalOfConsortium(IReadOnlyList<Command> commands, Validity validity) =>
        _context is null ? new CommandResult.Failed(OnlyReads)
        : validity.IsIndivisible ? new CommandResult.Refused(NotInConsortium("atomic batches or previews") with { Item = 0 })
        : ExtendedOptions.AreIn(commands) ? new CommandResult.Refused(NotInConsortium("totals, bounds or dates to post at"))
        : commands is not TransactionBatch and [SetChart] ? new CommandResult.Refused(NotInConsortium("chart of accounts"))
        : commands is not TransactionBatch && commands.Any(command => command is CrossShardCommand)
            ? new CommandResult.Refused(new Refusal(RefusalCode.LedgerConflict, "The books of a consortium ledger cannot be closed."))
            : null;

    // Members of an older version could not read such orders.
    private static Refusal NotInConsortium(string features) => new(RefusalCode.LedgerConflict, $"A consortium ledger has no {features}.");

    private static bool MayDateRefund(Command command) =>
        command is ReverseTransaction { EffectiveAt: not null } or PostPending { EffectiveAt: not null };

    /// <summary>Checks <see cref="RefundDates"/> before ordering: members of all versions must execute an order alike.</summary>
    private async ValueTask<IReadOnlyList<CommandResult>> CheckAndEnqueueAsync(
        IReadOnlyList<Command> commands, Validity validity, CancellationToken cancellationToken)
    {
        var refusals = new Refusal?[commands.Count];
        try
        {
            // The original may have been answered by another member a moment ago.
            await ConfirmAsync(cancellationToken);
            for (var i = 0; i < commands.Count; i++)
            {
                refusals[i] = MayDateRefund(commands[i]) ? await RefusalOfRefundDateAsync(commands[i], cancellationToken) : null;
            }
        }
        catch (Exception e) when (e is UnavailableException or StoreException or NoQuorumException)
        {
            return [.. commands.Select(_ => ServiceAnswer.NotExecuted(e))];
        }

        Command[] allowed = [.. commands.Where((_, i) => refusals[i] is null)];
        var results = new Queue<CommandResult>(allowed.Length == 0 ? [] : await EnqueueAsync(allowed, validity, cancellationToken));
        return [.. refusals.Select(why => why is null ? results.Dequeue() : new CommandResult.Refused(why))];
    }

    // Checks only new postings. A repeat gets its answer when the order is executed.
    private async ValueTask<Refusal?> RefusalOfRefundDateAsync(Command command, CancellationToken cancellationToken)
    {
        (Timestamp? Date, TransactionId? Original) refund = command switch
        {
            ReverseTransaction reverse when await FindAsync(reverse.Id) is null => (reverse.EffectiveAt, reverse.Reverses),
            PostPending post when await FindAsync(post.Id) is { Creation: TransactionReserved reserved, Resolution: null } =>
                (post.EffectiveAt, reserved.Original),
            _ => default,
        };
        return refund is ({ } date, { } id) && await FindAsync(id) is { } original
            ? RefundDates.RefusalOf(date, original.Creation, original.Resolution, LedgerCalendar.OfUtc)
            : null;

        ValueTask<TransactionView?> FindAsync(TransactionId wanted) =>
            FindTransactionAsync(wanted, ReadConsistency.Local, cancellationToken);
    }

    private void RequireOwn(MetadataOwner owner)
    {
        if (_context?.List.Members[_context.Self].Name is { } name && MetadataErased.MemberOf(owner) != name)
        {
            throw new RefusedException(
                new Refusal(RefusalCode.NotYours, $"The {owner} is not {name}'s: only its member has its metadata."));
        }
    }

    // The other members refuse a wrong time, and a follower makes no blocks. So this clock needs no guard of its own.
    private ClockReading ReadMemberClock()
    {
        var (wall, newest) = (Timestamp.From(_ports.Time.GetUtcNow()), Read(state => state.HeadTimestamp));
        var time = wall > newest ? wall : newest;
        return new ClockReading(time, time.ToDateTimeOffset() - wall.ToDateTimeOffset(), ClockState.Together, RefusesWrites: false);
    }
}
