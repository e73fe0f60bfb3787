using System.Buffers.Binary;
using Microsoft.Extensions.Logging;

namespace Synod.Runtime;

/// <content>The shard of a consortium ledger: its members decide the blocks, and this store's acceptors only keep them.</content>
public sealed partial class Shard
{
    // Held by the loop for each turn, and by each request of the member's operator.
    private readonly SemaphoreSlim _turn = new(1);

    // Null in a ledger of one organisation, and in a process that has not joined the ledger.
    private volatile ListChange? _member;

    /// <summary>The members as this process sees them; null for a ledger of one organisation, and before block 1 is read.</summary>
    public ConsortiumView? Consortium => (IsMember ? _member!.View : null)
        ?? (Read(state => state.Signers.Members) is { } list
            ? new(list, null, [.. list.Members.Select(one => new MemberView(one))]) : null);

    private bool IsOfConsortium => _identity.Members is not null;

    private bool IsMember => _member is { HasLeft: false };

    private string Deciders => IsOfConsortium ? "members" : "acceptors";

    /// <summary>The setting that records this store's erasures.</summary>
    private string ErasureSetting => MetadataErased.SettingOf(_member?.Given.Name);

    private UnavailableException OnlyReads => new(
        UnavailableReason.Stopped,
        $"This process only reads the consortium ledger '{Key.Ledger}'. A member is a server with --member-port that has joined it, "
        + "and is in its present list.");

    private async ValueTask TakePartAsync(Action announce, CancellationToken cancellationToken)
    {
        var chain = new MemberChain(_chain, _acceptors, _blocks, _earlier, DrawProposerId(_ports.Entropy), _storing, _ports.Format);
        if (_member is null)
        {
            await LoadConsortiumAsync(chain, cancellationToken);
            announce();
            while (!_draining && _member is null)
            {
                await _mailbox.WaitAsync(LongestWait, _ports.Time, cancellationToken);
                ConfirmOwnCopy();
            }
        }

        if (_member is { } member)
        {
            await RunMemberAsync(member, chain, announce, cancellationToken);
            await _chain.SnapshotAsync(cancellationToken);
        }
    }

    /// <summary>Runs until the shard drains and all commands are answered.</summary>
    private async ValueTask RunMemberAsync(ListChange member, MemberChain chain, Action announce, CancellationToken cancellationToken)
    {
        // First, since it locks the journal: two processes with one key would act as a faulty member.
        var records = member.Given.Journal.Recover();
        await LoadConsortiumAsync(chain, cancellationToken);
        var orders = new OwnOrders(member.Given.Journal, chain, _mailbox, () => PendingBlock.NewSalt(_ports.Entropy), pending =>
        {
            _inDoubt = pending;
            return AnswerInDoubtAsync(cancellationToken);
        });
        var loop = new MemberLoop(member, chain, _mailbox, orders, NewProbes, RepeatOwnAsync, _log);
        using var stop = cancellationToken.UnsafeRegister(_ => member.Given.Signal.Wake(), null);
        await _turn.WaitAsync(CancellationToken.None);
        try
        {
            loop.Recover(records, await _chain.Index.BlockAsync(Key, _chain.State.Height, cancellationToken) is { Checkpoint: "" });
            announce();
            while (!_draining || _mailbox.Waiting > 0)
            {
                cancellationToken.ThrowIfCancellationRequested();
                var wait = await loop.TurnAsync(cancellationToken);
                ConfirmOwnCopy();
                _turn.Release();
                await member.Given.Signal.WaitAsync(wait, _ports.Time);
                await _turn.WaitAsync(CancellationToken.None);
            }
        }
        finally
        {
            loop.End();
            _turn.Release();
        }
    }

    private MemberProbes NewProbes(MemberContext context)
    {
        var random = new byte[sizeof(ulong)];
        _ports.Entropy.Fill(random);
        return new MemberProbes(context, BinaryPrimitives.ReadUInt64BigEndian(random) >> 1, _options.SubmitTimeout);
    }

