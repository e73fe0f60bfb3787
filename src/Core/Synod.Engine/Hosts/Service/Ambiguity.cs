namespace Synod.Engine.Hosts;

/// <summary>
/// Recognizes the ways of writing a request that probably do something other than its sender intends (docs/reference/api/strict.md). Each
/// refusal says what the request would do, and how to write it unambiguously.
/// </summary>
internal static class Ambiguity
{
    /// <summary>
    /// Returns the transactions that may be ambiguous, each with its index in <paramref name="commands"/>. These are the well-formed
    /// transactions that have a total, or a formula (an amount that is computed from a balance) that omits a field.
    /// </summary>
    public static IEnumerable<(int Item, SubmitTransaction Submit)> CandidatesIn(IReadOnlyList<Command> commands)
    {
        for (var i = 0; i < commands.Count; i++)
        {
            // A batch stores its rows compactly. Check a row's options first, so that rows without a total or formula allocate no command.
            var mayCompute = commands is not TransactionBatch batch || batch.OptionsOf(i) is { Total: not null } or { Formulas: not null };
            if (mayCompute && commands[i] is SubmitTransaction submit and ({ Total: not null } or { Formulas: not null })
                && CommandSyntax.Problem(submit) is null
                && (submit.Total is not null || submit.Formulas!.Any(formula => formula.Omitted != FormulaOmission.None)))
            {
                yield return (i, submit);
            }
        }
    }

    /// <summary>Returns the accounts whose balances the transaction reads although its sender did not ask for them by name.</summary>
    public static IEnumerable<AccountId> ImpliedAccountsOf(SubmitTransaction submit) =>
        submit.Formulas!.Where(formula => IsAccountImplied(submit, formula)).Select(formula => formula.Of);

    /// <summary>Returns the refusal of the transaction's first ambiguous transfer; null if it has none.</summary>
    /// <param name="submit">A candidate.</param>
    /// <param name="debitNormal">Those of its implied accounts whose normal side is debit.</param>
    public static Refusal? Find(SubmitTransaction submit, HashSet<AccountId> debitNormal)
    {
        foreach (var formula in submit.Formulas!)
        {
            if ((MissingValueOf(formula) ?? ReadsReceiver(submit, formula, debitNormal)) is { } problem)
            {
                return Refuse($"Transfer {formula.Transfer} of '{submit.Id}' {problem}");
            }
        }

        return null;
    }

    public static Refusal Refuse(string detail) => new(RefusalCode.AmbiguousRequest, detail);

    private static string? MissingValueOf(Formula formula) => formula.Omitted switch
    {
        FormulaOmission.All => $"has the amount {{}}, which would move all that '{formula.Of}' has available. "
            + "Send the amount as a string of minor units, or {\"share\": \"1\"} to move everything.",
        FormulaOmission.Share => $"has no share, so it would move as much as '{formula.Of}' has available. "
            + "Send the share, or \"share\": \"1\" to move everything.",
        _ => null,
    };

    private static string? ReadsReceiver(SubmitTransaction submit, Formula formula, HashSet<AccountId> debitNormal)
    {
        if (!IsAccountImplied(submit, formula) || !debitNormal.Contains(formula.Of))
        {
            return null;
        }

        var advice = submit.Total is null
            ? "Name the account to read in \"of\" (--of in the CLI)."
            : "Give each transfer an amount instead of the total, or take from accounts whose normal side is credit.";
        return $"is computed from the balance of '{formula.Of}'. That account has the normal side debit, so it receives the amount. "
            + advice;
    }

    private static bool IsAccountImplied(SubmitTransaction submit, Formula formula) =>
        submit.Total is not null || formula.Omitted == FormulaOmission.Account;
}
