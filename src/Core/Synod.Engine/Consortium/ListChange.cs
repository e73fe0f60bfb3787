using System.Text;
using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Engine.Shards;
using Synod.Proofs;

namespace Synod.Engine.Consortium;

/// <summary>
/// Changes the members of a consortium, by the rules in <see cref="ListEnd"/> (docs/internals/consortium.md). The old and the new member
/// list must never both decide the same slot. So the members first establish the old list's last block, by agreement in the chain or, if
/// the ledger has stalled, by reporting their newest blocks to each other. A quorum of the old members then signs the change, and the new
/// list decides the next block. This class exchanges the reports and signatures, and says which list decides the next slot. The member's
/// loop and the operator's requests use it, but never concurrently.
/// </summary>
internal sealed partial class ListChange(GivenLists given, ShardChain chain)
{
    // Names of two files in the member's journal. The file Stopped has the hash of the member list under which this member has stopped
    // voting. The file Kept has the change of the members that this member is bound to (_kept).
    private const string Stopped = "stopped";
    private const string Kept = "change";

    private IReadOnlyList<VerifierKey> _history = [];
    private bool _isStopped;

    // The next member list that a quorum of the members has requested in the chain; null if there is none.
    private MemberList? _agreed;

    // The only change of the members that can follow the newest block, with the signatures collected so far; null if there is none.
    private MemberMessage.Change? _change;

    // The change of the members that is saved in the journal, because this member has signed it or has collected a quorum's signatures for
    // it. This member is bound to that change.
    private MemberMessage.Change? _kept;

    // The chain's height when the next member list was loaded. This member requests the change to that list only once the new members have
    // fetched the chain up to this height.
    private ulong _heightToReach;

    public GivenLists Given => given;

    /// <summary>
    /// True if this object matches the files that store the member lists and the member's journal. It is false before <see cref="Load"/>.
    /// It is also false after a failure, when the files' contents are unknown and must be loaded again.
    /// </summary>
    public bool IsLoaded { get; set; }

    /// <summary>
    /// This member's context for the member list that decides the next slot; null if this member takes no part in that slot.
    /// </summary>
    public MemberContext? Deciding
    {
        get
        {
            if (IsSigned)
            {
                return given.Under(Successor);
            }

            return Rules.IsOpen ? given.Under(Present) : null;
        }
    }

    /// <summary>
    /// The combined signature of the current (outgoing) members on the change to the next list; null until a quorum of them has signed.
    /// </summary>
    public byte[]? Signature => IsSigned
        ? new MembersSignature(AreFinals: true, _change!.Round, [.. _change.Signatures.OrderBy(one => one.Member).Take(Present.Quorum)])
            .Encode()
        : null;

    private ShardState State => chain.State;

    private MemberList Present => State.Signers.Members!;

    private MemberList? Successor => _agreed ?? Awaited?.List;

    /// <summary>
    /// This member's context for a member list that the operator has given it and that the chain has not switched to yet; null if there is
    /// none.
    /// </summary>
    private MemberContext? Awaited { get; set; }

    private ListEnd Rules => new(_agreed is not null, _isStopped, _kept?.TreeSize);

    private bool IsSigned => _change?.Signatures.Count >= Present.Quorum;

    private MemberMessage.Report OwnReport => new(State.Height, State.HeadHash);

    /// <summary>Reads the saved membership and the journal, and connects to the other members.</summary>
    public void Load()
    {
        _ = given.Journal.Recover();
        given.Load(State.Signers);
        _history = given.Membership.ReadHistory();
        _isStopped = given.Journal.Read(Stopped).AsSpan().SequenceEqual(given.Membership.List.Hash.ToArray());
        _kept = ReadKept();
        _heightToReach = State.Height;
        Advance();
        IsLoaded = true;
    }

    /// <summary>Updates the state of the change of members to match the chain's newest block. Call it after each block.</summary>
    public void Advance()
    {
        if (given.IsOutdated(State.Signers))
        {
            Load();
            return;
        }

        _agreed = NextMembers.AgreedIn(State);
        var isKeptAhead = _kept?.TreeSize > State.Signers.Newest!.Position;
        if (!isKeptAhead)
        {
            _kept = null;
        }

        Awaited = given.Contexts.FirstOrDefault(context => !State.Signers.HasNamed(context.List.Key));
        _change = FindChange();
        Remind();
    }

    /// <summary>
    /// Returns the command that writes this member's request for the next member list into the chain, or that withdraws the request; null
    /// if the chain needs neither. The request is made only while all members of that list are connected and could vote.
    /// </summary>
    public ChangeSetting? FindRequest()
    {
        var request = NextMembers.Request(State, given.Name, given.Membership.Next);
        return request is not null && Missing.Any() ? NextMembers.Request(State, given.Name, null) : request;
    }

    /// <summary>
    /// Returns true if another member has reported its newest block for the pending change of members. A report counts only if it arrived
    /// on the connections of the next member list. Reports on those of the current list belong to the previous change.
    /// </summary>
    public bool HasReported(MemberContext context, int member) => context == Awaited && context.Reports.ContainsKey(member);

