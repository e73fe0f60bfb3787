using System.Reflection;

namespace Synod.Scenarios;

/// <summary>
/// The behaviour of docs/reference/api/README.md, written once. Each setting has a subclass, and so runs every scenario, each on a ledger
/// of its own.
/// </summary>
/// <param name="setting">The setting.</param>
public abstract partial class Scenario(Setting setting)
{
    private const string Pending = "\"pending\": {}";

    private static int Ledgers;

    /// <summary>All scenarios that say what the API does.</summary>
    internal static IEnumerable<MethodInfo> All => typeof(Scenario).GetMethods()
        .Where(method => method.IsDefined(typeof(FactAttribute)) && method.Name != nameof(No_route_fails_whatever_it_is_sent));

    private Task RunAsync(Func<Bank, Task> scenario) => RunAsync(Feature.None, "", scenario);

    private Task RunAsync(Feature needs, Func<Bank, Task> scenario) => RunAsync(needs, "", scenario);

    // A setting that lacks the feature must refuse it. That refusal ends the scenario, and the scenario fails without it.
    private async Task RunAsync(Feature needs, string terms, Func<Bank, Task> scenario)
    {
        var refusal = Enum.GetValues<Feature>().Where(one => needs.HasFlag(one))
            .Select(setting.RefusalOf).OfType<string>().SingleOrDefault();
        var bank = new Bank(setting, $"bank-{Interlocked.Increment(ref Ledgers)}", refusal);
        await (refusal is null ? PlayAsync() : Assert.ThrowsAsync<NotOfferedException>(PlayAsync));

        async Task PlayAsync()
        {
            await bank.OpenAsync(terms);
            await scenario(bank);
        }
    }
}

public sealed class OnAServer(Server setting) : Scenario(setting), IClassFixture<Server>;

[Trait("Tier", "Thorough")]
public sealed class OnFourShards(FourShards setting) : Scenario(setting), IClassFixture<FourShards>;

[Trait("Tier", "Long")]
[Trait("Soak", "Only")]
public sealed class AmongHundredsOfLedgers(ManyLedgers setting) : Scenario(setting), IClassFixture<ManyLedgers>;

[Trait("Tier", "Long")]
public sealed class AsleepOnAServer(SleepingServer setting) : Scenario(setting), IClassFixture<SleepingServer>;

[Trait("Tier", "Long")]
[Trait("Store", "Any")]
[Trait("Soak", "OnPostgres")]
public sealed class AsleepOnSilosOfTables(SleepingTables setting) : Scenario(setting), IClassFixture<SleepingTables>
{
    public static string? SkipReason => ThisMachine.Lacks(Has.Azurite);
}

[Trait("Tier", "Long")]
public sealed class AfterASetback(SetBack setting) : Scenario(setting), IClassFixture<SetBack>;

[Trait("Tier", "Long")]
public sealed class InAnApplication(Application setting) : Scenario(setting), IClassFixture<Application>;

[Trait("Tier", "Long")]
public sealed class OnAMachineThatDoesNotLead(Machines setting) : Scenario(setting), IClassFixture<Machines>;

[Trait("Tier", "Thorough")]
[Trait("Store", "Any")]
public sealed class OnASiloOfTablesThatDoesNotLead(Tables setting) : Scenario(setting), IClassFixture<Tables>
{
    public static string? SkipReason => ThisMachine.Lacks(Has.Azurite);
}

[Trait("Tier", "Long")]
[Trait("Soak", "Only")]
public sealed class AtAzuresLatency(DistantTables setting) : Scenario(setting), IClassFixture<DistantTables>
{
    public static string? SkipReason => ThisMachine.Lacks(Has.Azurite);
}

[Trait("Tier", "Long")]
public sealed class ThroughAClientApp(OrleansClient setting) : Scenario(setting), IClassFixture<OrleansClient>;

[Trait("Tier", "Long")]
public sealed class InAConsortium(Consortium setting) : Scenario(setting), IClassFixture<Consortium>;

[Trait("Tier", "Long")]
public sealed class WithReadsOnAFollower(Followed setting) : Scenario(setting), IClassFixture<Followed>;
