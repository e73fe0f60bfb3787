using Synod.Client;
using Synod.Ledger;

namespace GiftCards;

public static class Books
{
    public static readonly LedgerName Name = LedgerName.Parse("shop");
    public static readonly Asset Euro = Asset.Parse("EUR/2");
    public static readonly AccountId Bank = AccountId.Parse("bank");
    public static readonly AccountId Gifts = AccountId.Parse("gifts");
    public static readonly AccountId Sales = AccountId.Parse("sales");

    public static readonly LedgerDeclaration Declaration = new(Name)
    {
        Chart =
        [
            new("bank") { Asset = Euro, NormalSide = NormalSide.Debit, Overdraft = Overdraft.Unlimited },
            new("gifts") { Asset = Euro, NormalSide = NormalSide.Debit, Overdraft = Overdraft.Unlimited },
            new("sales") { Asset = Euro, Overdraft = Overdraft.Unlimited },
            new("cards:*") { Asset = Euro },
        ],
    };
}
