using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http.Timeouts;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Synod.Engine.Hosts;
using Synod.Engine.Ledgers;

namespace Synod.Gateway.Tests;

/// <summary>The gateway behind an application's own middleware and limits.</summary>
public sealed class OwnMiddlewareTests
{
    private const string Waiting = "/v1/ledgers/bank/events?after=now&wait=60";

    [Fact]
    public async Task A_request_that_the_applications_timeout_ends_gets_a_problem_that_clients_repeat()
    {
        await using var host = await GatewayHost.StartAsync(
            onKestrel: true, configure: builder => builder.Services.AddRequestTimeouts(timeouts =>
                timeouts.DefaultPolicy = new RequestTimeoutPolicy { Timeout = TimeSpan.FromMilliseconds(50) }),
            ahead: app => app.UseWhen(http => http.Request.QueryString.HasValue, slow => slow.UseRequestTimeouts()));
        await host.OpenBankAsync();

        await (await host.Client.GetAsync(Waiting)).ProblemAsync(504, "outcome-unknown");
    }

    [Fact]
    public async Task A_request_that_other_middleware_cancels_gets_a_504()
    {
        await using var host = await GatewayHost.StartAsync(onKestrel: true, ahead: app => app.Use((http, next) =>
        {
            http.RequestAborted = new CancellationToken(canceled: http.Request.QueryString.HasValue);
            return next(http);
        }));
        await host.OpenBankAsync();

        Assert.Equal(HttpStatusCode.GatewayTimeout, (await host.Client.GetAsync(Waiting)).StatusCode);
    }

    [Fact]
    public async Task A_client_that_leaves_is_counted_as_499()
    {
        var (arrived, status) = (new TaskCompletionSource(), new TaskCompletionSource<int>());
        await using var host = await GatewayHost.StartAsync(onKestrel: true, ahead: app => app.Use((http, next) =>
        {
            if (http.Request.QueryString.HasValue)
            {
                http.Response.OnCompleted(() => Task.FromResult(status.TrySetResult(http.Response.StatusCode)));
                arrived.SetResult();
            }

            return next(http);
        }));
        await host.OpenBankAsync();
        using var leave = new CancellationTokenSource();

        var call = host.Client.GetAsync(Waiting, leave.Token);
        await arrived.Task;
        await leave.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => call);
        Assert.Equal(499, await status.Task);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_applications_limit_for_bodies_holds(bool isChunked)
    {
        await using var host = await GatewayHost.StartAsync(onKestrel: true, kestrel: server =>
            (server.Limits.MaxRequestBodySize, server.Limits.MinRequestBodyDataRate) = (1_000, null));
        await host.OpenBankAsync();
        host.Client.DefaultRequestHeaders.TransferEncodingChunked = isChunked;

        var refused = await host.PostAsync("/v1/ledgers/bank/accounts", """{"id":"late","asset":"USD/2"}""".PadRight(1_001));

        await refused.ProblemAsync(413, "too-large");
    }

    [Fact]
    public async Task The_mediators_container_has_the_logger_factory_that_MediatR_13_needs()
    {
        await using var ledgers = new WatchedLedgers();
        var runner = new OperationRunner(ledgers, new MemoryBudget(limit: 0, TimeProvider.System));
        await using var container = GatewayMediator.BuildContainer(runner, NullLoggerFactory.Instance);

        Assert.Same(NullLoggerFactory.Instance, container.GetService<ILoggerFactory>());
    }
}
