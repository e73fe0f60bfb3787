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

    public static AccountId WalletOf(int customer) => AccountId.Parse($"wallets:{customer}");

    public static async Task CreateAsync(ISynodClient ledger)
    {
        await ledger.CreateLedgerAsync(Name);
        await ledger.SetChartAsync(Name,
        [
            new("bank") { Asset = Euro, NormalSide = NormalSide.Debit, Overdraft = Overdraft.Unlimited },
            new("goodwill") { Asset = Euro, NormalSide = NormalSide.Debit },
            new("sales") { Asset = Euro },
            new("wallets:*") { Asset = Euro },
        ]);
    }
}
