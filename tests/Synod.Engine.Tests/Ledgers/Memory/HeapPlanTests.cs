namespace Synod.Engine.Tests;

/// <summary>The budgets of a process fit into its memory together.</summary>
public class HeapPlanTests
{
    private static readonly HeapPlan Plan = new(1_536L << 20);

    // By reflection, so that a new budget cannot be left out of the sum.
    private static long SumOfAll => typeof(HeapPlan).GetProperties()
        .Where(budget => budget.PropertyType == typeof(long) && budget.Name != nameof(HeapPlan.Heap))
        .Sum(budget => (long)budget.GetValue(Plan)!);

    [Fact]
    public void Full_budgets_leave_an_eighth_of_the_heap_to_the_collector()
    {
        Assert.Equal(Plan.Heap / 2, Plan.State);
        Assert.InRange(SumOfAll - Plan.Bodies - Plan.Filters, Plan.State, Plan.Heap / 8 * 7);
    }

    // .NET gives its heap three quarters of a container.
    [Fact]
    public void Bodies_and_filters_leave_a_part_of_the_container_to_the_runtime() =>
        Assert.InRange(Plan.Bodies + Plan.Filters, 1, Plan.Heap / 3 / 4 * 3);
}
