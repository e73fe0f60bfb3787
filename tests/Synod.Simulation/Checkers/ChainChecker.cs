using Synod.Engine.Ports;
using Synod.Ledger;
using Synod.Proofs;
using Synod.Runtime;

namespace Synod.Simulation;

/// <summary>Audits one shard's chosen chain block by block, and compares all answers about the shard with it.</summary>
public sealed class ChainChecker(ShardKey shard, VerifierKey key)
{
    private readonly ChainAuditor _auditor = new(shard, key);
    private readonly List<ChosenBlock> _blocks = [];
    private readonly List<Entry> _entries = [];
    private readonly List<Hash256> _leaves = [];

    // The latest as-of time of any answered read.
    private Timestamp _answered;

    // The totals of the accounts, and the open grants, after each block.
    private readonly List<Dictionary<AccountId, Totals>> _totals = [];
    private readonly List<ILookup<AccountId, Grant>> _grants = [];

    /// <summary>Which shard.</summary>
    public ShardKey Shard => shard;

    /// <summary>The key that its checkpoints are signed with.</summary>
    public VerifierKey Key => key;

    /// <summary>Its accounts by the chosen entries.</summary>
    public PlainBooks Books { get; } = new(shard);

    /// <summary>Its grants by the chosen entries.</summary>
    public PlainGrants Grants => field ??= new PlainGrants(Books);

    /// <summary>The audit of it so far.</summary>
    public ChainAuditor Auditor => _auditor;

    /// <summary>The chosen blocks, in order.</summary>
    public IReadOnlyList<ChosenBlock> Blocks => _blocks;

    /// <summary>All chosen entries, in order.</summary>
    public IReadOnlyList<Entry> Entries => _entries;

    /// <summary>A slot was decided.</summary>
    public void Chosen(ReadOnlyMemory<byte> value)
    {
        var block = BlockCodec.Decode(value);
        _blocks.Add(new ChosenBlock(block, (ulong)_entries.Count, value));
        _leaves.AddRange(block.EntryBytes.Select(e => MerkleHash.Leaf(e.Span)));
        foreach (var entry in block.Entries)
        {
            _entries.Add(entry);
            Books.Apply(entry, (ulong)_entries.Count - 1);
            Grants.Apply(entry);
        }

        Books.Check();
        Audit(value);
        _totals.Add(Books.Accounts.ToDictionary(a => a.Key, a => a.Value.ToTotals()));
        _grants.Add(Grants.Open.ToLookup(grant => grant.Holder, grant => grant.ToGrant()));
        RequireAfter(_answered, block.Header);
    }

    /// <summary>A block is about to be put into an index.</summary>
    public void Indexing(IndexedBlock block)
    {
        ArgumentNullException.ThrowIfNull(block);
        var chosen = At(block.Row.Height);
        if (chosen is null || chosen.Hash != block.Row.Hash || chosen.FirstIndex != block.Row.FirstIndex
            || chosen.Block.Entries.Count != block.Row.EntryCount || chosen.Block.Header.Timestamp != block.Row.Timestamp)
        {
            throw new SimulationFailedException(
                Checkers.IndexFollowsTheChain,
                $"{shard}: block {block.Row.Height} ({block.Row.Hash}) is put into the index, " +
                $"chosen is {chosen?.Hash.ToString() ?? "none"}.");
        }
    }

    /// <summary>Checks the block that a read reports as seen.</summary>
    public void Saw(Seen seen)
    {
        if (seen.Height > 0 && At(seen.Height)?.Hash != seen.Hash)
        {
            throw new SimulationFailedException(
                Checkers.ChosenPrefix, $"{shard}: a reader saw block {seen.Height} ({seen.Hash}), which is not the chosen one.");
        }
    }

    /// <summary>Checks an account that a read returned against the totals after its block.</summary>
    public void Saw(AccountView view)
    {
        ArgumentNullException.ThrowIfNull(view);
        Saw(view.Seen);

        // Reservations that other shards decided are not in this chain's totals, so they are added here. A local read leaves them
        // among the unlisted legs. A strong read also adds the decided legs that the shard has failed to post.
        var counted = view.Legs is { } legs && legs.Unlisted == default ? legs.Marked : default;
        if (!_totals[(int)view.Seen.Height - 1].TryGetValue(view.Account.Id, out var totals)
            || WithPosted(WithPending(totals, counted), view.Legs?.Unposted ?? default) != view.Account.Totals)
        {
            throw new SimulationFailedException(
                Checkers.ChosenPrefix, $"{shard}: account {view.Account.Id} was not {view.Account.Totals} after block {view.Seen.Height}.");
        }
    }

    /// <summary>Checks the grants that a read of the present returned against those after its block.</summary>
    public void SawGrants(AccountView view)
    {
        Saw(view);
        var shown = view.Grants.Select(grant => new Grant(grant.Transaction, grant.ExpiresAt, grant.Giver, grant.Left, grant.Reserved)
        {
            OriginalExpiresAt = grant.OriginalExpiresAt,
        });
        if (!shown.SequenceEqual(_grants[(int)view.Seen.Height - 1][view.Account.Id]))
        {
            throw new SimulationFailedException(
                Checkers.GrantsAddUp, $"{shard}: {view.Account.Id} had not [{string.Join(", ", shown)}] after block {view.Seen.Height}.");
        }
    }

