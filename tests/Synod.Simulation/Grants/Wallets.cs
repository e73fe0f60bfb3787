using System.Numerics;
using Synod.Ledger;

namespace Synod.Simulation;

/// <summary>The accounts of a run with grants, and the money that its requests are meant to leave on them.</summary>
internal sealed class Wallets
{
    private readonly ShardLayout _layout;
    private readonly List<AccountId> _givers = [];
    private readonly Dictionary<TransactionId, SubmitTransaction> _fundings = [];

    // For each funding and each reversal of one, its transfers that no lapse undoes.
    private readonly Dictionary<TransactionId, Transfer[]> _lasting = [];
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
        _lasting[funding.Id] = [.. funding.Transfers.Where((_, i) => Lasts(funding, i))];
        return funding;
    }

    /// <summary>Notes the reversal of a top-up or a grant before it is sent. It must name its amounts.</summary>
    public ReverseTransaction Note(ReverseTransaction reversal)
    {
        var funding = _fundings[reversal.Reverses];
        _lasting[reversal.Id] =
            [.. funding.Transfers.Zip(reversal.Amounts!, (one, part) => new Transfer(one.Credit, one.Debit, part))
                .Where((_, i) => Lasts(funding, i))];
        return reversal;
    }

    /// <summary>True for a top-up or a grant.</summary>
    public bool IsFunding(TransactionId id) => _fundings.ContainsKey(id);

    /// <summary>True for a top-up, a grant, or a reversal of one.</summary>
    public bool IsNoted(TransactionId id) => _lasting.ContainsKey(id);

    /// <summary>An account's balance once all payments are undone and all due grants have lapsed, from the requests alone.</summary>
    /// <param name="account">The account.</param>
    /// <param name="accepted">The transactions that the ledger has accepted.</param>
    public BigInteger FinalBalanceOf(AccountId account, IEnumerable<TransactionId> accepted) => accepted
        .SelectMany(id => _lasting.GetValueOrDefault(id, []))
        .Where(one => one.Credit == account || one.Debit == account)
        .Aggregate(BigInteger.Zero, (sum, one) => one.Credit == account ? sum + one.Amount.Value : sum - one.Amount.Value);

    private bool Lasts(SubmitTransaction funding, int transfer) =>
        funding.Expiries?.Any(expiry => expiry.Transfer == transfer && expiry.ExpiresAt < AfterTheRun) != true;

    private AccountId NewName(string kind, int shard) =>
        AccountId.Parse($"w{++_names}:{kind}") is var id && _layout.ShardOf(id) == shard ? id : NewName(kind, shard);
}
