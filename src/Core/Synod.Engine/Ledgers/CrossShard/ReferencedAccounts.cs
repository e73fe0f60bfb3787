using Synod.Engine.Ports;
using Synod.Engine.Shards;

namespace Synod.Engine.Ledgers;

/// <summary>
/// The accounts of the transactions that a batch's commands act on. A refund, post, capture, void or replacement changes their balances,
/// but names only the transaction.
/// </summary>
internal sealed class ReferencedAccounts
{
    // Bounds the memory, since each of a batch's thousands of commands may act on a transaction with 1,000 transfers.
    private const int MaxAccounts = 1 << 16;

    private readonly Dictionary<TransactionId, HashSet<AccountId>> _byTransaction = [];
    private int _count;

    private ReferencedAccounts()
    {
    }

    /// <summary>Knows the accounts of no transaction.</summary>
    public static ReferencedAccounts Unknown { get; } = new();

    private bool IsTooLarge => _count > MaxAccounts;

    /// <summary>
    /// Finds the accounts on the shards, and in the commands that create such transactions. Returns <see cref="Unknown"/> if a shard
    /// cannot be read, or if there are too many accounts.
    /// </summary>
    public static async ValueTask<ReferencedAccounts> FindAsync(
        IReadOnlyList<Command> commands, TransactionRouter router, IReadOnlyList<IShard> shards, CancellationToken cancellationToken)
    {
        var referenced = commands.Select(ReferenceOf).OfType<TransactionId>().ToHashSet();
        if (referenced.Count == 0)
        {
            return Unknown;
        }

        var found = new ReferencedAccounts();
        try
        {
            await found.AddStoredAsync(await router.FindHoldersAsync([.. referenced], cancellationToken), shards, cancellationToken);
        }
        catch (Exception e) when (e is UnavailableException or StoreException or NoQuorumException)
        {
            // Commands of the batch may have taken effect, so their results must still be returned.
            return Unknown;
        }

        found.AddCreated(commands, referenced);
        return found.IsTooLarge ? Unknown : found;
    }

    /// <summary>The accounts of the transaction that a command acts on; empty if it acts on none, and null if they are unknown.</summary>
    public IEnumerable<AccountId>? Of(Command command) =>
        ReferenceOf(command) is { } id ? _byTransaction.GetValueOrDefault(id) : Enumerable.Empty<AccountId>();

    // A change of metadata touches no balance.
    private static TransactionId? ReferenceOf(Command command) => command is ChangeMetadata ? null : TransactionRouter.ReferenceOf(command);

    private static IEnumerable<AccountId> AccountsIn(IEnumerable<Transfer> transfers) =>
        transfers.SelectMany(transfer => new[] { transfer.Debit, transfer.Credit });

    private async Task AddStoredAsync(
        Dictionary<TransactionId, int> holders, IReadOnlyList<IShard> shards, CancellationToken cancellationToken)
    {
        foreach (var home in holders.GroupBy(holder => holder.Value, holder => holder.Key))
        {
            foreach (var ids in home.Chunk(FindOriginals.MaxIds).TakeWhile(_ => !IsTooLarge))
            {
                var stored = await shards[home.Key].RunAsync(new FindOriginals(ids), cancellationToken);
                foreach (var view in stored.Transactions)
                {
                    Add(view.Creation.Id, AccountsIn(view.Creation.Transfers));
                }
            }
        }
    }

    private void AddCreated(IReadOnlyList<Command> commands, HashSet<TransactionId> referenced)
    {
        foreach (var command in commands.TakeWhile(_ => !IsTooLarge))
        {
            if (TransactionRouter.NewId(command) is not { } id || !referenced.Contains(id))
            {
                continue;
            }

            // A refund or a capture has the accounts of the transaction that it acts on.
            var accounts = command is SubmitTransaction submit ? AccountsIn(submit.Transfers) : Of(command);
            if (accounts is not null)
            {
                Add(id, accounts);
            }
        }
    }

    private void Add(TransactionId id, IEnumerable<AccountId> accounts)
    {
        if (!_byTransaction.TryGetValue(id, out var known))
        {
            known = [];
            _byTransaction.Add(id, known);
        }

        var before = known.Count;
        known.UnionWith(accounts);
        _count += known.Count - before;
    }
}
