using System.Globalization;

namespace Synod.Gateway;

/// <summary>Gets the proof of an account's balance at the end of a closed month of its ledger.</summary>
internal sealed record ProveMonth(LedgerName Name, AccountId Account, DateOnly Month, bool MayState)
    : LedgerRequest("prove-closed-balance", Name), IRunnable<ClosedBalanceProof>
{
    /// <exception cref="ProblemException">The month is out of range, or there is no such account or proof.</exception>
    public async ValueTask<ClosedBalanceProof> RunAsync(ILedgerService ledgers, CancellationToken cancellationToken)
    {
        var month = Month.ToString("yyyy-MM", CultureInfo.InvariantCulture);
        if (!(await ledgers.ReadCalendarAsync(Name, cancellationToken)).TryParsePeriod(month, out _, out var end))
        {
            throw new ProblemException(Problem.Malformed([new InputError("path.month", FieldRules.Month + ".")]));
        }

        try
        {
            return await ledgers.AskAsync(Name, new ProveClosedBalance(Account, end, MayState), cancellationToken)
                ?? throw new ProblemException(new(
                    ProblemType.NotFound,
                    $"The balance of '{Account}' at the end of {month} has not been proved yet. Use PUT to prove it."));
        }
        catch (RefusedException e) when (e.Why.Code == RefusalCode.AccountNotFound)
        {
            throw new ProblemException(NotFoundProblems.Account(Name, Account));
        }
    }
}
