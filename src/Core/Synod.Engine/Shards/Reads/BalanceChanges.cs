using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <summary>
/// Finds the effect of events on the balances of their accounts. It reads an account's statement once for all of its events, and asks the
/// index for all accounts together.
/// </summary>
internal static class BalanceChanges
{
    /// <summary>Returns the events that match a filter which asks for balances, with their <see cref="LedgerEvent.Balances"/>.</summary>
    /// <param name="events">Events of the shard, oldest first.</param>
    /// <param name="lapses">The lapses to leave out of the balances. It has noted all the events.</param>
    public static async ValueTask<LedgerEvent[]> AddAsync(
        LedgerEvent[] events, ImmediateLapses lapses, EventFilter filter, ShardReads shard, CancellationToken cancellationToken)
    {
        if (filter is { Crosses: not null, Prefix.Length: > 0 })
        {
            // Most events cross no threshold, and the accounts with the prefix are enough to drop those.
            events = await MatchingAsync(events, filter.HasPrefix);
        }

        return await MatchingAsync(events, _ => true);

        async ValueTask<LedgerEvent[]> MatchingAsync(LedgerEvent[] some, Func<AccountId, bool> isWanted)
        {
            var posted = await ReadAsync(some, isWanted, shard, cancellationToken);
            var changes = some.Zip(posted, (happened, all) => Array.ConvertAll(all, one => lapses.SubtractFrom(one, happened.Place.Index)));
            return
            [
                .. some.Zip(changes)
                    .Where(one => filter.Fits(one.First.Kind, one.Second))
                    .Select(one => one.First with { Balances = new([.. one.Second]) }),
            ];
        }
    }

    // Returns each event's changes. Accounts that its entry did not change on this shard are left out.
    private static async ValueTask<List<BalanceChange[]>> ReadAsync(
        LedgerEvent[] events, Func<AccountId, bool> isWanted, ShardReads shard, CancellationToken cancellationToken)
    {
        var statements = new Dictionary<AccountId, Statement?>();
        var changes = new List<Change[]>(events.Length);
        foreach (var happened in events)
        {
            changes.Add([.. happened.Accounts.Where(isWanted).Select(id => StatementOf(id)?.Want(happened.Place.Index)).OfType<Change>()]);
        }

        // An account needs another round if entries that the filter has left out lie between its events.
        List<Statement> open = [.. statements.Values.OfType<Statement>()];
        while (open.Count > 0)
        {
            var pages = await shard.Index.StatementsAsync(shard.Key, open.ConvertAll(statement => statement.NextPage), cancellationToken);
            foreach (var (statement, lines) in open.Zip(pages))
            {
                statement.Fill(lines);
            }

            open.RemoveAll(statement => statement.IsDone);
        }

        return changes.ConvertAll(ofEvent => ofEvent.Select(change => change.Found).OfType<BalanceChange>().ToArray());

        Statement? StatementOf(AccountId id)
        {
            if (!statements.TryGetValue(id, out var statement))
            {
                statement = shard.Read(s => s.TryGetAccount(id, out var account) ? new Statement(account, s.PlaceOf(id)) : null);
                statements.Add(id, statement);
            }

            return statement;
        }
    }

    /// <summary>An entry's effect on one account.</summary>
    private sealed class Change(ulong entry)
    {
        public ulong Entry => entry;

        /// <summary>Null until it is read, and if the account's statement has no line for the entry.</summary>
        public BalanceChange? Found { get; set; }
    }

    /// <summary>The changes of one account that are still to be read, the newest on top.</summary>
    private sealed class Statement(Account account, int place)
    {
        private readonly Stack<Change> _wanted = new();

        public bool IsDone => _wanted.Count == 0;

        /// <summary>One line for each change, and the line that has the totals before the oldest.</summary>
        public StatementQuery NextPage => new(new AccountRef(account.Id, place), _wanted.Peek().Entry + 1, _wanted.Count + 1);

        /// <summary>Notes an entry that is not older than the earlier ones. Returns null if it is noted already.</summary>
        public Change? Want(ulong entry)
        {
            if (_wanted.TryPeek(out var newest) && newest.Entry == entry)
            {
                return null;
            }

            _wanted.Push(new Change(entry));
            return _wanted.Peek();
        }

        /// <summary>Fills in the changes that the lines of <see cref="NextPage"/> show, which is at least the newest one.</summary>
        public void Fill(IReadOnlyList<StatementLine> lines)
        {
            var hasOlder = lines.Count == NextPage.Limit;

            // The oldest line is of no use without the line before it, unless it is the account's first.
            var usable = hasOlder ? lines.Count - 1 : lines.Count;
            for (var i = 0; i < usable; i++)
            {
                while (_wanted.TryPeek(out var change) && change.Entry >= lines[i].Index)
                {
                    _wanted.Pop();
                    if (change.Entry == lines[i].Index)
                    {
                        change.Found = Between(i + 1 < lines.Count ? lines[i + 1].Totals : default, lines[i].Totals);
                    }
                }
            }

            if (!hasOlder)
            {
                _wanted.Clear();
            }
        }

        private BalanceChange Between(Totals before, Totals after) => new(
            account.Id, account.Asset, before.Balance(account.NormalSide), after.Balance(account.NormalSide),
            (account with { Totals = after }).Free(held: default));
    }
}