    /// <summary>Checks an account that a read returned as of a time.</summary>
    public void Saw(AccountView view, Timestamp time)
    {
        Saw(view);
        if (_blocks[(int)view.Seen.Height - 1].Block.Header.Timestamp > time)
        {
            throw new SimulationFailedException(
                Checkers.PastIsFinal, $"{shard}: a reader as of {time} was told of block {view.Seen.Height}, which is later.");
        }

        _answered = time > _answered ? time : _answered;
        if (At(view.Seen.Height + 1) is { } next)
        {
            RequireAfter(time, next.Block.Header);
        }
    }

    /// <summary>Checks an acknowledged command against the entry at the reported place.</summary>
    public void Acknowledged(Command command, EntryPlace place)
    {
        var block = At(place.Height);
        var isThere = block is not null && place.Index >= block.FirstIndex
            && place.Index < block.FirstIndex + (ulong)block.Block.Entries.Count
            && place.Timestamp == block.Block.Header.Timestamp
            && IsOf(command, _entries[(int)place.Index]);
        if (!isThere)
        {
            throw new SimulationFailedException(
                Checkers.AcknowledgedOnce, $"{shard}: {Describe(command)} is acknowledged at {place}, and is not there.");
        }
    }

    /// <summary>The root of the tree of the first entries, computed from the entries alone.</summary>
    public Hash256 RootAt(ulong size)
    {
        var frontier = new MerkleFrontier();
        for (var i = 0; i < (int)size; i++)
        {
            frontier.Append(_leaves[i]);
        }

        return frontier.Root();
    }

    /// <summary>The audit of the chain as it is; null if it has no block.</summary>
    public AuditReport? Finish()
    {
        try
        {
            return _blocks.Count == 0 ? null : _auditor.Finish();
        }
        catch (AuditException e)
        {
            throw new SimulationFailedException(Checkers.ChainAudits, $"{shard}: {e.Message}", e);
        }
    }

    private void RequireAfter(Timestamp answered, BlockHeader later)
    {
        if (later.Timestamp <= answered)
        {
            throw new SimulationFailedException(
                Checkers.PastIsFinal,
                $"{shard}: a reader was answered as of {answered} without block {later.Height}, which is of {later.Timestamp}.");
        }
    }

    private void Audit(ReadOnlyMemory<byte> value)
    {
        try
        {
            _auditor.Add(value);
        }
        catch (AuditException e)
        {
            throw new SimulationFailedException(Checkers.ChainAudits, $"{shard}: {e.Message}", e);
        }
    }

    private static Totals WithPending(Totals totals, Held held) => totals with
    {
        DebitsPending = new Amount(totals.DebitsPending.Value + held.Debits),
        CreditsPending = new Amount(totals.CreditsPending.Value + held.Credits),
    };

    private static Totals WithPosted(Totals totals, Held held) => totals with
    {
        DebitsPosted = new Amount(totals.DebitsPosted.Value + held.Debits),
        CreditsPosted = new Amount(totals.CreditsPosted.Value + held.Credits),
    };

    private ChosenBlock? At(ulong height) =>
        height >= 1 && height <= (ulong)_blocks.Count ? _blocks[(int)height - 1] : null;

    private bool IsOf(Command command, Entry entry) => (command, entry) switch
    {
        (OpenAccount open, AccountOpened opened) => open.Id == opened.Id,
        (ChangeAccount change, AccountChanged changed) => change.Id == changed.Id,
        (ChangeAccount change, AccountOpened opened) => change.Id == opened.Id,
        (SubmitTransaction submit, TransactionEntry transaction) =>
            submit.Id == transaction.Id
            && (submit.Formulas is not null || transaction.Transfers.SequenceEqual(submit.Transfers)),
        (ReverseTransaction reverse, TransactionEntry refund) => reverse.Id == refund.Id && refund.Original == reverse.Reverses
            && reverse.Pending is null == refund is TransactionPosted,
        (ChangeMetadata change, MetadataChanged changed) => change.Id == changed.Id,
        (ChangeGrant change, GrantExpiryChanged changed) => Grants.Fulfills(changed, change),
        (ChangeGrant change, TransactionEntry unchanged) => change.Id == unchanged.Id,
        (CapturePending capture, TransactionPosted { Additions.Capture: { } part } posted) =>
            capture.Id == posted.Id && capture.Reservation == part.Reservation,
        (PostPending post, PendingPosted posted) => post.Id == posted.Id,
        (VoidPending cancel, PendingVoided voided) => cancel.Id == voided.Id,
        (CreateLedger create, LedgerCreated created) => create.Name == created.Name,
        _ => false,
    };

    private static string Describe(Command command) => command switch
    {
        SubmitTransaction submit => $"transaction {submit.Id}",
        _ => command.ToString(),
    };
}

/// <summary>A chosen block.</summary>
/// <param name="Block">The block.</param>
/// <param name="FirstIndex">The position in the tree of its first entry.</param>
/// <param name="Value">Its bytes.</param>
public sealed record ChosenBlock(Block Block, ulong FirstIndex, ReadOnlyMemory<byte> Value)
{
    /// <summary>The hash of its header.</summary>
    public Hash256 Hash { get; } = Block.Header.Hash();
}
