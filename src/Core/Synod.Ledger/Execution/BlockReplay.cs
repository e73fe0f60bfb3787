using System.ComponentModel;
using System.Globalization;

namespace Synod.Ledger;

/// <summary>Executes and verifies a block from another source: see <see cref="ShardState.Replay(Block)"/>.</summary>
internal sealed class BlockReplay
{
    private readonly ShardState _state;
    private readonly Block _block;
    private readonly BlockDraft _draft;
    private readonly TransactionBatch? _postings;
    private readonly Hash256[] _commitments;
    private int _nextAttachment;

    private BlockReplay(ShardState state, Block block, Hash256[]? commitments)
    {
        _state = state;
        _block = block;
        _draft = new BlockDraft(state, block.Header.Timestamp, block.Header.Proposer);
        _commitments = commitments ?? Hash256.OfEach(BlockHasher.InputsOf(block.Attachments));
        if (Overlay is { IsOpen: true, IsLedgerList: false }
            && block.Entries is BlockEntries entries && ReferenceEquals(entries.Bytes, block.EntryBytes))
        {
            _postings = entries.ToBatch();
        }
    }

    private BlockOverlay Overlay => _draft.Overlay;

    public static BlockDraft Run(ShardState state, Block block)
    {
        var replay = Execute(state, block);
        replay.CheckResult(replay._draft.Close());
        replay._draft.Seal(block, block.Header.Hash());
        return replay._draft;
    }

    public static BlockDraft Run(ShardState state, HashedBlock hashed)
    {
        if (hashed.Block is not { } block || hashed.Hashes.RootBefore != state.TreeRoot)
        {
            // The block is unreadable, or the hasher was given other blocks before it than the state has.
            return Run(state, BlockCodec.Decode(hashed.Bytes));
        }

        var hashes = hashed.Hashes;
        var replay = Execute(state, block, hashes.Commitments);
        replay.CheckResult(replay._draft.Close(hashes));
        replay._draft.Seal(block, hashes.Header);
        return replay._draft;
    }

    /// <summary>The header computed from the block's entries, ignoring the tree root and state digest in its own header.</summary>
    /// <exception cref="BlockRefusedException">An entry breaks a rule, or the block does not belong here.</exception>
    public static BlockHeader HeaderOf(ShardState state, Block block) => Execute(state, block)._draft.Close();

    private static BlockReplay Execute(ShardState state, Block block, Hash256[]? commitments = null)
    {
        var replay = new BlockReplay(state, block, commitments);
        replay.CheckPlace();
        replay._draft.EnsureCapacity(block.Entries.Count);
        for (var i = 0; i < block.Entries.Count; i++)
        {
            if (!replay.TryPost(i))
            {
                replay.Take(i);
            }
        }

        if (replay._nextAttachment < block.Attachments.Count)
        {
            throw replay.Refuse(null, "An attachment belongs to no entry, or is out of order.");
        }

        return replay;
    }

    /// <summary>Checks the fields of the header that do not depend on execution.</summary>
    private void CheckPlace()
    {
        var header = _block.Header;
        RefuseFor(
            header.Shard != _state.Key ? $"Its header names shard {header.Shard}."
            : header.Height != _state.Height + 1 ? $"Its header names height {header.Height}."
            : header.Previous != _state.HeadHash ? $"Its header names {header.Previous} as the block before, which is {_state.HeadHash}."
            : header.Timestamp <= _state.HeadTimestamp || header.Timestamp > Timestamp.Max
                ? $"Its time, {header.Timestamp}, is not after that of the block before, {_state.HeadTimestamp}."
            : _state.Stage.HasEnded ? "The shard has ended with the block before."
            : header.Proposer == UInt128.Zero ? "Its header names no proposer."
            : _block.Entries.Count is < 1 or > Block.MaxEntries || _block.EntryBytes.Count != _block.Entries.Count
                ? $"It has {_block.Entries.Count} entries."
            : null);
        if (Overlay.Members is not null && NextMembers.Problem(_state, _block.Entries[0] as SignerChanged) is { } problem)
        {
            throw Refuse(null, problem);
        }
    }

    // Nearly all entries are postings, which are executed from their bytes. A posting that a rule may refuse takes the general path, which
    // reports the refusal.
    private bool TryPost(int position)
    {
        var entry = _block.EntryBytes[position];
        var attachment = HasAttachment(position) ? _block.Attachments[_nextAttachment] : null;
        if (_postings?.Has(position) != true
            || Overlay.AwaitsSuccessor
            || Overlay.Limits.ArePassed
            || EntryCodec.TimeOfPosting(entry.Span) != _block.Header.Timestamp
            || (attachment is not null && !NextAttachmentHas(EntryCodec.CommitmentOfPosting(entry.Span)))
            || !_draft.TryReplay(_postings, position, entry, attachment))
        {
            return false;
        }

        if (attachment is not null)
        {
            _nextAttachment++;
        }

        return true;
    }

