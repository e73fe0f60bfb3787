using System.Net;

namespace Synod.Server.Tests;

/// <content>The permission <c>manage</c>, and the first request of a new key.</content>
public sealed partial class AccessTests
{
    private const string AccountsOfBank = "/v1/ledgers/bank/accounts";

    [Fact]
    public async Task A_manager_changes_accounts_and_can_write_nowhere_else()
    {
        await CreateManagerAsync();

        await ManageAsync(HttpStatusCode.OK, """{"status":"frozen","metadata":{"a":"b"},"debitLimits":[{"per":"day","amount":"5"}]}""");
        await AssertAsync(HttpStatusCode.Created, "manager", HttpMethod.Post, AccountsOfBank, """{"id":"sellers:2","asset":"USD/2"}""");
        await AssertAsync(HttpStatusCode.OK, "manager", HttpMethod.Get, "/v1/ledgers/bank/transactions/t-1");
        await AssertAsync(HttpStatusCode.Forbidden, "manager", HttpMethod.Patch, "/v1/ledgers/other/accounts/a", """{"status":"open"}""");
        foreach (var (id, method, path, hasBody) in await OperationsAsync())
        {
            if (method != HttpMethod.Get && id is not ("CreateLedger" or "OpenAccounts" or "ChangeAccount"))
            {
                var status = await StatusAsync(_keys["manager"], method, path, hasBody ? "{}" : null);
                Assert.Equal((id, HttpStatusCode.Forbidden), (id, status));
            }
        }
    }

    [Fact]
    public async Task A_manager_lowers_an_overdraft_and_cannot_create_a_source_of_money()
    {
        await CreateManagerAsync();
        await AssertAsync(HttpStatusCode.OK, "writer", HttpMethod.Patch, AccountsOfBank + "/sellers:1", """{"overdraft":"100"}""");

        await ManageAsync(HttpStatusCode.Forbidden, """{"overdraft":"101"}""");
        await ManageAsync(HttpStatusCode.Forbidden, """{"overdraft":"unlimited"}""");
        await ManageAsync(HttpStatusCode.Conflict, """{"overdraft":"100","revision":2}""");
        await ManageAsync(HttpStatusCode.OK, """{"overdraft":"50"}""");
        await ManageAsync(HttpStatusCode.Forbidden, """{"overdraft":"100"}""");
        await ManageAsync(HttpStatusCode.OK, """{"overdraft":"0"}""");
        foreach (var terms in new[] { "\"overdraft\":\"1\"", "\"normalSide\":\"debit\"" })
        {
            var accounts = $$"""[{"id":"plain","asset":"USD/2"},{"id":"source","asset":"USD/2",{{terms}}}]""";
            await AssertAsync(HttpStatusCode.Forbidden, "manager", HttpMethod.Post, AccountsOfBank, accounts);
        }

        await AssertAsync(HttpStatusCode.NotFound, "manager", HttpMethod.Get, AccountsOfBank + "/plain");
    }

    [Fact]
    public async Task A_key_that_another_process_has_created_works_at_its_first_request()
    {
        for (var number = 0; number < 5; number++)
        {
            await CreateAsync($"tenant-{number}", "bank/write");

            await AssertAsync(
                HttpStatusCode.Created, $"tenant-{number}", HttpMethod.Post, "/v1/ledgers/bank/transactions",
                Transfer($"first-{number}", "till", "sellers:1"));
        }
    }

    private async Task CreateManagerAsync()
    {
        var created = await AssertAsync(HttpStatusCode.Created, "admin", HttpMethod.Put, "/v1/keys/manager", """{"may":["bank/manage"]}""");
        _keys["manager"] = created.GetProperty("secret").GetString()!;
    }

    private async Task ManageAsync(HttpStatusCode status, string change) =>
        await AssertAsync(status, "manager", HttpMethod.Patch, AccountsOfBank + "/sellers:1", change);
}
