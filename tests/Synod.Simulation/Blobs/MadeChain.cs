using System.Text;
using Synod.Engine.Ports;
using Synod.Ledger;
using Synod.Proofs;
using Synod.Runtime;
using Synod.Storage.Memory;

namespace Synod.Simulation;

/// <summary>The chosen blocks of one shard as an index gets them, with all kinds of records, and a model of that index.</summary>
/// <param name="name">Two chains with different names have no block and no id in common.</param>
/// <param name="random">Draws the blocks.</param>
internal sealed class MadeChain(string name, SimRandom random)
{
    /// <summary>The number of different dates of corrections.</summary>
    public const int Dates = 50;

    private readonly List<IndexedBlock> _blocks = [];
    private readonly MerkleFrontier _tree = new();

    public static ShardKey Shard { get; } = new(LedgerName.Parse("bank"), 0);

    public static AccountRef[] Accounts { get; } =
        [.. Enumerable.Range(0, 36).Select(place => new AccountRef(AccountId.Parse($"a-{place}"), place))];

    /// <summary>The search terms that many entries have. They are never erased.</summary>
    public static SearchTerm[] Tags { get; } = [new("tag 1"), new("tag 2"), new("tag 3")];

    public MemoryShardIndex Model { get; } = new();

    /// <summary>The transactions, in the order of their creation.</summary>
    public List<TransactionFact> Created { get; } = [];

    /// <summary>The search terms that only one entry has, and that no erasure has begun with.</summary>
    public List<TermFact> Names { get; } = [];

    public ulong Height => (ulong)_blocks.Count;

    public IndexedBlock this[ulong height] => _blocks[(int)height - 1];

    /// <summary>The number of entries up to a block.</summary>
    public ulong SizeAt(ulong height) => height == 0 ? 0 : this[height].Row.FirstIndex + (ulong)this[height].Row.EntryCount;

    /// <summary>The blocks up to a height.</summary>
    public IEnumerable<IndexedBlock> UpTo(ulong height) => _blocks.Take((int)height);

    /// <summary>The bytes that stand for the state after a block.</summary>
    public byte[] SnapshotAt(ulong height, int length = 300)
    {
        var bytes = new byte[length];
        new SimRandom(BitConverter.ToUInt64(this[height].Row.Hash.ToArray())).Fill(bytes);
        BitConverter.TryWriteBytes(bytes, height);
        return bytes;
    }

    /// <summary>Removes a search term from its block, as an erasure of the votes does.</summary>
    public void Erase(TermFact term)
    {
        var at = _blocks.FindIndex(block => block.Terms.Contains(term));
        _blocks[at] = _blocks[at] with { Terms = [.. _blocks[at].Terms.Where(other => other != term)] };
    }

    /// <summary>Adds a block.</summary>
    public void Grow()
    {
        var (height, first, earlier) = (Height + 1, SizeAt(Height), Created.Count);
        var row = new BlockRow(height, HashOf($"block {height}"), first, random.Between(1, 6), new Timestamp(10 * (long)height), "signed");
        (List<TransactionFact> Facts, List<EntryLines> Lines, List<TermFact> Terms, List<Correction> Past) block = ([], [], [], []);
        foreach (var entry in Enumerable.Range(0, row.EntryCount).Select(i => first + (ulong)i))
        {
            if (earlier > 0 && random.Chance(0.3))
            {
                var (id, _, creation) = Created[random.Below(earlier)];
                block.Facts.Add(new TransactionFact(id, (TransactionFactKind)random.Between(1, 4), entry));

                // A change of metadata gives a term to an older entry.
                block.Terms.Add(new TermFact(random.Pick(Tags), creation));
                continue;
            }

            Created.Add(new TransactionFact(TransactionId.Parse($"{name}-{entry}"), TransactionFactKind.Created, entry));
            Names.Add(new TermFact(new SearchTerm($"name {entry}"), entry));
            block.Facts.Add(Created[^1]);
            block.Terms.Add(Names[^1]);
            AddLines(entry, block.Lines, block.Past);
        }

        var tiles = _tree.Append([.. Enumerable.Range(0, row.EntryCount).Select(i => HashOf($"leaf {first + (ulong)i}"))]);
        _blocks.Add(new IndexedBlock(row, block.Facts, block.Lines, tiles) { Terms = block.Terms, Corrections = block.Past });
        Model.AppendAsync(Shard, _blocks[^1], default).AsTask().Wait();
    }

    private Hash256 HashOf(string text) => Hash256.Of(Encoding.ASCII.GetBytes($"{name} {text}"));

    // The first account is in every transaction.
    private void AddLines(ulong entry, List<EntryLines> lines, List<Correction> past)
    {
        AccountRef[] accounts = [Accounts[0], Accounts[random.Between(1, Accounts.Length - 1)]];
        var totals = new Totals(new Amount(entry), new Amount(random.Next()), Amount.Zero, Amount.Zero);
        lines.Add(new EntryLines(entry, Array.ConvertAll(accounts, account => new AccountTotals(account.Id, account.Place, totals))));
        foreach (var account in accounts.Where(_ => random.Chance(0.3)))
        {
            var date = new DatedPlace(new Timestamp(random.Below(Dates)), entry);
            past.Add(new Correction(account.Place, date, IsTakenBack: false, new Amount(entry + 1), Amount.Zero));
        }
    }
}
