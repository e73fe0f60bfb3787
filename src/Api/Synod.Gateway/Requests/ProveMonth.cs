using System.Globalization;

namespace Synod.Gateway;

/// <summary>Gets the proof of an account's balance at the end of a closed month of its ledger.</summary>
internal sealed record ProveMonth(LedgerName Name, AccountId Account, DateOnly Month, bool MayState)
    : ServiceRequest<ClosedBalanceProof>("prove-closed-balance")
{
    public override LedgerName? About => Name;

    public override bool IsRefusedByReplica => MayState;

    /// <exception cref="ProblemException">The month is out of range, or there is no such account or proof.</exception>
    protected override async ValueTask<ClosedBalanceProof> SendAsync(ILedgerService ledgers, CancellationToken cancellationToken)
    {
        var month = Month.ToString("yyyy-MM", CultureInfo.InvariantCulture);
        if (!(await ledgers.RunAsync(new ReadCalendar(Name), cancellationToken)).TryParsePeriod(month, out _, out var end))
        {
            throw new ProblemException(Problem.Malformed([new InputError("path.month", FieldRules.Month + ".")]));
        }

        try
        {
            return await ledgers.RunAsync(Name, new ProveClosedBalance(Account, end, MayState), cancellationToken)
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
