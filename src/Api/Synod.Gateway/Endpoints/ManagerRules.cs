namespace Synod.Gateway;

/// <summary>Keeps a caller who has the permission <c>manage</c>, and not <c>write</c>, from creating money.</summary>
internal static class ManagerRules
{
    /// <exception cref="ProblemException">One of the accounts needs the permission <c>write</c>.</exception>
    public static void RequireForOpening(Caller caller, LedgerName ledger, IReadOnlyList<OpenAccount> accounts)
    {
        if (!caller.May(Right.Write, ledger) && accounts.FirstOrDefault(account => !Permission.IsManagement(account)) is { } source)
        {
            throw Refusal(caller, ledger, $"Account '{source.Id}' would have an overdraft, or be debit-normal.");
        }
    }

    /// <summary>Returns the change to submit. If its overdraft was checked, it names the revision that was read.</summary>
    /// <exception cref="ProblemException">The change needs the permission <c>write</c>.</exception>
    public static async ValueTask<ChangeAccount> RequireForChangeAsync(GatewayCall call, LedgerName ledger, ChangeAccount change)
    {
        if (call.Caller.May(Right.Write, ledger) || Permission.IsManagement(change))
        {
            return change;
        }

        var account = (await call.RunOnAccountAsync(ledger, change.Id, new FindAccount(change.Id, null, ReadConsistency.Strong))).Account;
        if (IsAbove(change.Overdraft!.Value, account.Overdraft))
        {
            throw Refusal(call.Caller, ledger, $"The change would raise the overdraft of account '{change.Id}'.");
        }

        // By the time that the account reaches a later revision, its overdraft may be lower.
        if (change.Revision > account.Revision)
        {
            throw new RefusedException(new(RefusalCode.AccountChanged, $"Account '{change.Id}' has the revision {account.Revision}."));
        }

        return change with { Revision = change.Revision ?? account.Revision };
    }

    private static bool IsAbove(Overdraft one, Overdraft other) =>
        other.Limit is { } present && (one.Limit is not { } limit || limit.Value > present.Value);

    private static ProblemException Refusal(Caller caller, LedgerName ledger, string reason)
    {
        var lacking = caller.Lacks(new Permission(Right.Write, ledger, null));
        return new ProblemException(lacking with { Detail = $"{reason} {lacking.Detail}" });
    }
}
