using Synod.Ledger;
using static Synod.Engine.Tests.ShardedBank;

namespace Synod.Engine.Tests;

/// <summary>Settles and corrects the order "job" of a <see cref="ShardedBank"/>.</summary>
internal static class Orders
{
    public static readonly TransactionId Job = TransactionId.Parse("job");
    public static readonly PendingTerms Open = new(null);
    public static readonly PendingTerms ForAMinute = new(60);
    public static readonly AccountId World = On(0, 0);
    public static readonly AccountId Wallet = On(0, 1);

    /// <summary>A bank whose wallet has 100 of permanent money.</summary>
    public static async Task<ShardedBank> StartFundedAsync()
    {
        var bank = await StartAsync();
        await bank.DoAsync(Pay("top-up", null, (World, Wallet, 100)));
        return bank;
    }

    public static async Task DoAsync(this ShardedBank bank, Command command) => Assert.Equal("new", Say(await bank.SubmitAsync(command)));

    public static Task CaptureAsync(this ShardedBank bank, string id, ulong amount, string of = "job") =>
        bank.DoAsync(new CapturePending(TransactionId.Parse(id), TransactionId.Parse(of), [new Amount(amount)]));

    public static Task GrantAsync(this ShardedBank bank, string id, AccountId holder, ulong amount, TimeSpan life) =>
        bank.DoAsync(Pay(id, null, (World, holder, amount)) with { Expiries = [new(0, Timestamp.From(bank.Time.GetUtcNow() + life))] });

    public static Task<string> SettleAsync(this ShardedBank bank, ulong price) =>
        bank.SettleAsync(new SettlePending(Job, new Amount(price)));

    public static async Task<string> SettleAsync(this ShardedBank bank, SettlePending settlement) =>
        Say((await new OrderBilling(bank.Ledger).SettleAsync(settlement, default)).Result);

    public static CorrectTransaction CorrectionTo(params (AccountId Debit, AccountId Credit, ulong Amount)[] transfers) =>
        new(Job, Pay("job", null, transfers).Transfers);

    public static Task<string> CorrectAsync(this ShardedBank bank, params (AccountId Debit, AccountId Credit, ulong Amount)[] transfers) =>
        bank.CorrectAsync(CorrectionTo(transfers));

    /// <summary>The results, with spaces between them.</summary>
    public static async Task<string> CorrectAsync(this ShardedBank bank, CorrectTransaction correction) => string.Join(
        ' ', (await new OrderBilling(bank.Ledger).CorrectAsync(correction, preview: false, default)).Select(step => Say(step.Result)));

    /// <summary>An account's balance, and its pending debits after a slash.</summary>
    public static async Task<string> StateAsync(this ShardedBank bank, AccountId id)
    {
        var account = (await bank.Ledger.RunAsync(new FindAccount(id), default))!.Account;
        return $"{account.Totals.Balance(account.NormalSide)}/{account.Totals.DebitsPending}";
    }

    /// <summary>The amounts left of an account's grants, in the order in which they pay.</summary>
    public static async Task<string> GrantsAsync(this ShardedBank bank, AccountId id) =>
        string.Join(' ', (await bank.Ledger.RunAsync(new FindAccount(id), default))!.Grants.Select(grant => grant.Left));
}
