using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Synod.Client.Tests;

/// <summary>HTTP handlers of the application, which follow redirects by default.</summary>
public sealed class RedirectTests
{
    [Fact]
    public async Task The_answer_to_a_redirected_read_does_not_pass_for_that_of_the_write()
    {
        await using var proxy = await StartProxyAsync(302);
        using var http = new HttpClient { BaseAddress = new Uri(proxy.Urls.Single()) };

        await AssertUnknownAsync(new SynodClient(http));
    }

    [Fact]
    public async Task A_primary_handler_of_the_application_follows_no_redirect()
    {
        await using var proxy = await StartProxyAsync(307);
        await using var provider = new ServiceCollection().AddSynodClient(proxy.Urls.Single())
            .ConfigurePrimaryHttpMessageHandler(() => new HttpClientHandler()).Services.BuildServiceProvider();

        await AssertUnknownAsync(provider.GetRequiredService<SynodClient>());
    }

    private static async Task AssertUnknownAsync(SynodClient client)
    {
        var unknown = await Assert.ThrowsAsync<SynodOutcomeUnknownException>(() => client.SubmitAsync(Samples.Bank, Samples.Payment));
        Assert.Contains("/elsewhere", unknown.Message, StringComparison.Ordinal);
    }

    private static async Task<WebApplication> StartProxyAsync(int redirect)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        var proxy = builder.Build();
        proxy.Run(http =>
        {
            http.Response.StatusCode = http.Request.Path == "/elsewhere" ? 200 : redirect;
            http.Response.Headers.Location = "/elsewhere";
            return http.Response.WriteAsync(Samples.TransactionJson(), http.RequestAborted);
        });
        await proxy.StartAsync();
        return proxy;
    }
}
