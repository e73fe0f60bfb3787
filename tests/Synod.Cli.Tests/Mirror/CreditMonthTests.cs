using Synod.Ledger;

namespace Synod.Cli.Tests;

/// <summary>The view <c>credit_months</c> agrees with the ledger.</summary>
public sealed class CreditMonthTests : IAsyncLifetime
{
    private const string Months = """
        select month, giver, given, used, lapsed, outstanding from credit_months order by month, giver nulls first
        """;

    private ClockedBank _bank = null!;

    // The customer has an allowance of 100 for January, and has bought 500.
    public async Task InitializeAsync()
    {
        _bank = await ClockedBank.StartAsync();
        await _bank.RunAsync(
            "account open plans --asset EUR/2 --overdraft unlimited", "account open bank --asset EUR/2 --overdraft unlimited",
            "account open sales --asset EUR/2", "account open credits --asset EUR/2",
            "account open team --asset EUR/2 --overdraft unlimited",
            "transfer --id plan --debit plans --credit credits --amount 1.00 --expires-at 2099-02-01",
            "transfer --id pack --debit bank --credit credits --amount 5.00");
    }

    public async Task DisposeAsync() => await _bank.DisposeAsync();

    [Fact]
    public async Task A_job_that_spans_the_end_of_a_month_counts_when_it_is_posted()
    {
        await _bank.RunAsync("transfer --id early --debit credits --credit sales --amount 0.30");
        await _bank.PassToAsync("2099-01-31T23:59:00");
        await _bank.RunAsync(
            "transfer --id job --debit credits --credit sales --amount 0.50 --pending never",
            "transaction post job --id part --amounts 0.05");
        string[] january = ["2099-01||500|0|0|500", "2099-01|plans|100|35|0|65"];
        await AssertMonthsAsync(january);

        // The allowance keeps the 45 that the job may still need.
        await _bank.PassToAsync("2099-02-01T00:01:00");
        await AssertMonthsAsync([.. january, "2099-02||0|0|0|500", "2099-02|plans|0|0|20|45"]);

        await _bank.RunAsync("transaction post job --amounts 0.35", "transfer --id late --debit credits --credit sales --amount 0.70");
        await AssertMonthsAsync([.. january, "2099-02||0|70|0|430", "2099-02|plans|0|35|30|0"]);

        var guide = await File.ReadAllTextAsync(Checkout.PathOf("docs/guides/mirror.md"));
        var example = guide[guide.IndexOf("-- Each month's usage", StringComparison.Ordinal)..].Split(';')[0];
        Assert.Equal(["2099-01|bank|EUR/2|35|0|0|565", "2099-02|bank|EUR/2|35|30|70|430"], await _bank.QueryAsync(example));
    }

    [Fact]
    public async Task A_reversal_counts_in_the_column_of_its_original()
    {
        await _bank.RunAsync(
            "transfer --id job --debit credits --credit sales --amount 1.50", "transaction reverse job --id refund --amounts 0.70",
            "transaction reverse pack --id back --amounts 2.00");
        await AssertMonthsAsync("2099-01||300|0|0|300", "2099-01|plans|100|80|0|20");

        await _bank.RunAsync("transaction reverse back --id back-undone");
        await AssertMonthsAsync("2099-01||500|0|0|500", "2099-01|plans|100|80|0|20");
    }

    [Fact]
    public async Task The_charged_part_of_a_chargeback_is_permanent_money()
    {
        await _bank.RunAsync(
            "transfer --id job --debit credits --credit sales --amount 0.30", "transaction reverse plan --id chargeback --past-overdraft");
        await AssertMonthsAsync("2099-01||470|0|0|470", "2099-01|plans|30|30|0|0");

        await _bank.RunAsync("transaction reverse chargeback --id won");
        await AssertMonthsAsync("2099-01||500|0|0|500", "2099-01|plans|100|30|0|70");
    }

    [Fact]
    public async Task Money_counts_once_although_it_passes_through_other_accounts()
    {
        await File.WriteAllTextAsync(_bank.PathOf("chat.json"), """
            {"items": [{"submit": {"id": "chat", "transfers": [
              {"debit": "credits", "credit": "team", "amount": "130"}, {"debit": "team", "credit": "sales", "amount": "130"}]}}]}
            """);
        await _bank.RunAsync("batch " + _bank.PathOf("chat.json"));

        await AssertMonthsAsync("2099-01||500|30|0|470", "2099-01|plans|100|100|0|0");
    }

    [Fact]
    public async Task Users_may_say_which_accounts_hold_credit()
    {
        await _bank.RunAsync(
            "account open bob:credits --asset EUR/2", "transfer --id bob --debit bank --credit bob:credits --amount 0.40");
        const string Given = "select given from credit_months where giver is null";
        Assert.Equal(["500"], await _bank.QueryAsync(Given));

        await _bank.QueryAsync("""
            drop view credit_accounts;
            create view credit_accounts as select ledger, id as account from accounts where id like '%credits'
            """);

        Assert.Equal(["540"], await _bank.QueryAsync(Given));
    }

    [Fact]
    public async Task The_mirror_starts_although_only_the_users_can_read_their_credit_accounts()
    {
        // The program sqlite3 has the function regexp, and the mirror's library has not.
        await _bank.QueryAsync("""
            drop view credit_accounts;
            create view credit_accounts as select ledger, id as account from accounts where id regexp 'credits$'
            """);
        await _bank.RunAsync("transfer --id job --debit credits --credit sales --amount 0.30");

        Assert.Equal(["570"], await _bank.QueryAsync("select balance from balances where account = 'credits'"));
    }

    private async Task AssertMonthsAsync(params string[] expected)
    {
        Assert.Equal(expected, await _bank.QueryAsync(Months));

        using var http = new HttpClient { BaseAddress = new Uri(_bank.Url) };
        var client = Patient.Client(http);
        var sales = await client.ReadAccountAsync(LedgerName.Parse("bank"), AccountId.Parse("sales"));
        var credits = await client.ReadAccountAsync(LedgerName.Parse("bank"), AccountId.Parse("credits"));
        Assert.Equal([$"{sales.Balance}|{credits.Balance}"], await _bank.QueryAsync("""
            select (select sum(used) from credit_months), sum(outstanding) from credit_months
            where month = (select max(month) from credit_months)
            """));
    }
}
