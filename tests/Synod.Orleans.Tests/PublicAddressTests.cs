using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Synod.Engine.Access;
using Synod.Gateway;
using Synod.Silo;

namespace Synod.Orleans.Tests;

public sealed class PublicAddressTests
{
    [Theory]
    [InlineData("https://shop.example", KeylessCallers.Nobody, false, "https://shop.example")]
    [InlineData("https://shop.example", KeylessCallers.Nobody, true, "http://silo-1.internal")]
    [InlineData("https://shop.example", KeylessCallers.Everyone, false, "http://silo-1.internal")]
    [InlineData(null, KeylessCallers.OwnMachine, false, "http://silo-1.internal")]
    public async Task A_login_behind_a_proxy_sends_the_browser_to_the_public_URL(
        string? publicUrl, KeylessCallers keyless, bool keepsHost, string expected)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.ClearProviders();
        builder.Services.AddAuthorization().AddAuthentication().AddCookie();
        builder.Services.AddSingleton(new GatewayOptions { PublicUrl = publicUrl })
            .AddSingleton(new AccessControl(entropy: null, TimeProvider.System) { Keyless = keyless })
            .AddSingleton<IStartupFilter, PublicAddress>()
            .Configure<SynodHostOptions>(options => options.KeepRequestHost = keepsHost);
        await using var app = builder.Build();
        app.MapGet("/", () => "").RequireAuthorization();
        await app.StartAsync();
        using var http = new HttpClient(new SocketsHttpHandler { AllowAutoRedirect = false });
        http.DefaultRequestHeaders.Host = "silo-1.internal";

        using var response = await http.GetAsync(new Uri(app.Urls.Single()));

        Assert.Equal(expected, response.Headers.Location!.GetLeftPart(UriPartial.Authority));
    }
}