    private bool NextAttachmentHas(Hash256? commitment) =>
        !_block.Attachments[_nextAttachment].Metadata.IsEmpty && _commitments[_nextAttachment] == commitment;

    private bool HasAttachment(int position) =>
        _nextAttachment < _block.Attachments.Count && _block.Attachments[_nextAttachment].Position == position;

    private void Take(int position)
    {
        var entry = _block.Entries[position];
        var bytes = _block.EntryBytes[position];
        var writer = new ByteWriter(stackalloc byte[EntryCodec.UsualSize]);
        EntryCodec.Write(ref writer, entry);
        if (!writer.Written.SequenceEqual(bytes.Span))
        {
            throw Refuse(position, "Its bytes are not those of the entry.");
        }

        if (entry.Timestamp != _block.Header.Timestamp)
        {
            throw Refuse(position, $"Its time, {entry.Timestamp}, is not the block's, {_block.Header.Timestamp}.");
        }

        if (Problem(entry, position) is { } problem)
        {
            throw Refuse(position, problem);
        }

        if (Overlay.Stage(entry) is { } refusal)
        {
            throw Refuse(position, refusal.Detail);
        }

        if (!Overlay.GrantRules.HasStagedChanges(entry))
        {
            throw Refuse(position, "Its grant changes are not those of its transfers.");
        }

        _draft.NoteStagedFeature();
        var (metadata, salt) = TakeAttachment(entry, position);
        if (!_draft.TryAppend(entry, bytes, metadata, salt, out _))
        {
            throw Refuse(position, $"The block passes the limit of {Block.MaxBytes} bytes.");
        }
    }

    /// <summary>
    /// Checks that an entry fits this position of this chain. Returns the problem, or null. The ledger's rules are checked afterwards.
    /// </summary>
    private string? Problem(Entry entry, int position)
    {
        var isGenesisPlace = _state.Height == 0 && position == 0;
        var opensShard = entry is ShardOpened;
        if (isGenesisPlace != opensShard)
        {
            return isGenesisPlace ? "The first entry of a shard must say whose it is." : "A shard is opened by its first entry only.";
        }

        var isForAnyShard = entry is ShardOpened or SignerChanged or AcceptorsChanged or AuthorsNamed;
        var isForLedgerList = entry is LedgerCreated or LedgerStateChanged;
        if (!isForAnyShard && Overlay.IsLedgerList != isForLedgerList)
        {
            return Overlay.IsLedgerList ? "The directory holds ledgers only." : "Ledgers are created in the directory only.";
        }

        return entry switch
        {
            ShardOpened opened when opened.Shard != _state.Key => $"It opens shard {opened.Shard}.",
            AccountOpened opened when Overlay.Elsewhere(opened.Id) is { } other =>
                $"The account '{opened.Id}' belongs to shard {other}.",
            TransactionReserved { Expiry: { } expiry } reserved when !PendingTerms.Allow(reserved.Timestamp, expiry) =>
                $"No time-out leads to its expiry, {expiry}.",
            TransactionEntry { Original: { } original } reversal => ReversalProblem(reversal, original) ?? AgreementProblem(reversal),
            TransactionEntry { Additions.Formulas: { } formulas } computed =>
                FormulaProblem(computed, formulas) ?? AgreementProblem(computed),
            TransactionEntry transaction => AgreementProblem(transaction),
            TransactionPrepared prepared => Legs.Problem(
                new PrepareTransaction(
                    prepared.Id, prepared.Home, prepared.Attempt, prepared.IsPending, prepared.Transfers, prepared.Assets),
                Overlay.Layout, _state.Key.Number),
            MetadataChanged changed when !IsNext(changed) => $"It is not the next change of the metadata of '{changed.Id}'.",
            BalanceStated stated when !Overlay.Accounts.TryGet(stated.Id, out var account) || !stated.IsOf(account) =>
                $"The account '{stated.Id}' has another balance.",
            ClosedBalanceStated stated when !Overlay.Accounts.TryGet(stated.Id, out var account)
                || (account.Asset, account.NormalSide) != (stated.Asset, stated.NormalSide) =>
                $"There is no account '{stated.Id}' of that asset and normal side.",
            SignerChanged when Overlay.Members is not null && _block.Entries.Count > 1 => "A change of the members has a block of its own.",
            SignerChanged changed => Overlay.Signers.Problem(changed, _state.TreeSize + (ulong)position),
            AcceptorsChanged when _block.Entries.Count > 1 => "A change of the acceptors has a block of its own.",
            AuthorsNamed named when position != _block.Entries.Count - 1 || named.Entries != position =>
                "It is not the last entry, or it does not name the authors of all others.",
            OrderTaken taken when Overlay.Members is not { } members || !taken.IsSignedIn(members.List) || !Overlay.IsNext(taken) =>
                "It is not the next order that a member has signed.",
            PendingVoided { ReplacedBy: { } successor } replaced when successor == replaced.Id || !IsSuccessorAt(position + 1, successor) =>
                $"The block's next entry is not its successor '{successor}'.",
            LimitsPassed passed when !IsDebitAfter(position, passed.Id) => $"The block's next transaction or leg is not '{passed.Id}'.",
            LimitPeriodSet set when !BeginsPeriod(set) && !FollowsChange(position, set.Id) =>
                $"It alters a period of '{set.Id}', and does not follow a change of that account.",
            PendingExpired expired when !IsDue(expired.Id) => $"The reservation '{expired.Id}' is not due.",
            _ => null,
        };
    }

