using Xunit.Abstractions;

namespace Synod.Silo.Tests;

/// <summary>The history checker against silo processes under faults (tests/README.md). Delays are printed, and never asserted.</summary>
[Collection(nameof(ThreeNodes))]
[Trait("Tier", "Long")]
public sealed class SiloHistoryTests(ITestOutputHelper output)
{
    // A silo that cannot read the key log for a minute refuses all API keys.
    private static readonly Strike LongHang = Strike.Of(AccountFault.Hanging, 1) with { Hold = TimeSpan.FromSeconds(65) };

    // The frozen silo has the time to be declared dead.
    private static readonly Strike[] Pairs =
    [
        new(SiloFault.Killed, 2, AccountFault.Hanging, 1),
        new(SiloFault.Frozen, 3, AccountFault.Refusing, 1) { Hold = TimeSpan.FromSeconds(25) },
        new(SiloFault.Killed, 1, AccountFault.CutOff, 2),
        new(SiloFault.Lost, 1, AccountFault.Lost, 3),
    ];

    [FactIf(Has.Azurite)]
    public Task Any_two_of_three_silos_and_azure_accounts_are_enough() => StrikeEachAsync("azurite", AzuriteAccount.StartAsync);

    [FactIf(Has.Postgres)]
    public Task Any_two_of_three_silos_and_Postgres_servers_are_enough() => StrikeEachAsync("postgres", PostgresAccount.StartAsync);

    [FactIf(Has.Azurite)]
    public async Task Eight_silos_keep_one_history_while_one_is_added_removed_killed_and_frozen()
    {
        await using var drill = new FaultDrill(mostSilos: 9, shards: 16, AzuriteAccount.StartAsync, new FaultLog("eight-silos", output));
        await drill.StartAsync(silos: 8, accounts: 1);
        await drill.StrikeAsync(Strike.None);
        await drill.StrikeAsync(Strike.Of(SiloFault.Added, 9));
        await drill.StrikeAsync(Strike.Of(SiloFault.Removed, 1));
        await drill.StrikeAsync(Strike.Of(SiloFault.Killed, 2));
        await drill.StrikeAsync(Strike.Of(SiloFault.Frozen, 3));
        await drill.CheckAsync();
    }

    // The loss comes last, so that all other faults meet the original account.
    private static Strike[] StrikesOf(int victim) =>
    [
        Strike.None,
        Strike.Of(AccountFault.Refusing, victim),
        Strike.Of(AccountFault.CutOff, victim),
        Strike.Of(SiloFault.Killed, victim),
        Strike.Of(SiloFault.Frozen, victim),
        Strike.Of(SiloFault.Lost, victim),
        .. Pairs.Where(pair => pair.Account == victim),
        victim == 1 ? LongHang : Strike.Of(AccountFault.Hanging, victim),
        Strike.Of(AccountFault.Lost, victim),
    ];

    private async Task StrikeEachAsync(string name, Func<Task<FaultyAccount>> startAccount)
    {
        await using var drill = new FaultDrill(mostSilos: 3, shards: 4, startAccount, new FaultLog(name, output));
        await drill.StartAsync(silos: 3, accounts: 3);
        foreach (var strike in Enumerable.Range(1, Effort.Of(1, 3)).SelectMany(StrikesOf))
        {
            // So both forms of the keys meet faults of the first account.
            if (strike == LongHang)
            {
                await drill.UpgradeKeysAsync();
            }

            await drill.StrikeAsync(strike);
        }

        await drill.CheckAsync();
    }
}