    // One absent acceptor of several must not keep the member from its blocks.
    private async ValueTask RepeatOwnAsync(MetadataErased erased)
    {
        if (!await TryRepeatAsync(erased))
        {
            _log.LogWarning("An acceptor may still have the metadata of the {Owner} in {Shard}. Erase it again.", erased.Owner, Key);
        }
    }

    private async ValueTask LoadConsortiumAsync(MemberChain chain, CancellationToken cancellationToken)
    {
        await _chain.Index.DrainAsync();

        // Completes a block that only some acceptors have. A member stores only decided blocks, so that is safe.
        await _proposer.RecoverAsync(yields: false, cancellationToken);
        _chain.CheckIndexIsNotAhead();
        if (_chain.State.Height == 0 && _member is not null)
        {
            var first = MemberBlocks.First(_chain.State, _member.Given.Membership.ReadHistory()[0].Members!);
            await chain.CommitAsync(new Candidate(first, BlockCodec.Encode(first.Block)), cancellationToken);
        }

        if (_chain.State.Height > 0 && _chain.State.Signers[0].Members?.Hash != _identity.Members)
        {
            throw new CorruptRecordException($"Block 1 of {Key} does not have the member list that the ledger was created with.");
        }
    }

    // A process that is no member has no members to ask, so its reads are of this copy, however old it is.
    private void ConfirmOwnCopy()
    {
        if (IsMember)
        {
            return;
        }

        foreach (var (done, time) in _mailbox.TakeConfirmations())
        {
            _ = time > _chain.State.HeadTimestamp ? done.TrySetException(OnlyReads) : done.TrySetResult();
        }

        _mailbox.RemoveFinished();
    }

    /// <summary>The result of commands that are not ordered at all; null if they are.</summary>
    private CommandResult? RefusalOfConsortium(IReadOnlyList<Command> commands, Validity validity) =>
        !IsMember ? new CommandResult.Failed(OnlyReads)
        : validity.IsIndivisible ? new CommandResult.Refused(NotInConsortium("atomic batches or previews") with { Item = 0 })
        : commands is not TransactionBatch and [SetChart] ? new CommandResult.Refused(NotInConsortium("chart of accounts"))
        : commands is not TransactionBatch && commands.Any(command => command is CrossShardCommand)
            ? new CommandResult.Refused(new Refusal(RefusalCode.LedgerConflict, "The books of a consortium ledger cannot be closed."))
            : null;

    // Members of an older version could not read such orders.
    private static Refusal NotInConsortium(string features) => new(RefusalCode.LedgerConflict, $"A consortium ledger has no {features}.");

    private static bool MayDateRefund(Command command) =>
        command is ReverseTransaction { EffectiveAt: not null } or PostPending { EffectiveAt: not null };

    private static bool NeedsCheck(IReadOnlyList<Command> commands) =>
        ExtendedOptions.AreIn(commands) || (commands is not TransactionBatch && commands.Any(MayDateRefund));

    /// <summary>Refuses single commands before the others are ordered: members of all versions must execute an order alike.</summary>
    private async ValueTask<IReadOnlyList<CommandResult>> CheckAndEnqueueAsync(
        IReadOnlyList<Command> commands, Validity validity, CancellationToken cancellationToken)
    {
        var refusals = new Refusal?[commands.Count];
        try
        {
            // The original may have been answered by another member a moment ago.
            if (commands.Any(MayDateRefund))
            {
                await ConfirmAsync(cancellationToken);
            }

            for (var i = 0; i < commands.Count; i++)
            {
                refusals[i] = ExtendedOptions.AreIn([commands[i]]) ? NotInConsortium("totals, bounds or dates to post at")
                    : MayDateRefund(commands[i]) ? await RefusalOfRefundDateAsync(commands[i], cancellationToken)
                    : null;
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
        if (_member?.Given.Name is { } name && MetadataErased.MemberOf(owner) != name)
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
