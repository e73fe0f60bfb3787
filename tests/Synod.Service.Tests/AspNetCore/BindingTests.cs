using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Synod.Ledger;

namespace Synod.AspNetCore.Tests;

/// <summary>Names and ids are parameters of an application's own routes, without any setup.</summary>
public class BindingTests
{
    [Theory]
    [InlineData("minimal")]
    [InlineData("mvc")]
    public async Task Ids_bind_in_a_path_and_a_query_and_an_invalid_one_gets_400(string kind)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseTestServer();
        builder.Logging.ClearProviders();
        builder.Services.AddControllers().AddApplicationPart(typeof(IdsController).Assembly);
        await using var app = builder.Build();
        app.MapControllers();
        app.MapGet(
            "/minimal/{ledger}/{account}", (LedgerName ledger, AccountId account, TransactionId? after) => $"{ledger} {account} {after}");
        await app.StartAsync();
        using var http = app.GetTestClient();

        using var badName = await http.GetAsync($"/{kind}/Shop/ada");
        using var badId = await http.GetAsync($"/{kind}/shop/ada@example.com");

        Assert.Equal("shop wallets:ada order/7", await http.GetStringAsync($"/{kind}/shop/wallets:ada?after=order%2F7"));
        Assert.Equal("shop ada ", await http.GetStringAsync($"/{kind}/shop/ada"));
        Assert.Equal((HttpStatusCode.BadRequest, HttpStatusCode.BadRequest), (badName.StatusCode, badId.StatusCode));
    }
}

[ApiController]
public sealed class IdsController : ControllerBase
{
    [HttpGet("/mvc/{ledger}/{account}")]
    public ContentResult Read(LedgerName ledger, AccountId account, TransactionId? after) => Content($"{ledger} {account} {after}");
}
