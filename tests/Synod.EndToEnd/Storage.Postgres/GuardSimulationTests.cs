using Npgsql;

namespace Synod.Storage.Postgres.Tests;

[Collection(nameof(SharedPostgres))]
[Trait("Tier", "Thorough")]
public sealed class GuardSimulationTests(SharedPostgres postgres)
{
    private static readonly string Script = PostgresSchema.Script("sim", "synod");

    [FactIf(Has.Postgres)]
    public void The_guard_serves_until_a_loss_and_never_after_one() =>
        Assert.Null(FindViolation(sql => sql, Effort.Of(40, 2_000), simulation => simulation.Run()));

    [FactIf(Has.Postgres)]
    public void A_promotion_needs_nobody_exactly_if_it_provably_lost_nothing() =>
        Assert.Null(FindViolation(sql => sql, Effort.Of(40, 2_000), simulation => simulation.RunColdStart()));

    [TheoryIf(Has.Postgres)]
    [Trait("Tier", "Long")]
    [InlineData("coalesce(g.number, 0) < known", "false", "serves after a loss")]
    [InlineData("g.marked is not null", "false", "serves after a loss")]
    [InlineData("then 'paused'", "then 'open'", "serves after a loss")]
    [InlineData("then 'promoted'", "then 'restarted'", "serves after a loss")]
    [InlineData("if g.system <>", "if false and g.system <>", "serves after a loss")]
    [InlineData("interval '5 s'", "interval '1 day'", "serves after a loss")]
    [InlineData(" and number < this_group", "", "overtaken group commits")]
    [InlineData("in ('copied', 'promoted')", "in ('copied')", "stays closed")]
    [InlineData("'ffffffff'", "'00000000'", "a memory closes it")]
    [InlineData("where m.born =", "where m.born >=", "a memory closes it")]
    [InlineData("case when lacks or noted then 0", "case when false then 0", "past its memory")]
    [InlineData("number = excluded.number, ", "", "marked without a loss")]
    [InlineData("id = any($1)", "left(id::text, 28) = left($1[1]::text, 28) and id <= $1[1]", "marked without a loss")]
    public void A_seeded_bug_is_found(string rule, string bug, string violation) =>
        Assert.Contains(violation, FindViolation(sql => sql.Replace(rule, bug), 500, one => one.Run()), StringComparison.Ordinal);

    [TheoryIf(Has.Postgres)]
    [Trait("Tier", "Long")]
    [InlineData("and m.is_last", "", "serves after a loss|without a proof")]
    [InlineData("and exists (select from sim.writer)", "", "serves after a loss|without a proof")]
    [InlineData("sim.timeline_1() || ' ' || extract(epoch from pg_postmaster_start_time())", "'any'", "serves after a loss")]
    [InlineData(" and name = left(id::text, 28)", "", "serves after a loss|without a proof")]
    [InlineData("lossless and timeline <", "timeline <", "without a proof")]
    [InlineData("and m.is_last", "and false", "cold start needs a person")]
    [InlineData("where id = $1 and timeline <>", "where false and id = $1 and timeline <>", "second promotion needs a person")]
    public void A_seeded_bug_of_a_cold_start_is_found(string rule, string bug, string violation) =>
        Assert.Matches(violation, FindViolation(sql => sql.Replace(rule, bug), 500, one => one.RunColdStart()));

    private string? FindViolation(Func<string, string> patch, int seeds, Func<GuardSimulation, string?> run)
    {
        using var connection = new NpgsqlConnection(postgres.Server.Connection);
        connection.Open();
        GuardSimulation.Install(connection, patch(Script));
        return Enumerable.Range(1, seeds).Select(seed => run(new GuardSimulation(connection, seed, patch)))
            .OfType<string>().FirstOrDefault();
    }
}
