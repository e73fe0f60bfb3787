using Synod.Ledger;

namespace Synod.Engine.Tests;

/// <summary>Filters make a search cheaper, and never change its result.</summary>
public class AccountSearchTests
{
    [Fact]
    public async Task A_request_reads_ten_thousand_accounts_and_later_ones_skip_them()
    {
        await using var machine = new Machine { Options = Machine.Patient };
        var server = await machine.StartAsync();
        await server.CreateLedgerAsync(Machine.Bank, 1, default);
        foreach (var numbers in Enumerable.Range(0, 10_100).Reverse().Chunk(2_000))
        {
            await machine.SubmitAsync(server, [.. numbers.Select(i => Open(i, i == 10_050 ? "Lovelace" : "Babbage"))]);
        }

        var search = new ListAccounts(new AccountFilter("", null) { Text = "lovelace" }, null, 10);
        var (first, second) = (await server.RunAsync(Machine.Bank, search, default), await server.RunAsync(Machine.Bank, search, default));

        Assert.Equal((0, "09999"), (first.Accounts.Count, first.Next?.Value));
        Assert.Equal(("10050", null), (Assert.Single(second.Accounts).Account.Id.Value, second.Next?.Value));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task Pages_have_what_a_plain_scan_finds_while_metadata_changes(int shards)
    {
        await using var machine = new Machine { Options = Machine.Patient };
        var (server, random) = (await machine.StartAsync(), new Random(shards));
        await server.CreateLedgerAsync(Machine.Bank, shards, default);
        var accounts = Enumerable.Range(0, 300).Select(i => Open(i, Word(random.Next(9)))).ToArray();
        await machine.SubmitAsync(server, accounts);
        for (var round = 0; round < 60; round++)
        {
            var (changed, text, limit) = (random.Next(accounts.Length), Word(random.Next(1, 6)), random.Next(1, 30));
            accounts[changed] = Open(changed, Word(2) + text);
            await machine.SubmitAsync(server, [new ChangeAccount(accounts[changed].Id, null) { Metadata = accounts[changed].Metadata }]);

            var (found, page) = (new List<AccountId>(), new AccountList([], null));
            do
            {
                page = await server.RunAsync(Machine.Bank, new ListAccounts(new("", null) { Text = text }, page.Next, limit), default);
                found.AddRange(page.Accounts.Select(listed => listed.Account.Id));
            }
            while (page.Next is not null);

            Assert.Equal(
                from account in accounts
                where account.Metadata.Pairs.Select(pair => pair.Value).Append(account.Id.Value)
                    .Any(value => value.Contains(text, StringComparison.OrdinalIgnoreCase))
                select account.Id,
                found);
        }

        string Word(int length) => new(random.GetItems("aAbžŽ1".AsSpan(), length));
    }

    private static OpenAccount Open(int number, string name)
    {
        Assert.True(Metadata.TryCreate(name.Length == 0 ? [] : [new("name", name)], out var metadata, out _));
        return Machine.Open($"{number:D5}", Overdraft.None) with { Metadata = metadata };
    }
}