    // Without an agreement the rules refuse every account of another shard.
    private string? AgreementProblem(TransactionEntry transaction) => transaction.Agreement is { } agreement
        ? Legs.Problem(transaction, agreement, Overlay.Layout, _state.Key.Number)
        : null;

    private string? FormulaProblem(TransactionEntry entry, ValueList<Formula> formulas)
    {
        var missing = formulas.FirstOrDefault(formula => !Overlay.Accounts.TryGet(formula.Of, out _)).Of;
        if (missing != default)
        {
            return $"One of its formulas asks for the account '{missing}', which is not here.";
        }

        var total = entry.Additions!.Total;
        return entry.Transfers.Equals(Overlay.TransactionRules.Compute(Formula.Asked(entry.Transfers, formulas, total), formulas, total))
            ? null
            : "Its formulas do not come to its amounts.";
    }

    private bool IsSuccessorAt(int position, TransactionId id) => position < _block.Entries.Count
        && _block.Entries[position] is TransactionEntry { Parent: null, IsLapse: false } next && next.Id == id;

    // The release of a replaced reservation stays next to its successor.
    private bool IsDebitAfter(int position, TransactionId id) => _block.Entries.ElementAtOrDefault(position + 1) switch
    {
        PendingVoided { ReplacedBy: { } successor } => successor == id,
        TransactionEntry { Additions.Capture: not null } or { IsLapse: true } => false,
        TransactionEntry transaction => transaction.Id == id,
        TransactionPrepared leg => leg.Id == id,
        _ => false,
    };

    private bool BeginsPeriod(LimitPeriodSet set) => set is { Extra.IsZero: true, IsReset: false }
        && Overlay.LimitRules.FindCounter(set.Id, set.Per) is { Limit.HasOwnPeriods: true } counter && !counter.IsRunning(set.Timestamp);

    // A change alters at most one period for each of its limits.
    private bool FollowsChange(int position, AccountId id)
    {
        for (var at = position - 1; at >= 0 && at >= position - LimitPeriods.InOrder.Length; at--)
        {
            if (_block.Entries[at] is not LimitPeriodSet other || other.Id != id)
            {
                return _block.Entries[at] is AccountChanged change && change.Id == id;
            }
        }

        return false;
    }

    private bool IsDue(TransactionId id) =>
        !Overlay.Pendings.TryGetOpen(id, out var reservation) || reservation.IsDue(_block.Header.Timestamp);

