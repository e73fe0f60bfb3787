using Synod.Engine.Ports;
using Synod.Ledger;
using Synod.Proofs;
using Synod.Runtime;

namespace Synod.Simulation;

/// <summary>Asks an index questions about the blocks of a holder's state, and compares the answers with the chain.</summary>
/// <remarks>The index may be ahead of the state. Where a later block can change an answer, it must lie between the two.</remarks>
internal sealed class IndexChecker(MadeChain chain, SimRandom random)
{
    private static readonly ShardKey Shard = MadeChain.Shard;

    public static void Require(bool condition, string checker, string otherwise)
    {
        if (!condition)
        {
            throw new SimulationFailedException(checker, otherwise);
        }
    }

    /// <summary>Looks up ids as a leader does before it books a payment.</summary>
    public async Task RequireKnownAsync(IShardIndex index, ulong height, int count)
    {
        var known = chain.Created.FindAll(fact => fact.Index < chain.SizeAt(height));
        TransactionId[] ids =
        [
            .. Enumerable.Range(0, known.Count == 0 ? 0 : count).Select(_ => random.Pick(known).Id),
            TransactionId.Parse($"copy-{random.Below(20)}"),
        ];
        var found = await index.FindTransactionsAsync(Shard, ids, default);
        Require(!found.ContainsKey(ids[^1]), Checkers.IndexFollowsTheChain, $"'{ids[^1]}' of another chain is taken for known.");
        foreach (var id in ids[..^1])
        {
            Require(found.ContainsKey(id), Checkers.AcknowledgedOnce, $"'{id}' looks new at block {height}, and would be booked twice.");
        }

        var aborts = await index.FindAbortsAsync(Shard, ids, default);
        foreach (var id in ids[..^1])
        {
            var facts = chain.UpTo(chain.Height).SelectMany(block => block.Transactions).Where(fact => fact.Id == id).ToArray();
            var (place, abort) = (found[id], aborts.TryGetValue(id, out var at) ? at : (ulong?)null);
            ulong?[] newest = [place.Creation, place.Resolution, place.ReversedBy, abort, place.Changed];
            foreach (var (kind, entry) in newest.Index())
            {
                var entries = facts.Where(fact => (int)fact.Kind == kind).Select(fact => (ulong?)fact.Index).ToArray();
                Require(
                    entry == entries.LastOrDefault(one => one < chain.SizeAt(height))
                    || (entry >= chain.SizeAt(height) && entries.Contains(entry)),
                    Checkers.IndexFollowsTheChain, $"'{id}' has a wrong {(TransactionFactKind)kind} at block {height}: {entry}.");
            }
        }
    }

    /// <summary>Asks one question about history.</summary>
    public Task RequireHistoryAsync(IShardIndex index, ulong height)
    {
        var size = chain.SizeAt(height);
        var (account, entry) = (random.Pick([MadeChain.Accounts[0], random.Pick(MadeChain.Accounts)]), (ulong)random.Below((int)size));
        var (before, limit) = (random.Pick([size, entry]), random.Pick([1, 7, 100]));
        var date = new DatedPlace(new Timestamp(random.Between(0, MadeChain.Dates)), entry);
        var accounts = MadeChain.Accounts[..random.Pick([3, MadeChain.Accounts.Length])];
        return random.Below(8) switch
        {
            0 => SameAsync<StatementLine>("statement", async of => await of.StatementAsync(Shard, account, before, limit, default)),
            1 => SameAsync<Totals>("sum", async of => await of.TotalsAsync(Shard, accounts, before, default)),
            2 => SameAsync<Correction>(
                "correction", async of => (await of.CorrectionsAsync(Shard, account, date, size, limit, default)).Newest),
            3 => SameAsync("dated balance", async of =>
                (await of.SumCorrectionsAsync(Shard, accounts, date, size, default)).Select(sum => sum.Debits)),
            4 => SameAsync("block", async of => new[]
            {
                await of.BlockOfEntryAsync(Shard, entry, default),
                await of.BlockAtAsync(Shard, new Timestamp((long)(entry % (10 * height))), default),
                await of.BlockAsync(Shard, 1 + (entry % height), default),
            }.Select(row => row is null ? null : row with { Checkpoint = "" })),
            5 => SameAsync("tile", async of =>
                (await of.TileAsync(Shard, new TileId(0, entry / TileId.Width), default) ?? []).Take(1 + (int)(entry % TileId.Width))),
            _ => RequireFoundAsync(index, height, random.Pick(MadeChain.Tags)),
        };

        async Task SameAsync<T>(string what, Func<IShardIndex, Task<IEnumerable<T>>> ask) => Require(
            (await ask(index)).SequenceEqual(await ask(chain.Model)),
            what == "dated balance" ? Checkers.PastAddsUp : Checkers.IndexFollowsTheChain, $"A {what} at block {height} is wrong.");
    }

    /// <summary>Searches for a term.</summary>
    public async Task RequireFoundAsync(IShardIndex index, ulong height, SearchTerm term)
    {
        var found = (await index.FindEntriesAsync(Shard, term, chain.SizeAt(height), int.MaxValue, default)).Entries;
        Require(
            !EntriesUpTo(height).Except(found).Any() && !found.Except(EntriesUpTo(chain.Height)).Any(),
            Checkers.IndexFollowsTheChain, $"The search for '{term.Text}' at block {height} has wrong results.");

        IEnumerable<ulong> EntriesUpTo(ulong last) =>
            chain.UpTo(last).SelectMany(block => block.Terms).Where(fact => fact.Term == term).Select(fact => fact.Index);
    }
}
