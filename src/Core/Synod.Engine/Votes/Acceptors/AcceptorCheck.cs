using Synod.Consensus;
using Synod.Engine.Ports;

namespace Synod.Engine.Votes;

/// <summary>
/// Checks which of a store's current acceptors answer, and judges whether the ledgers would survive the loss of one more acceptor.
/// </summary>
/// <param name="store">The acceptors.</param>
/// <param name="timeout">How long one acceptor may take to answer.</param>
/// <param name="time">The clock for the time-out.</param>
/// <param name="whyDamaged">
/// Given an acceptor's number, returns the damage that makes the acceptor count as lost even though it answers, or null if there is no such
/// damage.
/// </param>
public sealed class AcceptorCheck(IStoreAcceptors store, TimeSpan timeout, TimeProvider time, Func<int, string?>? whyDamaged = null)
{
    private volatile Checks? _checks;

    private Checks Current
    {
        get
        {
            var checks = _checks;
            if (checks is null || !ReferenceEquals(checks.Plan, store.Plan))
            {
                checks = ChecksOf(store.Plan);
                _checks = checks;
            }

            return checks;
        }
    }

    /// <summary>
    /// Returns null if a majority of the acceptors answers, and otherwise an exception that says why not. It checks the newest set of
    /// acceptors that is deciding blocks (<see cref="AcceptorPlan.Newest"/>).
    /// </summary>
    public ValueTask<UnavailableException?> FindProblemAsync(CancellationToken cancellationToken) =>
        Current.Newest.FindProblemAsync(cancellationToken);

    /// <summary>
    /// Probes every acceptor, including the new ones of a change in progress, and returns each one's problem and an overall verdict for
    /// operators.
    /// </summary>
    public async ValueTask<Copies> ReadAsync(CancellationToken cancellationToken)
    {
        var (plan, _, all) = Current;
        var problems = plan.All.Zip(await all.FindProblemsAsync(cancellationToken))
            .Select(one => (one.First.Number, Why: LossProblem(one.First.Number) ?? one.Second)).ToArray();
        var silent = plan.Acceptors.Where(place => problems.Any(one => one.Number == place.Number && one.Why is not null)).ToArray();
        var spare = plan.Acceptors.Count - silent.Length - Quorum.Majority(plan.Acceptors.Count);
        return new Copies(problems, spare > 0, Judge(plan, silent, spare));
    }

    private string? LossProblem(int number) => (store as StoreAcceptors)?.LossProblem(number) ?? whyDamaged?.Invoke(number);

    private string Judge(AcceptorPlan plan, AcceptorPlace[] silent, int spare)
    {
        var count = plan.Acceptors.Count;
        var would = $"The ledger would {(spare > 0 ? "" : "not ")}survive the loss of one more copy";
        var answering = $"{count - silent.Length} of {count} acceptors answer";
        var changeable = store is StoreAcceptors { CommandArguments: not null } some ? some : null;
        var at = $"--at {changeable?.CommandArguments?.Place}";
        return (spare, plan.Stage, silent) switch
        {
            ( < 0, _, _) => $"The ledger has lost too many copies, since only {answering}: bring the others back, or restore a backup.",
            (_, not ChangeStage.None, _) =>
                $"{would}, and its acceptors are changing to {AcceptorPlan.NumbersOf(plan.Next)}. {changeable?.Progress}".TrimEnd(),
            (_, _, [{ Number: var lost }, ..]) =>
                $"{would}, since {answering}{Advice($"bring acceptor {lost} back, or ", $"replace {lost}")}",
            (0, _, _) => $"The ledger has one copy, and would not survive its loss{Advice("", $"add {at} {at}")}",
            _ when changeable is not null && plan.Acceptors.GroupBy(changeable.Describe).MaxBy(place => place.Count()) is { } shared
                && shared.Count() > spare =>
                $"{would}, but not that of '{shared.Key}', which has {shared.Count()} of its {count} acceptors"
                + Advice("", $"replace {shared.Last().Number} {at}"),
            _ => $"{would}: {answering}.",
        };

        string Advice(string first, string command) =>
            changeable is null ? "." : $": {first}run 'synod acceptors {command} {changeable.CommandArguments?.Store}'.";
    }

    private Checks ChecksOf(AcceptorPlan plan)
    {
        var newest = new QuorumCheck(store, plan.Newest, timeout, time);
        return new Checks(plan, newest, plan.Stage == ChangeStage.None ? newest : new QuorumCheck(store, plan.All, timeout, time));
    }

    private sealed record Checks(AcceptorPlan Plan, QuorumCheck Newest, QuorumCheck All);
}
