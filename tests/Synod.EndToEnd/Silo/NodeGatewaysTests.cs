using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Messaging;
using Synod.Grains;

namespace Synod.Silo.Tests;

/// <summary>The gateways that <c>UseSynodMachines</c> gives to a client app.</summary>
public sealed class NodeGatewaysTests
{
    [Theory]
    [InlineData("200 503 0", "1")]
    [InlineData("200 0 200", "1 3")]
    [InlineData("503 503 0", "1 2")]
    [InlineData("0 0 0", "1 2 3")]
    public async Task They_are_those_of_the_machines_that_are_ready_or_else_answer_or_else_all(string answers, string listed)
    {
        using var transport = new Health(answers.Split(' '));
        SynodMachine[] machines = [.. Enumerable.Range(1, 3).Select(n => new SynodMachine(new Uri($"http://127.0.0.{n}:5080"), 30000 + n))];
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        using var host = builder.UseOrleansClient(client => client.UseSynodMachines(machines, transport)).Build();

        var gateways = await host.Services.GetRequiredService<IGatewayListProvider>().GetGatewaysAsync(default);

        Assert.Equal(listed.Split(' ').Select(n => $"127.0.0.{n}:3000{n}"), gateways.Select(gateway => gateway.Authority));
    }

    [Fact]
    public void An_address_that_is_no_url_is_refused() => Assert.Throws<ArgumentException>(
        () => Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings())
            .UseOrleansClient(client => client.UseSynodMachines("a.lan:5080")));

    /// <summary>Answers with the status of the machine that is asked; 0 refuses the connection.</summary>
    private sealed class Health(string[] answers) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            Enum.Parse<HttpStatusCode>(answers[request.RequestUri!.Host[^1] - '1']) is not 0 and var status
                ? Task.FromResult(new HttpResponseMessage(status))
                : throw new HttpRequestException("refused");
    }
}
