using System.Collections.Concurrent;
using System.Net;
using Synod.Ledger;

namespace Synod.Benchmarks;

/// <summary>Pays through the Orleans gateways: <c>tests/Synod.FaultApp</c> in a child process.</summary>
internal sealed class GatewayRoute : IPaymentRoute, IAsyncDisposable
{
    private readonly ConcurrentDictionary<string, TaskCompletionSource> _orders = new();
    private readonly Lock _input = new();
    private readonly ChildProgram _app;
    private readonly Task _ended;

    /// <param name="urls">The address of each machine's HTTP API.</param>
    public GatewayRoute(IEnumerable<Uri> urls)
    {
        _app = ChildProgram.Start(
            ChildProgram.PathOf("tests/Synod.FaultApp", "Synod.FaultApp.dll"),
            [$"{BenchMachines.GatewayPort}", .. urls.Select(url => url.AbsoluteUri)],
            line =>
            {
                if (_orders.TryRemove(line, out var done))
                {
                    done.SetResult();
                }
            });
        _ended = _app.WaitForExitAsync(CancellationToken.None);
    }

    /// <summary>Completes when the app has only this gateway. Its next payment goes there.</summary>
    public Task UseOnlyAsync(IPEndPoint gateway) => OrderAsync($"use {gateway}");

    /// <summary>Completes when the app has all gateways again. It stays with its gateway until that fails.</summary>
    public Task UseAllAsync() => OrderAsync("use all");

    public Task PayAsync(LedgerName ledger, string payee, string id) => OrderAsync($"pay {ledger} {payee} {id}");

    public ValueTask DisposeAsync() => _app.DisposeAsync();

    private async Task OrderAsync(string order)
    {
        var done = _orders[order] = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_input)
        {
            _app.WriteLine(order);
        }

        if (await Task.WhenAny(done.Task, _ended) == _ended)
        {
            throw new BenchmarkException("A client app has failed:\n" + _app.LastLines);
        }
    }
}
