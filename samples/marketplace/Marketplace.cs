using System.Globalization;
using Synod.Client;
using Synod.Ledger;

namespace Market;

/// <summary>The books of a marketplace: buyers pay into its bank account, sellers have wallets, and it keeps a fee of each sale.</summary>
public sealed class Marketplace(ISynodClient ledger)
{
    private const decimal FeeRate = 0.05m;
    private static readonly Asset Euro = Asset.Parse("EUR/2");
    private static readonly AccountId Bank = AccountId.Parse("bank");
    private static readonly AccountId Fees = AccountId.Parse("fees");

    // The first posting opens an account. A seller's wallet never falls below zero, and his debts are what he owes after refunds.
    private static readonly ChartRule[] Chart =
    [
        new("bank") { Asset = Euro, NormalSide = NormalSide.Debit, Overdraft = Overdraft.Unlimited },
        new("fees") { Asset = Euro, Overdraft = Overdraft.Unlimited },
        new("wallets:*") { Asset = Euro, With = ["bank"] },
        new("debts:*") { Asset = Euro, NormalSide = NormalSide.Debit },
    ];

    public static LedgerName Books { get; } = LedgerName.Parse("marketplace");

    public static bool IsWallet(AccountId account) => account.Value.StartsWith("wallets:", StringComparison.Ordinal);

    /// <summary>Opens the books. Only the first start sets the chart, since that replaces the rules that staff have added.</summary>
    public async Task OpenAsync()
    {
        await ledger.CreateLedgerAsync(Books);
        if (await ledger.ReadChartAsync(Books) is { Revision: 0 })
        {
            await ledger.SetChartAsync(Books, Chart, revision: 0);
        }
    }

    public async Task<decimal> CanBePaidOutAsync(string seller) =>
        Euro.ToDecimal((await ledger.FindAccountAsync(Books, WalletOf(seller)))?.Available ?? 0);

    public async Task<decimal> OwesAsync(string seller) =>
        Euro.ToDecimal((await ledger.FindAccountAsync(Books, DebtOf(seller)))?.Balance ?? 0);

    /// <summary>Books a sale. Its order makes it exactly-once, however often the buyer presses the button.</summary>
    public Task SellAsync(string order, string seller, decimal price)
    {
        var fee = decimal.Round(price * FeeRate, Euro.Scale);
        List<Transfer> transfers = [new Transfer(Bank, WalletOf(seller), Euro.ToAmount(price - fee))];
        if (fee > 0)
        {
            transfers.Add(new Transfer(Bank, Fees, Euro.ToAmount(fee)));
        }

        return ledger.SubmitAsync(Books, new SubmitTransaction(TransactionId.Parse(order), transfers));
    }

    /// <summary>Holds the money of a payout while the bank sends it; false if the seller has less.</summary>
    public async Task<bool> HoldPayoutAsync(string payout, string seller, decimal amount)
    {
        try
        {
            await ledger.SubmitAsync(Books, new SubmitTransaction(
                TransactionId.Parse(payout), new Transfer(WalletOf(seller), Bank, Euro.ToAmount(amount)))
            {
                Pending = new PendingTerms(TimeoutSeconds: 7 * 24 * 60 * 60),
            });
            return true;
        }
        catch (SynodProblemException e) when (e.Problem.Code == ProblemCodes.InsufficientFunds)
        {
            return false;
        }
    }

    /// <summary>The bank has sent a payout.</summary>
    public Task PostPayoutAsync(string payout) => ledger.PostAsync(Books, TransactionId.Parse(payout));

    /// <summary>The bank has returned a payout: the seller has the money again.</summary>
    public Task VoidPayoutAsync(string payout) => ledger.VoidAsync(Books, TransactionId.Parse(payout));

    /// <summary>Gives a buyer his money back. What the seller was paid out already, he owes from now on.</summary>
    public async Task RefundAsync(string order, string seller)
    {
        var (refund, sale) = (TransactionId.Parse("refund:" + order), TransactionId.Parse(order));
        if (await ledger.FindTransactionAsync(Books, refund) is not null)
        {
            return;
        }

        try
        {
            await ledger.ReverseAsync(Books, new ReverseTransaction(refund, sale));
        }
        catch (SynodProblemException e) when (e.Problem.Code == ProblemCodes.InsufficientFunds)
        {
            // A loan covers the reversal. A plain transfer to the buyer would leave the sale for staff to refund again.
            var share = await UnrefundedAsync(sale, WalletOf(seller));
            Transfer[] loan = [new(DebtOf(seller), Bank, share), new(Bank, WalletOf(seller), share)];
            Command[] both = [new SubmitTransaction(TransactionId.Parse("loan:" + order), loan), new ReverseTransaction(refund, sale)];
            await ledger.SubmitBatchAsync(Books, both, atomic: true);
        }
    }

    /// <summary>Writes a seller's statement of a month as CSV, oldest line first.</summary>
    public async Task WriteStatementAsync(string seller, DateOnly month, TextWriter csv)
    {
        var first = new DateOnly(month.Year, month.Month, 1);
        var lines = await LinesAsync(WalletOf(seller), first, first.AddMonths(1)).Reverse().ToListAsync();
        await csv.WriteLineAsync("date,transaction,amount,balance");
        foreach (var line in lines)
        {
            await csv.WriteLineAsync(string.Create(
                CultureInfo.InvariantCulture,
                $"{line.Timestamp.ToDateTimeOffset():yyyy-MM-dd},{line.Transaction},{AmountOf(line)},{Euro.ToDecimal(line.Balance)}"));
        }
    }

    /// <summary>The marketplace's earnings on a day. A year-end entry does not touch the bank, and is left out.</summary>
    public async Task<decimal> FeesOfAsync(DateOnly day) =>
        await LinesAsync(Fees, day, day.AddDays(1)).Where(line => line.OtherSide.Contains(Bank)).Select(AmountOf).SumAsync();

    private async Task<Amount> UnrefundedAsync(TransactionId id, AccountId wallet)
    {
        var sale = await ledger.ReadTransactionAsync(Books, id);
        var left = Euro.ToDecimal(sale.Transfers[0].Amount);
        foreach (var reversal in sale.Reversals)
        {
            var refund = await ledger.ReadTransactionAsync(Books, reversal);
            left -= (refund.Resolution?.Transfers ?? refund.Transfers).Where(one => one.Debit == wallet)
                .Sum(one => Euro.ToDecimal(one.Amount));
        }

        return Euro.ToAmount(left);
    }

    private static AccountId WalletOf(string seller) => AccountId.Parse("wallets:" + seller);

    private static AccountId DebtOf(string seller) => AccountId.Parse("debts:" + seller);

    // Credits are what these accounts gain.
    private static decimal AmountOf(StatementItem line) => Euro.ToDecimal(line.CreditPosted - line.DebitPosted);

    // A statement is read from its end. Lines that only hold money, or release it, change no balance.
    private IAsyncEnumerable<StatementItem> LinesAsync(AccountId account, DateOnly from, DateOnly before) => ledger
        .ReadStatementAsync(Books, account)
        .SkipWhile(line => DateOf(line) >= before)
        .TakeWhile(line => DateOf(line) >= from)
        .Where(line => line.CreditPosted != line.DebitPosted);

    private static DateOnly DateOf(StatementItem line) => DateOnly.FromDateTime(line.Timestamp.ToDateTimeOffset().UtcDateTime);
}
