using Npgsql;

namespace Synod.Storage.Postgres.Tests;

[Collection(nameof(SharedPostgres))]
[Trait("Tier", "Thorough")]
public sealed class GuardSimulationTests(SharedPostgres postgres)
{
    private static readonly string Script = PostgresSchema.Script("sim", "synod");

    [FactIf(Has.Postgres)]
    public void The_guard_serves_until_a_loss_and_never_after_one() => Assert.Null(FindViolation(Script, Effort.Of(60, 2_000)));

    [TheoryIf(Has.Postgres)]
    [Trait("Tier", "Long")]
    [InlineData("coalesce(g.number, 0) < known", "false", "serves after a loss")]
    [InlineData("g.marked is not null", "false", "serves after a loss")]
    [InlineData("then 'paused'", "then 'open'", "serves after a loss")]
    [InlineData("then 'promoted'", "then 'restarted'", "serves after a loss")]
    [InlineData("if g.system <>", "if false and g.system <>", "serves after a loss")]
    [InlineData("interval '5 s'", "interval '1 day'", "serves after a loss")]
    [InlineData(" and number < this_group", "", "marked without a loss")]
    [InlineData("in ('copied', 'promoted')", "in ('copied')", "stays closed")]
    public void A_seeded_bug_is_found(string rule, string bug, string violation) =>
        Assert.Contains(violation, FindViolation(Script.Replace(rule, bug), 500), StringComparison.Ordinal);

    private string? FindViolation(string script, int seeds)
    {
        using var connection = new NpgsqlConnection(postgres.Server.Connection);
        connection.Open();
        GuardSimulation.Install(connection, script);
        return Enumerable.Range(1, seeds).Select(seed => new GuardSimulation(connection, seed).Run()).OfType<string>().FirstOrDefault();
    }
}
