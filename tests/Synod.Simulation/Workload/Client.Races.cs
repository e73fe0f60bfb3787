using System.Globalization;
using Synod.Ledger;
using Synod.Runtime;

namespace Synod.Simulation;

/// <content>Races between transactions under one id, and between copies of steps. They are in no history: the audit checks them.</content>
internal sealed partial class Client
{
    private static readonly int[] RaceMilliseconds = [30, 300, 1_500];

    /// <summary>Sends each of some ids to several homes at about the same time.</summary>
    /// <param name="ids">How many ids.</param>
    /// <param name="server">The server that is asked; null for any.</param>
    public void RunRaces(int ids, string? server = null) => _process.Run(async () =>
    {
        _server = server;
        var accounts = await OpenRaceAccountsAsync();
        await Task.WhenAll(Enumerable.Range(0, ids).Select(_ => NewId()).ToArray().Select(async id =>
        {
            await ThinkAsync(TimeSpan.FromSeconds(3));
            var window = TimeSpan.FromMilliseconds(_random.Pick(RaceMilliseconds));
            await Task.WhenAll(Enumerable.Range(0, _random.Between(2, 4)).Select(_ => RaceAsync(id, accounts, window)));
        }));
        IsDone = true;
    });

    /// <summary>Waits for all servers, then sends one id after the other to all homes at once, through different servers.</summary>
    /// <param name="ids">How many ids.</param>
    public void RunDeadHeat(int ids) => _process.Run(async () =>
    {
        var servers = _deployment.ServerNames.ToArray();
        var accounts = (await Task.WhenAll(servers.Select(server => OpenRaceAccountsAsync(server))))[0];
        for (var i = 0; i < ids; i++)
        {
            var id = NewId();
            await Task.WhenAll(accounts.Select((home, shard) => SendAsync(
                $"dead heat for {id}", [new SubmitTransaction(id, new Transfer(home[0], home[1], new Amount(1)))], tries: 1,
                servers[shard % servers.Length])));
        }

        IsDone = true;
    });

    /// <summary>Sends plain transfers between shards, each as a batch. Copies of their steps may overtake each other.</summary>
    /// <param name="transfers">How many.</param>
    /// <param name="server">The server that is asked.</param>
    public void RunSteps(int transfers, string server) => _process.Run(async () =>
    {
        _server = server;
        var accounts = await OpenRaceAccountsAsync();
        await Task.WhenAll(Enumerable.Range(0, transfers).Select(_ => NewId()).ToArray().Select(async id =>
        {
            await ThinkAsync(TimeSpan.FromSeconds(3));
            var transfer = new Transfer(accounts[0][0], accounts[1][1], new Amount(1));
            await SendAsync($"steps of {id}", InColumns([new SubmitTransaction(id, transfer)]), 1);
        }));

        // The last copies are still on their way.
        await _process.PassAsync(2 * _deployment.Topology.Options.CommandLifetime);
        IsDone = true;
    });

    /// <summary>Reserves money for another shard, and captures two parts at once. That shard gets both parts together.</summary>
    public void RunCaptures() => _process.Run(async () =>
    {
        var accounts = await OpenRaceAccountsAsync();
        var reservation = new SubmitTransaction(
            NewId(), [new Transfer(accounts[0][0], accounts[1][1], new Amount(3))], new PendingTerms(null), Metadata.None, default);
        await SendAsync($"reserve {reservation.Id}", [reservation], tries: 8);
        await SendAsync(
            $"capture {reservation.Id}",
            [new CapturePending(NewId(), reservation.Id, [new Amount(1)]), new CapturePending(NewId(), reservation.Id, null)], tries: 8);
        IsDone = true;
    });

    // On each shard one account that may owe, and one that may not.
    private async Task<AccountId[][]> OpenRaceAccountsAsync(string? server = null, int tries = 8)
    {
        var shards = Enumerable.Range(0, _deployment.Topology.Shards).ToArray();
        var accounts = Array.ConvertAll(shards, shard => Enumerable.Range(0, 1000)
            .Select(i => AccountId.Parse(string.Create(CultureInfo.InvariantCulture, $"race.{i}:a")))
            .Where(id => _deployment.Topology.Layout.ShardOf(id) == shard).Take(2).ToArray());
        Command[] openings =
        [
            .. accounts.Select(pair => new OpenAccount(pair[0], Asset.Parse("USD/2")) { Overdraft = Overdraft.Unlimited }),
            .. accounts.Select(pair => new OpenAccount(pair[1], Asset.Parse("USD/2"))),
        ];
        await SendAsync("open the accounts of the races", openings, tries, server);
        return accounts;
    }

    // Sends different transactions under one id until the id is taken. Some are between two shards. Many lack funds; the client may then
    // pay the money in, so that a late copy could succeed.
    private async Task RaceAsync(TransactionId id, AccountId[][] accounts, TimeSpan window)
    {
        await ThinkAsync(window);
        for (var i = 0; i < 3; i++)
        {
            var (home, amount) = (_random.Pick(accounts), new Amount((ulong)_random.Between(100, 200)));
            var transfer = _random.Chance(0.6)
                ? new Transfer(home[1], home[0], amount)
                : new Transfer(home[0], (_random.Chance(0.2) ? _random.Pick(accounts) : home)[1], new Amount(1));
            IReadOnlyList<Command> transaction = [new SubmitTransaction(id, transfer)];
            var results = await SendAsync($"race for {id}: {transfer}", _random.Chance(0.5) ? InColumns(transaction) : transaction, 1);
            if (results is not (null or [CommandResult.Refused { Why.Code: RefusalCode.InsufficientFunds }]))
            {
                return;
            }

            if (results is not null && _random.Chance(0.5))
            {
                await SendAsync($"pay in for {id}", [new SubmitTransaction(NewId(), new Transfer(home[0], home[1], amount))], 1);
            }
        }
    }

    /// <summary>The first answer without a failure; null if there is none.</summary>
    private async Task<IReadOnlyList<CommandResult>?> SendAsync(
        string what, IReadOnlyList<Command> commands, int tries, string? server = null)
    {
        for (var i = 0; i < tries; i++)
        {
            var answer = await CallAsync(what, s => s.SubmitAsync(Topology.Ledger, commands, batch: null, CancellationToken.None), server);
            if (answer.Value?.Any(result => result is CommandResult.Failed) == false)
            {
                return answer.Value;
            }

            await ThinkAsync(_random.Chance(0.5) ? Hurry : Leisure);
        }

        return null;
    }
}
