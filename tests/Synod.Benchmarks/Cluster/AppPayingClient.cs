namespace Synod.Benchmarks;

/// <summary>A client of the cluster's Orleans gateways: <c>tests/Synod.ClientApp</c> in a child process.</summary>
internal sealed class AppPayingClient : PayingClient
{
    private readonly ChildProgram _app;
    private readonly Task _running;

    /// <summary>Starts payments in a ledger that is there and has no accounts yet.</summary>
    /// <param name="store">The cluster, as the app takes it.</param>
    /// <param name="ledger">The ledger.</param>
    public AppPayingClient(string store, string ledger)
    {
        Ledger = ledger;
        _app = ChildProgram.Start(
            ChildProgram.PathOf("tests/Synod.ClientApp", "Synod.ClientApp.dll"),
            [store, ledger, "-"],
            line =>
            {
                if (line.StartsWith("Paid ", StringComparison.Ordinal))
                {
                    Acknowledge();
                }
            });
        _running = WatchAsync();
    }

    /// <inheritdoc/>
    public override string Ledger { get; }

    /// <inheritdoc/>
    public override string Payee => "till";

    public override ValueTask DisposeAsync() => _app.DisposeAsync();

    protected override async Task StopAsync()
    {
        _app.EndInput();
        await _running;
    }

    private async Task WatchAsync()
    {
        if (await _app.WaitForExitAsync(CancellationToken.None) != 0)
        {
            Fail(new BenchmarkException("A client app has failed:\n" + _app.LastLines));
        }
    }
}
