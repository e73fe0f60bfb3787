using Synod.Engine.Ports;
using Synod.Engine.Votes;
using Synod.Ledger;

namespace Synod.Simulation;

/// <summary>A store's durable plan.</summary>
/// <param name="plan">The first one.</param>
/// <param name="written">Called with each later plan.</param>
internal sealed class SimPlan(AcceptorPlan plan, Action<AcceptorPlan> written)
{
    public AcceptorPlan Value { get; private set; } = plan;

    public bool TryWrite(AcceptorPlan next)
    {
        if (next.Revision != Value.Revision + 1)
        {
            return false;
        }

        written(Value = next);
        return true;
    }
}

/// <summary>A process's access to the plan. Under faults a call may fail before or after its effect, or end the process.</summary>
internal sealed class SimAcceptors(
    SimPlan plan, SimProcess process, SimRandom random, Func<FaultMix> faults, Func<int, ShardKey, IAcceptor?> open)
    : StoreAcceptors("5e7", plan.Value)
{
    public override (string Store, string Place)? CommandArguments => ("", "");

    public IReadOnlyList<IMovingChain> Chains { get; set; } = [];

    /// <summary>Finds the votes of an acceptor, for the repair.</summary>
    public Func<int, ISlotStore> FindVotes { get; init; } = _ => throw new NotSupportedException("These may be behind the network.");

    /// <summary>Finds the votes of a retired acceptor; null if they are gone.</summary>
    public Func<int, ISlotStore?> FindRetired { get; init; } = _ => null;

    /// <summary>Finds the alarms of an acceptor; null for a store that keeps none.</summary>
    public Func<int, IAlarmStore?>? FindAlarms { get; init; }

    public override bool KeepsAlarms => FindAlarms is not null;

    public override IReadOnlyList<IMovingChain> Texts => Chains;

    protected override TimeProvider Time => process.Time;

    public override IAcceptor? Open(int number, ShardKey shard) => Plan.Find(number) is not null ? open(number, shard) : null;

    public override IAlarmStore? AlarmsOf(int number) => Plan.Find(number) is not null ? FindAlarms!(number) : null;

    public override ISlotStore? VotesOf(int number) => FindVotes(number);

    public override string Describe(AcceptorPlace place) => $"disk {place.Number}";

    protected override ValueTask<AcceptorPlan> ReadPlanAsync(CancellationToken cancellationToken) => CallAsync(() => plan.Value);

    protected override ValueTask<bool> TryWritePlanAsync(AcceptorPlan next, CancellationToken cancellationToken) => CallAsync(() =>
    {
        var isWritten = plan.TryWrite(next);
        if (faults().Crashes > 0 && random.Chance(0.3))
        {
            process.Crash();
        }

        return isWritten;
    });

    protected override string ReadPlace(string typed) => typed;

    protected override Task CreateAsync(AcceptorPlan requested, CancellationToken cancellationToken) => Task.CompletedTask;

    protected override async Task<bool> ReachRetiredAsync(
        AcceptorPlace retired, Func<ISlotStore, Task>? erase, CancellationToken cancellationToken)
    {
        var votes = FindRetired(retired.Number);
        await (votes is null || erase is null ? Task.CompletedTask : erase(votes));
        return votes is not null;
    }

    private async ValueTask<T> CallAsync<T>(Func<T> call)
    {
        await PassAsync();
        var result = call();
        await PassAsync();
        return result;
    }

    private async Task PassAsync()
    {
        await process.PassAsync(TimeSpan.FromMilliseconds((random.Chance(faults().SlowStore) ? 2000 : 2) * random.Fraction()));
        if (random.Chance(faults().StoreFailure))
        {
            throw new StoreException("The plan's store is busy.");
        }
    }
}
