using Synod.Client;
using Synod.Ledger;

namespace Synod.Benchmarks;

/// <summary>For each machine, a ledger of one shard that this machine leads while all are whole.</summary>
internal sealed class PayerLedgers(BenchMachines machines, SynodClient client)
{
    private readonly List<LedgerName> _created = [];
    private readonly Dictionary<int, LedgerName> _led = [];

    public LedgerName LedBy(int machine) => _led[machine];

    /// <summary>Creates ledgers until every machine leads one. Each has the account <c>world</c>, and the payees.</summary>
    public async Task CreateAsync(IEnumerable<string> payees, CancellationToken cancellationToken)
    {
        OpenAccount[] accounts =
        [
            .. payees.Append("world").Select(
                id => new OpenAccount(AccountId.Parse(id), Asset.Parse("EUR/2"), NormalSide.Credit, Overdraft.Unlimited, Metadata.None)),
        ];
        while (_led.Count < machines.Count)
        {
            _created.Add(LedgerName.Parse($"payments-{_created.Count + 1}"));
            await client.CreateLedgerAsync(_created[^1], shards: 1, cancellationToken);
            await client.OpenAccountsAsync(_created[^1], accounts, cancellationToken);
            if (_created.Count >= machines.Count)
            {
                await FindLeadersAsync(cancellationToken);
            }
        }
    }

    /// <summary>Waits until a machine's status shows that it leads its ledger.</summary>
    public Task AwaitLeaderAsync(int machine, CancellationToken cancellationToken) => Pause.UntilAsync(
        async () => (await machines.Health.FindLedAsync(machine, cancellationToken)).Contains(_led[machine]), cancellationToken);

    /// <summary>How much a payee has received in all ledgers.</summary>
    public async Task<long> ReadCreditsAsync(string payee, CancellationToken cancellationToken)
    {
        var accounts = await Task.WhenAll(
            _created.Select(ledger => client.ReadAccountAsync(ledger, AccountId.Parse(payee), cancellationToken: cancellationToken)));
        return accounts.Sum(account => (long)account.CreditsPosted.Value);
    }

    private async Task FindLeadersAsync(CancellationToken cancellationToken)
    {
        await machines.RecoverAsync(cancellationToken);
        _led.Clear();
        for (var machine = 0; machine < machines.Count; machine++)
        {
            if ((await machines.Health.FindLedAsync(machine, cancellationToken)).Intersect(_created).ToArray() is [var ledger, ..])
            {
                _led[machine] = ledger;
            }
        }
    }
}
