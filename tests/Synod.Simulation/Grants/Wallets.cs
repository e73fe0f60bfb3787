using System.Numerics;
using Synod.Ledger;

namespace Synod.Simulation;

/// <summary>The accounts of a run with grants, and the money that its requests are meant to leave on them.</summary>
internal sealed class Wallets
{
    private readonly ShardLayout _layout;
    private readonly List<AccountId> _givers = [];
    private readonly Dictionary<TransactionId, SubmitTransaction> _fundings = [];
    private readonly HashSet<TransactionId> _reversals = [];
    private int _names;

    /// <param name="layout">Where accounts are.</param>
    /// <param name="random">The run's chance.</param>
    /// <param name="start">The time at which the run begins.</param>
    public Wallets(ShardLayout layout, SimRandom random, DateTimeOffset start)
    {
        _layout = layout;
        AfterTheRun = Timestamp.From(start + TimeSpan.FromDays(1));
        var home = random.Below(layout.Shards);
        (Bank, Shop) = (NewName("bank", random.Below(layout.Shards)), NewName("shop", random.Below(layout.Shards)));
        Holders = [NewName("wallet", home), NewName("wallet", home), NewName("wallet", random.Below(layout.Shards))];
        Openings =
        [
            .. new[] { Bank, Shop }.Concat(Holders.Select(NewGiver)).Select(id => Opening(id, Overdraft.Unlimited)),
            .. Holders.Select(id => Opening(id, new Overdraft(new Amount(random.Pick([0ul, 0ul, 30ul]))))),
        ];
    }

    /// <summary>Pays for top-ups.</summary>
    public AccountId Bank { get; }

    /// <summary>Gets most payments.</summary>
    public AccountId Shop { get; }

    /// <summary>The accounts that get grants. The first two are on one shard.</summary>
    public IReadOnlyList<AccountId> Holders { get; }

    /// <summary>One for each holder, on its shard, and then those that were added.</summary>
    public IReadOnlyList<AccountId> Givers => _givers;

    public IReadOnlyList<OpenAccount> Openings { get; }

    /// <summary>Grants that expire from this time on outlast the run. All others expire within seconds.</summary>
    public Timestamp AfterTheRun { get; }

    public static OpenAccount Opening(AccountId id, Overdraft overdraft) => new(id, Asset.Parse("USD/2")) { Overdraft = overdraft };

    /// <summary>Names one more giver on a holder's shard.</summary>
    public AccountId NewGiver(AccountId holder)
    {
        _givers.Add(NewName("giver", _layout.ShardOf(holder)));
        return _givers[^1];
    }

    /// <summary>Notes a top-up or a grant before it is sent.</summary>
    public SubmitTransaction Note(SubmitTransaction funding)
    {
        _fundings[funding.Id] = funding;
        return funding;
    }

    /// <summary>Notes the reversal of a noted transaction before it is sent.</summary>
    public ReverseTransaction Note(ReverseTransaction reversal)
    {
        _reversals.Add(reversal.Id);
        return reversal;
    }

    /// <summary>True for a top-up or a grant.</summary>
    public bool IsFunding(TransactionId id) => _fundings.ContainsKey(id);

    /// <summary>True for a top-up, a grant, and their reversals at any depth. The end of a run undoes all other transactions.</summary>
    public bool IsNoted(TransactionId id) => IsFunding(id) || _reversals.Contains(id);

    /// <summary>
    /// An account's balance once all payments are undone and all due grants have lapsed. It follows from the requests, the amounts of their
    /// reversals, and the last expiry of each grant. No draw, charge or lapse counts.
    /// </summary>
    /// <param name="account">The account.</param>
    /// <param name="chosen">The entries of all shards, each shard's in order.</param>
    public BigInteger FinalBalanceOf(AccountId account, IReadOnlyList<Entry> chosen)
    {
        var noted = chosen.OfType<TransactionPosted>().Where(one => IsNoted(one.Id)).ToDictionary(one => one.Id);
        var scheduled = chosen.OfType<PendingPosted>().Where(one => IsFunding(one.Id)).ToDictionary(one => one.Id);
        var moves = noted.Keys.Concat(scheduled.Keys).SelectMany(MovesOf);
        var balance = BigInteger.Zero;
        foreach (var (debit, credit, amount) in moves.Where(move => move.Lasts).Select(move => move.Transfer))
        {
            balance += credit == account ? amount.Value : UInt128.Zero;
            balance -= debit == account ? amount.Value : UInt128.Zero;
        }

        return balance;

        IEnumerable<Move> MovesOf(TransactionId id)
        {
            if (noted.GetValueOrDefault(id)?.Reverses is not { } original)
            {
                var transfers = scheduled.GetValueOrDefault(id)?.Transfers ?? _fundings[id].Transfers;
                return transfers.Select((transfer, i) => new Move(transfer, Lasts(_fundings[id], i, chosen)));
            }

            var amounts = noted[id].Additions?.Refund?.Now;
            return MovesOf(original).Select((move, i) => move.Reversed(amounts?[i] ?? move.Transfer.Amount))
                .Where(move => !move.Transfer.Amount.IsZero);
        }
    }

    private bool Lasts(SubmitTransaction funding, int transfer, IReadOnlyList<Entry> chosen)
    {
        if (funding.Expiries?.Where(expiry => expiry.Transfer == transfer).ToArray() is not [var given])
        {
            return true;
        }

        var grant = new ChangedGrant(funding.Transfers[transfer].Credit, given.ExpiresAt, funding.Transfers[transfer].Debit);
        var last = chosen.OfType<GrantExpiryChanged>().LastOrDefault(change => change.Id == funding.Id && change.Grants.Contains(grant));
        return (last?.ExpiresAt ?? given.ExpiresAt) >= AfterTheRun;
    }

    private AccountId NewName(string kind, int shard) =>
        AccountId.Parse($"w{++_names}:{kind}") is var id && _layout.ShardOf(id) == shard ? id : NewName(kind, shard);

    /// <param name="Transfer">A transfer of a noted transaction.</param>
    /// <param name="Lasts">False if it gives, reverses or restores a grant that expires during the run.</param>
    private sealed record Move(Transfer Transfer, bool Lasts)
    {
        public Move Reversed(Amount amount) => new(new Transfer(Transfer.Credit, Transfer.Debit, amount), Lasts);
    }
}
