namespace Synod.Cli.Tests;

/// <summary>Databases whose addresses are in the plan of acceptors, and their copies.</summary>
[Trait("Tier", "Long")]
public class PostgresAddressTests
{
    [FactIf(Has.Postgres)]
    public async Task A_lone_acceptor_is_used_where_it_was_named()
    {
        await using var server = await PostgresServer.CreateAsync();
        await using var bank = new PostgresBank(server.Url);
        await bank.OpenAsync();
        var moved = server.NewUrl();
        await bank.RunAsync($"acceptors replace 1 --at {moved}");
        await bank.StopAsync();
        await using var copy = await server.CopyAsync();
        await copy.StartAsync();
        bank.Stores = [moved.Replace(server.Url, copy.Url)];
        var count = $"select count(*) from {moved.Split('=')[^1]}.vote";
        var votes = await server.SqlAsync(count);

        await bank.StartAsync();
        await bank.PayAsync("next");
        await bank.RunAsync("key create drill --may administer");
        await bank.StopAsync();

        Assert.Equal(votes, await server.SqlAsync(count));
        var rename = $"acceptors rename 2 --at {bank.Stores[0]}";
        await bank.RunAsync(rename, "one of the two is a copy", ExitCode.Refused);
        await server.StopAsync();
        await bank.RunAsync("audit");
        await bank.RunAsync("acceptors replace 2 --no-wait", "synod acceptors rename 2", ExitCode.Refused);
        await bank.RunAsync(rename);
        await bank.RunAsync("acceptors replace 2 --no-wait");
    }

    [FactIf(Has.Postgres)]
    public async Task A_copy_of_one_of_three_databases_does_not_lead_to_the_others()
    {
        await using var server = await PostgresServer.CreateAsync();
        await using var bank = new PostgresBank(server.Url);
        await bank.OpenAsync();
        await bank.RunAsync($"acceptors add --at {server.NewUrl()} --at {server.NewUrl()}");
        await using var copy = await server.CopyAsync();
        await copy.StartAsync();
        bank.Stores = [copy.Url];

        await bank.RunAsync("key create drill --may administer", "may be a copy", ExitCode.Usage);
        await bank.RunAsync($"acceptors rename 1 --at {copy.Url}", "may be a copy", ExitCode.Usage);
    }

    [FactIf(Has.Postgres)]
    public async Task An_older_copy_of_an_original_acceptor_does_not_vote_in_its_place()
    {
        await using var server = await PostgresServer.CreateAsync();
        await using var bank = new PostgresBank(server.Url, server.NewUrl(), server.Url + "?schema=third");
        await bank.OpenAsync();
        await using var copy = await server.CopyAsync();
        await copy.StartAsync();
        await bank.PayAsync("later");
        await bank.StopAsync();
        await server.SqlAsync("update third.guard set marked = now()");
        bank.Stores[0] = copy.Url;

        await bank.AssertNoStartAsync("is noted in");
        await bank.RunAsync("key create drill --may administer", code: ExitCode.Unavailable);
        await bank.RunAsync($"acceptors rename 1 --at {copy.Url}", "is noted in", ExitCode.Refused);

        bank.Stores[0] = server.Url;
        await bank.StartAsync();
        Assert.True(await bank.HasAsync("later"));
    }

    [FactIf(Has.Postgres)]
    public async Task A_refused_password_does_not_show_that_an_acceptor_has_moved()
    {
        await using var server = await PostgresServer.CreateAsync();
        await using var bank = new PostgresBank(server.Url, server.NewUrl(), server.NewUrl());
        await bank.OpenAsync();
        await bank.StopAsync();
        await using var copy = await server.CopyAsync();
        await copy.StartAsync();
        var rename = $"acceptors rename 1 --at {copy.Url}";

        bank.Stores[0] = server.Url.Replace("//synod", "//other");
        await bank.RunAsync(rename, "may still have it", ExitCode.Refused);

        bank.Stores[0] = copy.Url;
        await bank.RunAsync(rename);
        await bank.StartAsync();
        await bank.PayAsync("next");
        await bank.StopAsync();
    }

    [FactIf(Has.Postgres)]
    public async Task A_new_acceptor_needs_an_address_of_its_own()
    {
        await using var server = await PostgresServer.CreateAsync();
        await using var bank = new PostgresBank(server.Url);
        await bank.OpenAsync();
        await bank.StopAsync();
        var (spare, otherUser) = (server.Url + "?schema=spare", server.Url.Replace("//synod", "//other"));
        await bank.RunAsync($"acceptors replace 1 --at {otherUser}", "differ only in their user", ExitCode.Refused);
        await bank.RunAsync($"acceptors add --at {spare} --at {otherUser}?schema=spare", "differ only in their user", ExitCode.Refused);

        await bank.RunAsync($"acceptors replace 1 --at {spare} --no-wait");
        await bank.RunAsync("acceptors cancel");
        await server.SqlAsync("drop schema spare cascade");
        await bank.RunAsync("acceptors forget 2");

        await bank.RunAsync($"acceptors replace 1 --at {spare} --no-wait", "had acceptor 2 and is empty now", ExitCode.Refused);
    }
}
