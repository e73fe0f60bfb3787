using System.Globalization;

namespace Synod.Benchmarks;

/// <summary>
/// Three silos with eight clients, four over HTTP and four over the Orleans gateways, while silos and the storage fail. Afterwards every
/// client's count has to be that of its ledger, and the ledgers have to pass an audit.
/// </summary>
internal sealed class FaultBench(ClusterPlan plan, TextWriter output)
{
    private const int ClientsOfAKind = 4;

    // Payments of every client between two faults.
    private const int Some = 20;

    private static readonly TimeSpan StoragePause = TimeSpan.FromSeconds(10);

    // A silo that was suspended ends its process if others have declared it dead.
    private static readonly TimeSpan TimeToNotice = TimeSpan.FromSeconds(15);

    private delegate Task Strike(BenchCluster cluster, int number, List<PayingClient> clients, CancellationToken cancellationToken);

    /// <summary>Runs so many faults of each kind, each kind in a new cluster.</summary>
    /// <remarks>The emulator scans all rows on every insert, so a long run in one cluster would measure only that scan.</remarks>
    /// <exception cref="BenchmarkException">A payment was lost or counted twice, or an audit found a fault.</exception>
    public async Task<IReadOnlyList<FaultWait>> RunAsync(
        int kills, int freezes, int restarts, int pauses, CancellationToken cancellationToken)
    {
        (string Fault, int Times, Strike Strike)[] faults =
        [
            ("a silo is killed", kills, KillAsync),
            ("a silo stands still", freezes, FreezeAsync),
            ("all silos are restarted, one after the other", restarts,
                (cluster, _, clients, token) => RestartAllAsync(cluster, clients, token)),
            ("the storage stands still for ten seconds", pauses, (cluster, _, _, token) => cluster.Tables.PauseAsync(StoragePause, token)),
        ];
        var waits = new List<FaultWait>();
        foreach (var (fault, times, strike) in faults.Where(fault => fault.Times > 0))
        {
            await using var cluster = await BenchCluster.StartAsync(plan, silos: 3, cancellationToken);
            waits.AddRange(await cluster.WatchAsync(RunAsync(cluster, fault, times, strike, cancellationToken)));
        }

        return waits;
    }

    /// <summary>Runs <c>synod audit</c> with the options that name a store.</summary>
    /// <exception cref="BenchmarkException">It found a fault.</exception>
    public static async Task AuditAsync(string[] store, CancellationToken cancellationToken)
    {
        await using var audit = ChildProgram.Start(ChildProgram.PathOf("src/Synod.Cli", "synod.dll"), ["audit", .. store]);
        if (await audit.WaitForExitAsync(cancellationToken) != 0)
        {
            throw new BenchmarkException("The audit found a fault:\n" + audit.LastLines);
        }
    }

    private async Task<IReadOnlyList<FaultWait>> RunAsync(
        BenchCluster cluster, string fault, int times, Strike strike, CancellationToken cancellationToken)
    {
        var (clients, waits) = (new List<PayingClient>(), new List<FaultWait>());
        try
        {
            for (var number = 1; number <= ClientsOfAKind; number++)
            {
                await AddClientsAsync(cluster, number, clients, cancellationToken);
            }

            await PayMoreAsync(clients, cancellationToken);
            clients.ForEach(client => client.TakeLongest());
            for (var number = 1; number <= times; number++)
            {
                await strike(cluster, number, clients, cancellationToken);
                await PayMoreAsync(clients, cancellationToken);
                waits.Add(new FaultWait(fault, LongestOf<HttpPayingClient>(clients), LongestOf<AppPayingClient>(clients)));
                await output.WriteLineAsync(
                    $"{fault}, {number} of {times}: the longest wait is {waits[^1].HttpSeconds:0.0} s over HTTP, "
                    + $"{waits[^1].GatewaySeconds:0.0} s over a gateway");
            }

            await CheckAsync(clients, cluster.Silos[0].Program.Address, ["--store", cluster.Store], output, cancellationToken);
            return waits;
        }
        finally
        {
            foreach (var client in clients)
            {
                await client.DisposeAsync();
            }
        }
    }

