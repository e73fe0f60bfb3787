using Synod.Client;
using Synod.Ledger;

namespace WebShop;

/// <summary>The shop's ledger and its accounts.</summary>
public static class Books
{
    public static readonly LedgerName Name = LedgerName.Parse("shop");
    public static readonly Asset Euro = Asset.Parse("EUR/2");
    public static readonly AccountId Bank = AccountId.Parse("bank");
    public static readonly AccountId Sales = AccountId.Parse("sales");

    public static readonly LedgerDeclaration Ledger = new(Name)
    {
        Chart =
        [
            new("bank") { Asset = Euro, NormalSide = NormalSide.Debit, Overdraft = Overdraft.Unlimited },
            new("equity") { Asset = Euro, Overdraft = Overdraft.Unlimited },
            new("expenses:*") { Asset = Euro, NormalSide = NormalSide.Debit, Overdraft = Overdraft.Unlimited },
            new("sales") { Asset = Euro, Overdraft = Overdraft.Unlimited },
            new("wallets:*") { Asset = Euro },
        ],
    };

    public static AccountId WalletOf(int customer) => AccountId.Parse($"wallets:{customer}");

    public static decimal SalesOf(IEnumerable<Transfer> transfers) =>
        transfers.Sum(one => Euro.ToDecimal(one.Amount) * (one.Credit == Sales ? 1 : one.Debit == Sales ? -1 : 0));
}
