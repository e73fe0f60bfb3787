using System.Collections.Concurrent;
using Synod.Client;
using Synod.Ledger;

namespace Synod.Extensions.AI;

/// <summary>The services and options that all calls of one budget share.</summary>
internal sealed class BudgetServices(ChatBudget budget, ISynodClient client, TimeProvider clock, BudgetMonitor monitor)
{
    private const int MaxCheckedLedgers = 10_000;

    // How long the end of a call waits for the ledger. The work then goes on without the caller.
    private static readonly TimeSpan LongestWait = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<LedgerName, bool> _checkedLedgers = new();

    public ChatBudget Budget => budget;

    public ISynodClient Client => client;

    public TimeProvider Clock => clock;

    public BudgetMonitor Monitor => monitor;

    /// <summary>
    /// Throws the service's refusal if it would accept reservations, but not every charge. That is so for a consortium ledger, and for a
    /// key without the permissions <c>write</c> and <c>past-overdraft</c>. The ledgers that have passed are cached.
    /// </summary>
    public async Task RequireSettlementsAsync(LedgerName ledger, CancellationToken cancellationToken)
    {
        if (_checkedLedgers.ContainsKey(ledger))
        {
            return;
        }

        try
        {
            var unused = TransactionId.Parse($"chat:{Guid.NewGuid():N}");
            await client.SettleAsync(ledger, new SettlePending(unused, Amount.Zero) { WorkIsDone = true }, cancellationToken);
        }
        catch (SynodProblemException e) when (e.Problem.Code == ProblemCodes.TransactionNotFound)
        {
            if (_checkedLedgers.Count >= MaxCheckedLedgers)
            {
                _checkedLedgers.Clear();
            }

            _checkedLedgers[ledger] = true;
        }
    }

    /// <summary>Makes the next call check a ledger again.</summary>
    public void ForgetCheck(LedgerName ledger) => _checkedLedgers.TryRemove(ledger, out _);

    /// <summary>Waits until some work has ended, but only for a few seconds.</summary>
    public async Task WaitBrieflyAsync(Task work) => await work.WaitAsync(LongestWait, clock)
        .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
}
