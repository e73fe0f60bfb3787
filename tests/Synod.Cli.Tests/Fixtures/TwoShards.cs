using Synod.Ledger;
using Synod.Proofs;

namespace Synod.Cli.Tests;

/// <summary>The blocks of a ledger "bank" of two shards, with a transaction across them.</summary>
internal sealed class TwoShards
{
    public static readonly LedgerName Bank = LedgerName.Parse("bank");

    private static readonly Asset Usd = Asset.Parse("USD/2");
    private static readonly TransactionId Id = TransactionId.Parse("t-1");
    private static readonly Transfer Pay = new(On(0, "cash"), On(1, "customer"), new Amount(250));

    private readonly ShardState[] _states = [new(new ShardKey(Bank, 0)), new(new ShardKey(Bank, 1))];
    private readonly BlockDraft[] _drafts;

    public TwoShards()
    {
        _drafts = [.. _states.Select(state => state.Draft(default, 1))];
        for (var shard = 0; shard < 2; shard++)
        {
            _drafts[shard].OpenShard(2, $"example.com/bank/{shard}", new byte[] { 1 });
            Do(shard, new OpenAccount(
                shard == 0 ? Pay.Debit : Pay.Credit, Usd, NormalSide.Credit, Overdraft.Unlimited, Metadata.None));
        }

        Next();
    }

    /// <summary>The blocks of each shard so far.</summary>
    public List<byte[]>[] Blocks { get; } = [[], []];

    /// <summary>An account on one of two shards.</summary>
    public static AccountId On(int shard, string name) => Enumerable.Range(0, 100).Select(i => AccountId.Parse($"{name}{i}"))
        .First(id => Placement.ShardOf(id, 2) == shard);

    /// <summary>Prepares and decides, each in its own block, and returns the decision.</summary>
    public EntryReference Decide()
    {
        var (transfers, assets) = (new TransferList([Pay]), new ValueList<Asset>([Usd]));
        var vote = Do(1, new PrepareTransaction(Id, 0, 1, false, transfers, assets));
        Next();
        var decision = Do(0, new DecideTransaction(
            new SubmitTransaction(Id, transfers, null, Metadata.None, default),
            new Agreement(1, assets, new ValueList<LegVote>([new LegVote(1, vote)]))));
        Next();
        return decision;
    }

    /// <summary>Writes the decision down on the other shard.</summary>
    public void Commit(EntryReference decision)
    {
        Do(1, new CommitHold(Id, 2, decision, new TransferList([Pay])));
        Next();
    }

    /// <summary>Writes one step of a closing on one shard, in a block of its own.</summary>
    public void Close(int shard, bool isSettled)
    {
        Do(shard, new CloseBooks(new Timestamp(1), isSettled));
        Next();
    }

    private EntryReference Do(int shard, Command command)
    {
        Assert.True(_drafts[shard].TryExecute(command, History.Empty, default, out var outcome));
        var leaf = MerkleHash.Leaf(EntryCodec.Encode(_drafts[shard].Effects[^1].Entry));
        return new EntryReference(Assert.IsType<Outcome.Applied>(outcome).Index, leaf);
    }

    private void Next()
    {
        for (var shard = 0; shard < 2; shard++)
        {
            if (!_drafts[shard].IsEmpty)
            {
                Blocks[shard].Add(BlockCodec.Encode(_drafts[shard].Seal()));
                _states[shard].Commit(_drafts[shard]);
                _drafts[shard] = _states[shard].Draft(default, 1);
            }
        }
    }
}
