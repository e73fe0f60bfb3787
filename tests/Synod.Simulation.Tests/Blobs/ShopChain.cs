using Synod.Storage.Contract;

namespace Synod.Simulation.Tests;

/// <summary>The blocks of a shop as an index gets them: each payment has a fee, a reference and two pairs of metadata.</summary>
/// <param name="customers">The number of accounts that pay, in turn.</param>
internal sealed class ShopChain(int customers)
{
    private readonly MerkleFrontier _tree = new();
    private readonly AccountRef[] _accounts =
        [.. Enumerable.Range(0, customers + 2).Select(place => new AccountRef(AccountId.Parse($"a-{place}"), place))];

    /// <summary>All accounts. The first two are in every payment.</summary>
    public AccountRef[] Accounts => _accounts;

    public ulong Height { get; private set; }

    public ulong Size => _tree.Size;

    public static TransactionId IdOf(ulong payment) => TransactionId.Parse($"order-{payment}");

    /// <summary>Appends blocks.</summary>
    public async Task GrowAsync(IShardIndex index, int blocks, int payments = 1)
    {
        for (var i = 0; i < blocks; i++)
        {
            await index.AppendAsync(Sample.Shard, Next(payments), default);
        }
    }

    /// <summary>Saves a snapshot of the size of a real one.</summary>
    public ValueTask SaveAsync(IShardIndex index) =>
        index.SaveSnapshotAsync(Sample.Shard, Height, new byte[40 * _accounts.Length], default);

    public IndexedBlock Next(int payments)
    {
        var entries = Enumerable.Range(0, payments).Select(i => Size + (ulong)i).ToArray();
        var row = Sample.Row(++Height) with { FirstIndex = Size, EntryCount = payments };
        return new IndexedBlock(
            row, [.. entries.Select(entry => new TransactionFact(IdOf(entry), TransactionFactKind.Created, entry))],
            [.. entries.Select(LinesOf)], _tree.Append([.. entries.Select(_ => row.Hash)]))
        {
            Terms = [.. entries.SelectMany(TermsOf)],
        };
    }

    private static TermFact[] TermsOf(ulong entry) =>
        [new(new($"ref {entry}"), entry), new(new($"order {entry}"), entry), new(new("web"), entry)];

    private EntryLines LinesOf(ulong entry) => new(
        entry,
        Array.ConvertAll(
            [_accounts[0], _accounts[1], _accounts[2 + (entry % (ulong)customers)]],
            account => new AccountTotals(account.Id, account.Place, Sample.Totals(entry, 0))));
}
