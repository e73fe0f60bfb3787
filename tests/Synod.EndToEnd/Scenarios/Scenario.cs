using System.Reflection;
using System.Runtime.CompilerServices;

namespace Synod.Scenarios;

/// <summary>
/// The behaviour of docs/reference/api/README.md, written once. Each setting has a subclass, and so runs every scenario, each on a ledger
/// of its own.
/// </summary>
/// <param name="setting">The setting.</param>
[TestCaseOrderer("Synod.Scenarios." + nameof(ScenariosFirst), "Synod.EndToEnd")]
public abstract partial class Scenario(Setting setting)
{
    private const string Pending = "\"pending\": {}";

    private static int Ledgers;

    private protected Setting Setting => setting;

    /// <summary>Plays the scenarios that a filter has left out, so that the setting has the traffic of all.</summary>
    private protected async Task PlayTheRestAsync()
    {
        var all = typeof(Scenario).GetMethods().Where(method => method.IsDefined(typeof(FactAttribute)));
        foreach (var scenario in all.Where(scenario => !setting.Played.Contains(scenario.Name)))
        {
            await (Task)scenario.Invoke(this, null)!;
        }
    }

    private Task RunAsync(Func<Bank, Task> scenario, [CallerMemberName] string name = "") => RunAsync(Feature.None, "", scenario, name);

    private Task RunAsync(Feature needs, Func<Bank, Task> scenario, [CallerMemberName] string name = "") =>
        RunAsync(needs, "", scenario, name);

    // A setting that lacks the feature must refuse it. That refusal ends the scenario, and the scenario fails without it.
    private async Task RunAsync(Feature needs, string terms, Func<Bank, Task> scenario, [CallerMemberName] string name = "")
    {
        setting.Played.Add(name);
        var refusal = Enum.GetValues<Feature>().Where(one => needs.HasFlag(one))
            .Select(setting.RefusalOf).OfType<string>().Distinct().SingleOrDefault();
        var bank = new Bank(setting, $"bank-{Interlocked.Increment(ref Ledgers)}", refusal);
        await (refusal is null ? PlayAsync() : Assert.ThrowsAsync<NotOfferedException>(PlayAsync));

        async Task PlayAsync()
        {
            await bank.OpenAsync(terms);
            await scenario(bank);
        }
    }
}

public sealed class OnAServer(Server setting) : Scenario(setting), IClassFixture<Server>
{
    [Fact]
    public async Task Scenarios_use_all_that_the_OpenAPI_document_offers()
    {
        await PlayTheRestAsync();

        Coverage.AssertRoutesAreUsed(((Server)Setting).Answers, route => !Coverage.NeedsTimeline(route));
    }
}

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

[Trait("Tier", "Thorough")]
public sealed class AfterASetback(SetBack setting) : Scenario(setting), IClassFixture<SetBack>
{
    [Fact]
    public async Task Scenarios_use_all_that_the_OpenAPI_document_offers_for_timelines()
    {
        await PlayTheRestAsync();

        Coverage.AssertRoutesAreUsed(((Server)Setting).Answers, Coverage.NeedsTimeline);
    }
}

[Trait("Tier", "Thorough")]
public sealed class InAnApplication(RecordedApplication setting) : Scenario(setting), IClassFixture<RecordedApplication>
{
    [Fact]
    public async Task Scenarios_set_every_property_of_every_command()
    {
        await PlayTheRestAsync();

        Coverage.AssertPropertiesAreUsed(((RecordedApplication)Setting).Commands);
    }
}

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
