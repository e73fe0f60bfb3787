using Synod.Histories;
using Synod.Ledger;

namespace Synod.Simulation;

/// <summary>Compares the clients' answers with the chain and with a sequential model of the ledger.</summary>
internal sealed class HistoryChecker(IReadOnlyList<RecordedCall> calls, Deployment deployment)
{
    /// <summary>
    /// An acknowledged id must be in the chain once. An id must not be in it if every call with that id was refused or reported as not
    /// done. Any other id is in it at most once.
    /// </summary>
    public void CheckAcknowledgements()
    {
        var transactions = deployment.Chains.SelectMany(c => c.Books.Transactions.Keys).GroupBy(id => id)
            .ToDictionary(g => g.Key, g => g.Count());
        foreach (var sent in calls.Where(c => NewId(c) is not null).GroupBy(c => NewId(c)!.Value))
        {
            var times = transactions.GetValueOrDefault(sent.Key);
            var isDone = sent.Any(c => c.Answer is Answer.Done);
            var mayBe = isDone || sent.Any(c => c.Answer is null && !c.DidNotHappen);
            if (times > 1 || (isDone && times == 0) || (!mayBe && times > 0))
            {
                throw new SimulationFailedException(
                    Checkers.AcknowledgedOnce,
                    $"Transaction {sent.Key} is in the chain {times} times: {string.Join("; ", sent.SelectMany(c => c.ToCalls()))}.");
            }
        }
    }

    /// <summary>The histories of all account groups whose reservations do not expire.</summary>
    /// <returns>Linearizable, or undecided if the search ran out of steps. The campaign counts those.</returns>
    public Verdict CheckLinearizability(long stepLimit)
    {
        var history = calls.Where(c => !c.Group.HasExpiries && !c.DidNotHappen).SelectMany(c => c.ToCalls()).ToArray();
        var result = LedgerHistory.Check(history, stepLimit);
        return result.Verdict == Verdict.Violation
            ? throw new SimulationFailedException(Checkers.Linearizable, result.Text)
            : result.Verdict;
    }

    private static TransactionId? NewId(RecordedCall call) => call.Operation switch
    {
        Operation.Do { Command: SubmitTransaction submit } => submit.Id,
        Operation.Do { Command: ReverseTransaction reverse } => reverse.Id,
        Operation.Do { Command: CapturePending capture } => capture.Id,
        _ => null,
    };
}
