using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using Microsoft.AspNetCore.Mvc.Testing;
using Microsoft.Extensions.DependencyInjection;
using Xunit;

namespace Shop.Tests;

/// <summary>The silo's whole program, with its login and routes. Each factory has an empty ledger in memory.</summary>
public class HostTests
{
    private const string Password = "a password that only this test knows";

    [Fact]
    public async Task Staff_sign_in_and_see_a_top_up()
    {
        await using var factory = new WebApplicationFactory<Program>()
            .WithWebHostBuilder(host => host.UseSetting("StaffPassword", Password));
        var grains = factory.Services.GetRequiredService<IGrainFactory>();
        await grains.GetGrain<IWallet>("wallets:ada").TopUpAsync("1", 25m);

        using var browser = factory.CreateClient(new() { AllowAutoRedirect = false });
        using var form = new FormUrlEncodedContent(new Dictionary<string, string> { ["name"] = "grace", ["password"] = Password });
        using var login = await browser.PostAsync("/login", form);
        var account = await browser.GetFromJsonAsync<JsonElement>("/v1/ledgers/books/accounts/wallets:ada");

        Assert.Equal(HttpStatusCode.Redirect, login.StatusCode);
        Assert.Equal("2500", account.GetProperty("balance").GetString());
    }
}