    // Only originals that are pending or in this block can be checked here. The auditor checks older ones.
    private string? ReversalProblem(TransactionEntry reversal, TransactionId original)
    {
        if (original == reversal.Id)
        {
            return "It reverses itself.";
        }

        var refund = reversal.Additions?.Refund;
        if (refund is not null && !refund.Transfers.Equals(reversal.Transfers))
        {
            return "Its transfers are not what it says that it gives back.";
        }

        if (reversal.Additions?.PendingRefunds?.Any(id => !Overlay.Pendings.TryGetOpen(id, out _)) == true)
        {
            return "A refund that it names as reserved is not.";
        }

        if (Overlay.FindReversal(original) is { } found)
        {
            var (earlier, at) = found;
            return ProblemAfter(earlier, at, refund);
        }

        if (Overlay.Pendings.TryGetOpen(original, out _))
        {
            return Refusals.NotPosted(original).Detail;
        }

        var ended = Overlay.Pendings.FindEnded(original);
        var posted = Overlay.Find(original, History.Empty) is { } known
            ? Reversal.PostedBy(known.Creation, known.Resolution)
            : (ended?.Resolution as PendingPosted)?.Transfers;
        if (posted is null)
        {
            return ended is null ? null : Refusals.NotPosted(original).Detail;
        }

        var matches = refund is null ? Reversal.Of(posted).Equals(reversal.Transfers) : refund.Original.Equals(posted);
        return matches ? null : $"Its transfers are not those of '{original}' with the sides exchanged.";
    }

    // Reserved refunds may have released amounts since the earlier refund. The auditor knows how much.
    private static string? ProblemAfter(TransactionEntry earlier, ulong at, Refund? refund)
    {
        var mayHaveReleased = earlier is TransactionReserved || earlier.Additions?.PendingRefunds is not null;
        if (earlier.Additions?.Refund is not { } last || (last.IsLast && !mayHaveReleased))
        {
            return Refusals.AlreadyReversed(earlier.Original!.Value, earlier.Id).Detail;
        }

        return refund?.Previous == at && refund.Original.Equals(last.Original) && (mayHaveReleased || refund.Before.Equals(last.SoFar))
            ? null
            : $"It does not go on from the refund '{earlier.Id}'.";
    }

    // The previous version can be checked here only if it is in this block. The auditor checks older ones.
    private bool IsNext(MetadataChanged changed)
    {
        if (Overlay.FindChange(changed.Id) is { } last)
        {
            return changed.Revision == last.Revision + 1 && changed.Before == last.Index;
        }

        return Overlay.Find(changed.Id, History.Empty) is { } made ? changed.Before == made.Index : changed.Before < _state.TreeSize;
    }

    private (Metadata Metadata, MetadataSalt Salt) TakeAttachment(Entry entry, int position)
    {
        if (!HasAttachment(position))
        {
            // It has no metadata, or it was erased.
            return (Metadata.None, default);
        }

        if (!NextAttachmentHas(MetadataCommitment.In(entry)))
        {
            throw Refuse(position, "Its metadata is not what it commits to.");
        }

        var attachment = _block.Attachments[_nextAttachment++];
        return (attachment.Metadata, attachment.Salt);
    }

    /// <summary>Checks the header's fields that follow from execution.</summary>
    private void CheckResult(BlockHeader made)
    {
        var stated = _block.Header;
        RefuseFor(
            stated.TreeSize != made.TreeSize ? $"Its header says {stated.TreeSize} entries in the tree, not {made.TreeSize}."
            : stated.TreeRoot != made.TreeRoot ? $"Its header says tree root {stated.TreeRoot}, its entries give {made.TreeRoot}."
            : stated.StateDigest != made.StateDigest
                ? $"Its header says state digest {stated.StateDigest}, executing it gives {made.StateDigest}."
            : null);
    }

    private void RefuseFor(string? problem)
    {
        if (problem is not null)
        {
            throw Refuse(null, problem);
        }
    }

    private BlockRefusedException Refuse(int? position, string reason) =>
        new(_state.Key, _state.Height + 1, position, reason);
}

/// <summary>
/// A block does not follow from the state below it. The replica then stops: either the block or the replica is wrong, and continuing would
/// spread the error.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class BlockRefusedException : Exception
{
    internal BlockRefusedException(ShardKey shard, ulong height, int? entryPosition, string reason, Exception? inner = null)
        : base(Describe(shard, height, entryPosition) + reason, inner)
    {
        Shard = shard;
        Height = height;
        EntryPosition = entryPosition;
        Reason = reason;
    }

    /// <summary>The shard whose block it is.</summary>
    public ShardKey Shard { get; }

    /// <summary>The height at which the block was offered.</summary>
    public ulong Height { get; }

    /// <summary>The position in the block, from 0, of the entry that is wrong; null if it is the block as a whole.</summary>
    public int? EntryPosition { get; }

    /// <summary>The reason, as a sentence.</summary>
    public string Reason { get; }

    private static string Describe(ShardKey shard, ulong height, int? entryPosition) => string.Create(
        CultureInfo.InvariantCulture,
        $"Block {height} of shard {shard} is refused{(entryPosition is { } p ? $" at its entry {p}" : "")}. ");
}
