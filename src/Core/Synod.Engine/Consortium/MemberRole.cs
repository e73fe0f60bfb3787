using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Logging;
using Synod.Engine.Ports;
using Synod.Engine.Shards;
using Synod.Engine.Votes;
using Synod.Proofs;

namespace Synod.Engine.Consortium;

/// <summary>
/// The role of a shard in a consortium ledger (docs/operate/consortium.md). The members decide the blocks together, and this store's
/// acceptors only keep them. The role runs <see cref="MemberLoop"/> one iteration at a time, and handles the operator's requests, such as a
/// change of members, between iterations. A process that is not a member only serves reads.
/// </summary>
[SuppressMessage("Reliability", "CA1001", Justification = "No wait handle of the semaphores is used.")]
internal sealed partial class MemberRole : IShardRole
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(1);

    private readonly LoadedShard _shard;
    private readonly ShardParts _parts;
    private readonly ShardPorts _ports;
    private readonly ShardLife _life;
    private readonly Mailbox _mailbox;
    private readonly ShardChain _chain;
    private readonly ShardProposer _proposer;
    private readonly MemberAdmission _admission;

    // Held during each iteration of the member's loop and during each request of its operator, so that they never overlap.
    private readonly SemaphoreSlim _turn = new(1);

    // Held while a block is stored.
    private readonly SemaphoreSlim _storing = new(1);

    // Null until this process has joined the ledger.
    private volatile ListChange? _member;

    public MemberRole(LoadedShard shard, ShardParts parts, ShardProposer proposer)
    {
        _shard = shard;
        _parts = parts;
        _proposer = proposer;
        _ports = parts.Ports;
        _life = parts.Life;
        _mailbox = parts.Mailbox;
        _chain = parts.Chain;
        _admission = new MemberAdmission(shard);
        _member = OpenMember();
    }

    public string Deciders => "members";

    public string ErasureSetting => MetadataErased.SettingOf(_member?.Given.Name);

    public ConsortiumView? Consortium => IsMember ? _member!.View : null;

    public IEnumerable<Trouble> Troubles => Trouble.Of(BackgroundWork.Members, (_member?.Warnings ?? []).Concat(AbsentMembers));

    private ShardKey Key => _shard.Key;

    private bool IsMember => _member is { HasLeft: false };

    private UnavailableException OnlyReads => new(UnavailableReason.Stopped, OnlyReadsMessage(Key));

    private IEnumerable<string> AbsentMembers => _member is { HasLeft: false, View: var view }
        ? view.Members.Where((member, number) => number != view.Self && !member.IsConnected)
            .Select(member => $"The member {member.Member.Name} of the ledger '{Key.Ledger}' is not connected.")
        : [];

    /// <summary>Returns the role of a shard that is known to belong to a consortium ledger.</summary>
    /// <exception cref="RefusedException">The shard belongs to a read replica.</exception>
    public static MemberRole Of(Shard shard) => shard.Role as MemberRole ?? throw ListChange.Conflict(OnlyReadsMessage(shard.Key));

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        do
        {
            try
            {
                await _life.LoadAsync(cancellationToken);
                await TakePartAsync(cancellationToken);
            }
            catch (Exception e) when (VoteDamage.Find(Key, e) is not null && !cancellationToken.IsCancellationRequested)
            {
                await _life.AwaitRepairAsync(e, readOnly: null, cancellationToken);
            }
            catch (Exception e) when (ShardLife.IsTransient(e) && !cancellationToken.IsCancellationRequested)
            {
                _life.CountFailure();
                _life.Suspend(e is NoQuorumException ? UnavailableReason.NoQuorum : UnavailableReason.Starting, e);
                await _life.BackOffAsync(cancellationToken);
            }
        }
        while (!_life.IsDraining);

        _life.EndDrained();
    }

    private async ValueTask TakePartAsync(CancellationToken cancellationToken)
    {
        var chain = new MemberChain(_chain, _parts.Acceptors, _parts.Blocks, _parts.Earlier, ProposerIds.Draw(_ports.Entropy), _storing);
        if (_member is null)
        {
            await LoadConsortiumAsync(chain, cancellationToken);
            _life.Announce();
            while (!_life.IsDraining && _member is null)
            {
                await _mailbox.WaitAsync(MaxWait, _parts.Timeouts, cancellationToken);
                _chain.Shortage.ThrowIfNoted();
                ConfirmReadsAsNonMember();
            }
        }

        if (_member is { } member)
        {
            await RunMemberAsync(member, chain, cancellationToken);
            await _chain.SnapshotAsync(cancellationToken);
        }
    }

    /// <summary>Runs until the shard drains and all commands are answered.</summary>
    private async ValueTask RunMemberAsync(ListChange member, MemberChain chain, CancellationToken cancellationToken)
    {
        // Recover the journal first, since that locks it. Two processes that used the same member key would act as a faulty member.
        var records = member.Given.Journal.Recover();
        await LoadConsortiumAsync(chain, cancellationToken);
        var orders = new OwnBatches(
            member.Given.Journal, chain, _mailbox, () => PendingBlock.NewSalt(_ports.Entropy),
            pending => pending.AnswerAsync(Key.Number, _parts.Chain, _parts.Blocks, cancellationToken));
        var loop = new MemberLoop(Key, member, chain, _mailbox, orders, NewProbes, ApplyErasureAsync, _parts.Log);
        using var stop = cancellationToken.UnsafeRegister(_ => member.Given.Signal.Wake(), null);
        await _turn.WaitAsync(CancellationToken.None);
        try
        {
            var head = await _chain.Index.BlockAsync(Key, _chain.State.Height, cancellationToken);
            loop.Recover(records, head is { Checkpoint: "" });
            _life.Announce();
            while (!_life.IsDraining || _mailbox.Waiting > 0)
            {
                cancellationToken.ThrowIfCancellationRequested();
                _chain.Shortage.ThrowIfNoted();
                var wait = await loop.TurnAsync(cancellationToken);
                ConfirmReadsAsNonMember();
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

    private async ValueTask LoadConsortiumAsync(MemberChain chain, CancellationToken cancellationToken)
    {
        await _chain.Index.DrainAsync();

        // Run Paxos recovery, which completes a block that only some of this member's acceptors have. That is safe, because a member stores
        // only blocks that the consortium has decided.
        await _proposer.RecoverAsync(yields: false, cancellationToken);
        _chain.CheckIndexIsNotAhead();
        await _parts.Blocks.HideEarlierErasuresAsync(_chain.State, cancellationToken);
        if (_chain.State.Height == 0 && _member is not null)
        {
            var first = MemberBlocks.First(_chain.State, _member.Given.Membership.ReadHistory()[0].Members!);
            await chain.CommitAsync(new Candidate(first, BlockCodec.Encode(first.Block)), cancellationToken);
        }

        if (_chain.State.Height > 0 && _chain.State.Signers[0].Members?.Hash != _parts.Identity.Members)
        {
            throw new CorruptRecordException($"Block 1 of {Key} does not have the member list that the ledger was created with.");
        }
    }

    private MemberProbes NewProbes(MemberContext context)
    {
        var random = new byte[sizeof(ulong)];
        _ports.Entropy.Fill(random);
        return new MemberProbes(context, BinaryPrimitives.ReadUInt64BigEndian(random) >> 1, _parts.Options.SubmitTimeout);
    }

    // An incomplete erasure is only logged, so that one unreachable acceptor of several does not stop the member from processing blocks.
    private async ValueTask ApplyErasureAsync(MetadataErased erased)
    {
        if (!await _shard.Eraser.TryRepeatAsync(erased))
        {
            LogErasureIncomplete(_parts.Log, erased.Owner, Key);
        }
    }

    // Answers the waiting reads of a process that is not a member. It cannot ask the members whether its state is current, so it serves its
    // local state, however stale.
    private void ConfirmReadsAsNonMember()
    {
        if (IsMember)
        {
            return;
        }

        foreach (var (done, time) in _mailbox.TakeConfirmations())
        {
            if (time > _chain.State.HeadTimestamp)
            {
                done.TrySetException(OnlyReads);
            }
            else
            {
                done.TrySetResult();
            }
        }

        _mailbox.RemoveFinished();
    }

    public ValueTask<IReadOnlyList<CommandResult>> AdmitAsync(
        IReadOnlyList<Command> commands, SubmitOptions submitOptions, CancellationToken cancellationToken) =>
        IsMember
            ? _admission.AdmitAsync(commands, submitOptions, cancellationToken)
            : Shard.AnswerAll(commands, new CommandResult.Failed(OnlyReads));

    public Task ConfirmAsync(Timestamp time)
    {
        var confirmed = _mailbox.AddConfirmation(time);
        Wake();
        return confirmed;
    }

    // The other members refuse a block with a wrong time, so this member needs no protection against jumps of its system clock.
    public ClockReading ReadClock(bool accepts = false) =>
        ClockReading.Unguarded(_ports.Time, _chain.Observe(state => state.HeadTimestamp));

    // A consortium's chain does not record changes of acceptors. During a change, the member stores each new block on both the old and the
    // new set, so it is enough to wait for the block that is being stored now.
    public async ValueTask AwaitMoveAsync(CancellationToken cancellationToken)
    {
        await _storing.WaitAsync(CancellationToken.None);
        _storing.Release();
    }

    public void RequireOwn(MetadataOwner owner)
    {
        if (_member?.Given.Name is { } name && MetadataErased.MemberOf(owner) != name)
        {
            throw new RefusedException(
                new Refusal(RefusalCode.NotYours, $"The {owner} does not belong to {name}. Only its own member has its metadata."));
        }
    }

    public void Wake() => _member?.Given.Signal.Wake();

    public void OnQueued() => Wake();

    public void OnEnded() => _member?.Given.Dispose();

    public byte[]? FindDecision(ulong height) => _member?.Given.Journal.FindDecision(height);

    /// <summary>
    /// Joins the consortium with the given member list. Returns false if the list cannot be shown to belong to this ledger.
    /// </summary>
    /// <exception cref="RefusedException">This process cannot be that member.</exception>
    public ValueTask<bool> TryJoinAsync(Membership joining) => BetweenTurnsAsync(() =>
    {
        var signers = _chain.Read(state => state.Signers);
        var list = joining.List;
        var given = _member?.Given;
        if (signers.HasNamed(list.Key) && signers.Members!.Hash != list.Hash)
        {
            throw ListChange.Conflict($"The members have changed since this list. The ledger has the list {signers.Members.Hash}.");
        }

        if (joining.Trust is null && list.Hash != _parts.Identity.Members
            && (signers.HasNamed(list.Key) || given?.Under(list) is not null))
        {
            joining = joining with { Trust = given?.Membership.Trust ?? signers.ToTrustedKeys() };
        }

        if (!IsOfThisLedger(joining))
        {
            return false;
        }

        if (_member is { } member)
        {
            member.Join(joining);
            return true;
        }

        _ports.Memberships!.Save(Key.Ledger, joining);
        _member = OpenMember();

        // Until this process is a member, the shard's loop sleeps until a read arrives. Queue a dummy read to wake it.
        _ = _mailbox.AddConfirmation(default);
        return true;
    });

    /// <inheritdoc cref="Ledgers.ChangeMembers"/>
    /// <exception cref="RefusedException">This process cannot make that change.</exception>
    public ValueTask<ConsortiumView?> ChangeMembersAsync(MemberList? next, bool isAfterStop) => BetweenTurnsAsync(() =>
    {
        var member = _member ?? throw ListChange.Conflict(OnlyReads.Message);
        if (next is null)
        {
            member.Cancel();
        }
        else
        {
            member.Begin(next, isAfterStop);
        }

        return _shard.Consortium;
    });

    private async ValueTask<T> BetweenTurnsAsync<T>(Func<T> request)
    {
        await _turn.WaitAsync(CancellationToken.None);
        try
        {
            _life.ThrowIfUnavailable();
            if (_member is { IsLoaded: false })
            {
                throw new UnavailableException(UnavailableReason.Starting, "The member is reading its journal.");
            }

            return request();
        }
        finally
        {
            _turn.Release();
            Wake();
        }
    }

    private static string OnlyReadsMessage(ShardKey key) =>
        $"This process can only read the consortium ledger '{key.Ledger}'. To write, a server needs --member-port, must have joined the "
        + "ledger, and must be in its current member list.";

    private bool IsOfThisLedger(Membership membership) => membership.ReadHistory()[0].Members!.Hash == _parts.Identity.Members;

    private ListChange? OpenMember() => _ports.Memberships?.Read(Key.Ledger) is { } saved && IsOfThisLedger(saved)
        ? new ListChange(new GivenLists(Key.Ledger, _ports.Memberships, saved, _ports.Time, _parts.Log), _chain)
        : null;

    /// <seealso href="docs/operate/runbooks.md#an-acceptor-is-absent"/>
    [LoggerMessage(
        EventId = 2702, Level = LogLevel.Warning,
        Message = "An acceptor may still have the metadata of the {Owner} in {Shard}. Erase it again.")]
    private static partial void LogErasureIncomplete(ILogger log, MetadataOwner owner, ShardKey shard);
}
