using Synod.Client;
using Synod.Ledger;

namespace Assistant;

/// <summary>The accounts that the ledger of each business has. Its days and months are in UTC.</summary>
public static class Books
{
    public const string Prefix = "business-";

    public static readonly Asset Usd = Asset.Parse("USD/6");
    public static readonly AccountId Bank = AccountId.Parse("bank");
    public static readonly AccountId Allowances = AccountId.Parse("allowances");
    public static readonly AccountId Losses = AccountId.Parse("losses");
    public static readonly AccountId Credits = AccountId.Parse("credits");
    public static readonly AccountId Team = AccountId.Parse("team");
    public static readonly AccountId Usage = AccountId.Parse("revenue:chats");
    public static readonly AccountId Sales = AccountId.Parse("revenue:orders");

    public static readonly LedgerDeclaration Declaration = new()
    {
        Chart =
        [
            new("bank") { Asset = Usd, NormalSide = NormalSide.Debit, Overdraft = Overdraft.Unlimited },
            new("allowances") { Asset = Usd, NormalSide = NormalSide.Debit, Overdraft = Overdraft.Unlimited },
            new("losses") { Asset = Usd, NormalSide = NormalSide.Debit },
            new("credits") { Asset = Usd },
            new("team") { Asset = Usd, Overdraft = Overdraft.Unlimited, DebitLimits = [Cap(LimitPeriod.Month, 20.00m)] },
            new("users:*") { Asset = Usd, Overdraft = Overdraft.Unlimited, DebitLimits = [Cap(LimitPeriod.Day, 5.00m)] },
            new("revenue:*") { Asset = Usd },
        ],
    };

    public static LedgerName Of(int business) => LedgerName.Parse($"{Prefix}{business}");

    public static AccountId UserOf(string user) => AccountId.Parse($"users:{IdPart.Of(user)}");

    private static DebitLimit Cap(LimitPeriod per, decimal dollars) => new(per, Usd.ToAmount(dollars)) { WarnAtPercents = [50, 80, 100] };
}