    private static async Task AddClientsAsync(
        BenchCluster cluster, int number, List<PayingClient> clients, CancellationToken cancellationToken)
    {
        // Each client tries a different silo first.
        var silos = cluster.Silos.Select(silo => silo.Program.Address).ToArray();
        silos = [.. silos.Skip(number % silos.Length), .. silos.Take(number % silos.Length)];
        clients.Add(await HttpPayingClient.StartAsync(silos, $"http-{number}", cancellationToken));
        await HttpPayingClient.CreateLedgerAsync(silos[0], $"app-{number}", cancellationToken);
        clients.Add(new AppPayingClient(cluster.Store, $"app-{number}"));
    }

    private static Task PayMoreAsync(List<PayingClient> clients, CancellationToken cancellationToken) =>
        Task.WhenAll(clients.Select(client => client.PayMoreAsync(Some))).WaitAsync(cancellationToken);

    /// <summary>The longest wait of the clients of a kind since it was last taken, in seconds.</summary>
    private static double LongestOf<T>(List<PayingClient> clients)
        where T : PayingClient =>
        clients.OfType<T>().Max(client => client.TakeLongest().TotalSeconds);

    private static async Task KillAsync(
        BenchCluster cluster, int number, List<PayingClient> clients, CancellationToken cancellationToken)
    {
        var silo = cluster.Silos[number % cluster.Silos.Count];
        silo.Program.Send(ProcessSignal.Kill);
        await PayMoreAsync(clients, cancellationToken);
        await silo.StartAgainAsync(cancellationToken);
    }

    private static async Task FreezeAsync(
        BenchCluster cluster, int number, List<PayingClient> clients, CancellationToken cancellationToken)
    {
        var silo = cluster.Silos[number % cluster.Silos.Count];
        silo.Program.Send(ProcessSignal.Suspend);
        await PayMoreAsync(clients, cancellationToken);
        silo.Program.Send(ProcessSignal.Continue);
        try
        {
            await silo.Program.WaitForExitAsync(cancellationToken).WaitAsync(TimeToNotice, cancellationToken);
            await silo.StartAgainAsync(cancellationToken);
        }
        catch (TimeoutException)
        {
            // The other silos have not declared it dead, so it keeps running.
        }
    }

    private static async Task RestartAllAsync(
        BenchCluster cluster, List<PayingClient> clients, CancellationToken cancellationToken)
    {
        foreach (var silo in cluster.Silos)
        {
            await silo.Program.StopAsync();
            await silo.StartAgainAsync(cancellationToken);
            await PayMoreAsync(clients, cancellationToken);
        }
    }

    /// <summary>Ends the clients, compares their counts with their ledgers, and audits the store.</summary>
    /// <param name="clients">The clients.</param>
    /// <param name="asked">A process that is asked for the balances.</param>
    /// <param name="store">The store, as <c>synod audit</c> takes it.</param>
    /// <param name="output">Gets the result.</param>
    /// <param name="cancellationToken">Stops the waiting.</param>
    /// <exception cref="BenchmarkException">A payment was lost or counted twice, or the audit found a fault.</exception>
    private static async Task CheckAsync(
        List<PayingClient> clients, ServerAddress asked, string[] store, TextWriter output, CancellationToken cancellationToken)
    {
        var all = 0L;
        foreach (var client in clients)
        {
            var paid = await client.EndAsync();
            var received = await HttpPayingClient.ReadCreditsAsync(asked, client.Ledger, client.Payee, cancellationToken);
            all += paid == received ? paid : throw new BenchmarkException(
                $"Ledger {client.Ledger}: {paid} payments were acknowledged, and {received} are in the ledger.");
        }

        await AuditAsync(store, cancellationToken);
        await output.WriteLineAsync(string.Create(
            CultureInfo.InvariantCulture, $"All {all:N0} payments were acknowledged once and are in the ledgers, which pass an audit."));
    }
}

/// <summary>A fault and the longest waits of clients until all were served again.</summary>
internal sealed record FaultWait(string Fault, double HttpSeconds, double GatewaySeconds);