    /// <summary>
    /// Returns true if this member may accept a decided block that it has fetched from another member. During a change of the members, it
    /// must not accept a block of the old member list that lies beyond that list's last block.
    /// </summary>
    /// <param name="next">The new member list if the block changes the members; null for an ordinary block of the current list.</param>
    /// <param name="hasReported">
    /// True if the sender has reported its newest block for the pending change (see <see cref="HasReported"/>).
    /// </param>
    public bool MayFetch(ulong treeSize, MemberList? next, bool hasReported)
    {
        // The trusted history of the ledger's keys, which is saved with the member lists, may say at which block the current list ends and
        // which list follows. That protects a member that is catching up. It accepts no block that was dropped when a stalled ledger was
        // rescued, and no competing change of the members that former members have signed.
        var known = _history.FirstOrDefault(key => key.Members!.Hash == Present.Hash)?.Replacement;
        if (next is not null)
        {
            return known is null || known == State.Signers.ChangeTo(next.Key, treeSize - 1);
        }

        var isPastEndOfList = treeSize > known?.TreeSize;
        return Rules.MayFetch(treeSize, hasReported) && !isPastEndOfList;
    }

    public void Receive(MemberContext context, int sender, MemberMessage.Report report)
    {
        if (context == Awaited)
        {
            context.Reports[sender] = report;
            if (report == OwnReport && _change is { Signatures.Count: > 0 })
            {
                context.Send(sender, _change);
            }
        }
        else if (report.Height < State.Height)
        {
            // The sender is still in a change of the members that this member has completed. During a change, the sender may fetch blocks
            // only from members that have reported their newest block to it. So send it this member's report.
            context.Send(sender, OwnReport);
        }
    }

    public void Receive(MemberMessage.Change theirs)
    {
        if (_change?.IsSame(theirs) != true || IsSigned)
        {
            return;
        }

        var added = theirs.Signatures.ExceptBy(_change.Signatures.Select(one => one.Member), one => one.Member)
            .Where(one => Present.Members.ElementAtOrDefault(one.Member)?.HasSigned(TextOf(theirs), one.Signature.Span) == true).ToArray();
        if (added.Length > 0)
        {
            Add(added, isOwn: false);
        }
    }

    /// <summary>Signs the change of the members, once it is established that the newest block is the last block of the old list.</summary>
    public async ValueTask SignIfDueAsync(CancellationToken cancellationToken)
    {
        if (_change is not null && given.Under(Present) is { } old
            && Rules.MaySign(new Committee(Successor!.Members.Count), Reporting.Count()))
        {
            var signature = await old.Key.SignAsync(TextOf(_change), cancellationToken);
            Add([(old.Self, Member.SignatureOf(signature))], isOwn: true);
        }
    }

    /// <summary>
    /// Sends or resends this member's messages for a pending change: the report of its newest block, and the signatures that it has
    /// collected. It also refreshes the status.
    /// </summary>
    public void Remind()
    {
        if (!Rules.IsOpen || Awaited == given.Contexts[0])
        {
            Awaited?.Broadcast(OwnReport);
        }

        SendSignatures();
        Publish();
    }

    /// <summary>
    /// Returns the change of the members that can follow the newest block; null if there is none. If a change is saved in the journal, no
    /// other change is possible.
    /// </summary>
    private MemberMessage.Change? FindChange()
    {
        var isAfterStop = _agreed is null;
        if (Successor is not { } next || State.Signers.ProblemOf(next, isAfterStop) is not null)
        {
            return null;
        }

        var change = new MemberMessage.Change(State.TreeSize, next.Hash, Round: isAfterStop ? 1 : 0, Signatures: []);
        if (_kept is null)
        {
            return change;
        }

        return change.IsSame(_kept) ? _kept : null;
    }

    private MemberMessage.Change? ReadKept()
    {
        try
        {
            return given.Journal.Read(Kept) is { } record ? (MemberMessage.Change)MemberCodec.DecodeRecord(record) : null;
        }
        catch (Exception e) when (e is FormatException or InvalidCastException)
        {
            throw new CorruptRecordException($"The file '{Kept}' in the journal of {Present.Origin} is damaged.", e);
        }
    }

    private byte[] TextOf(MemberMessage.Change change) => Encoding.UTF8.GetBytes(
        BallotText.For(State.Signers.ChangeTo(Successor!.Key, change.TreeSize).ToText(), Present, isFinal: true, change.Round));

    private void Add((int Member, ReadOnlyMemory<byte> Signature)[] signatures, bool isOwn)
    {
        _change = _change! with { Signatures = [.. _change.Signatures.UnionBy(signatures, one => one.Member)] };
        if (isOwn || IsSigned)
        {
            given.Journal.Write(Kept, MemberCodec.Encode(_change));
            _kept = _change;
        }

        SendSignatures();
    }

    private void SendSignatures()
    {
        if (_change is not { Signatures.Count: > 0 })
        {
            return;
        }

        foreach (var context in given.Contexts)
        {
            context.Broadcast(_change);
        }
    }
}
