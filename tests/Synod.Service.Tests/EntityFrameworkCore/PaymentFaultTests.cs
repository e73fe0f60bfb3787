using Synod.SeededBugs;

namespace Synod.EntityFrameworkCore.Tests;

/// <summary>After any fault, each order is paid exactly once or not at all, and no money stays reserved.</summary>
public class PaymentFaultTests
{
    private const int SampleStride = 8;

    // Their checker is the text by which the run describes the harm.
    private static readonly SeededBug[] Bugs =
    [
        new()
        {
            Name = "void-without-a-row",
            Harm = "The sweeper voids a reservation without inserting its attempt, so a late commit saves an order that is not paid.",
            Checker = "one payment is due",
            MaxSeeds = 1,
            Edits =
            [
                new(
                    "Synod.EntityFrameworkCore.PaymentSession.AbandonAsync",
                    "await InsertAsync(PaymentRow.OfAbandoned(ledger, attempt, runtime.Now));",
                    "await Task.CompletedTask;"),
            ],
        },
        new()
        {
            Name = "commit-pays-from-memory",
            Harm = "A commit pays what the context has saved, although a rollback to a savepoint has removed the order.",
            Checker = "no payment is due",
            MaxSeeds = 1,
            Edits =
            [
                new(
                    "Synod.EntityFrameworkCore.ContextPayments.BeginCommitAsync",
                    "await new PaymentTable(db, stop).FindAsync(work.RowIds)",
                    "_added.Count > 0 ? _added.Values.ToList() : await new PaymentTable(db, stop).FindAsync(work.RowIds)"),
            ],
        },
    ];

    [Fact]
    public async Task A_sample_of_faults_on_SQLite() =>
        Assert.Null(await FaultRun.FindViolationAsync(ShopDatabase.Sqlite, Effort.Seed, SampleStride));

    [FactIf(Has.Postgres), Trait("Tier", "Thorough")]
    public async Task A_sample_of_faults_on_PostgreSQL() =>
        Assert.Null(await FaultRun.FindViolationAsync(ShopDatabase.Postgres, Effort.Seed, SampleStride));

    [TheoryIf(Has.Postgres), Trait("Tier", "Long")]
    [InlineData(ShopDatabase.Sqlite)]
    [InlineData(ShopDatabase.Postgres)]
    public async Task Each_fault_at_each_step(string provider)
    {
        foreach (var seed in Enumerable.Range(Effort.Seed, Effort.Of(1, 5)))
        {
            Assert.Null(await FaultRun.FindViolationAsync(provider, seed, stride: 1));
        }
    }

    [Theory, Trait("Tier", "Long")]
    [InlineData("void-without-a-row")]
    [InlineData("commit-pays-from-memory")]
    public void A_seeded_bug_is_caught(string name)
    {
        var bug = Bugs.Single(one => one.Name == name);
        var run = typeof(FaultRun);

        var violation = new BuggyWorld(bug).Call(run.Assembly.GetName().Name!, run.FullName!, nameof(FaultRun.FindViolation), Effort.Seed);

        Assert.Contains(bug.Checker, (string?)violation, StringComparison.Ordinal);
    }
}
