namespace Synod.Runtime;

/// <summary>A way of writing a request that probably does something other than its sender intends (docs/reference/api/strict.md).</summary>
/// <param name="Kind">The kind of ambiguity. A process logs only one warning for each kind.</param>
/// <param name="Text">The message for the sender: what the request does, and how to write it unambiguously.</param>
internal sealed record Ambiguity(AmbiguityKind Kind, string Text)
{
    public Refusal Refusal => new(RefusalCode.AmbiguousRequest, Text);

    public static Ambiguity IgnoredKey(TransactionId pending) => new(
        AmbiguityKind.IgnoredKey,
        $"The header Idempotency-Key does not name a capture of '{pending}'. To capture a part and keep the rest reserved, send the same "
        + "value as \"id\" in the body. To post once and release the rest, send neither the header nor an id.");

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
                && CommandSyntax.Problem(submit) is null && (ImpliedIn(submit).Any() || MissingSharesIn(submit).Any()))
            {
                yield return (i, submit);
            }
        }
    }

    /// <summary>
    /// Returns the formulas (computed amounts) that read the balance of the debited account although the sender did not name it: all
    /// formulas of a transaction with a total, and otherwise those that omit the account.
    /// </summary>
    public static IEnumerable<Formula> ImpliedIn(SubmitTransaction submit) =>
        submit.Formulas!.Where(formula => submit.Total is not null || formula.Omitted is FormulaOmission.Account or FormulaOmission.All);

    /// <summary>
    /// Returns an ambiguity for each formula (computed amount) of the transaction that names an account, but not which share of its balance
    /// to move.
    /// </summary>
    public static IEnumerable<Ambiguity> MissingSharesIn(SubmitTransaction submit) =>
        submit.Formulas!.Where(formula => formula.Omitted == FormulaOmission.Share).Select(formula => new Ambiguity(
            AmbiguityKind.MissingShare,
            $"Transfer {formula.Transfer} of '{submit.Id}' has no share, so it moves as much as '{formula.Of}' has available. "
            + "Send the share, or \"share\": \"1\" to move everything."));

    /// <summary>
    /// Returns the ambiguities of a transaction that a strict service refuses. <paramref name="debitNormal"/> must contain the
    /// transaction's accounts whose normal side is debit.
    /// </summary>
    public static IEnumerable<Ambiguity> In(SubmitTransaction submit, HashSet<AccountId> debitNormal)
    {
        foreach (var formula in ImpliedIn(submit))
        {
            if (formula.Omitted == FormulaOmission.All)
            {
                yield return new(
                    AmbiguityKind.EmptyFormula,
                    $"Transfer {formula.Transfer} of '{submit.Id}' has the amount {{}}, which moves all that '{formula.Of}' has available. "
                    + "Send the amount as a string of minor units, or {\"share\": \"1\"} to move everything.");
            }

            if (debitNormal.Contains(formula.Of))
            {
                var advice = submit.Total is null
                    ? "Name the account to read in \"of\" (--of in the CLI)."
                    : "Give each transfer an amount instead of the total, or take from accounts whose normal side is credit.";
                yield return new(
                    AmbiguityKind.ReadsReceiver,
                    $"Transfer {formula.Transfer} of '{submit.Id}' is computed from the balance of '{formula.Of}'. That account has the "
                    + $"normal side debit, so it receives the amount. {advice}");
            }
        }
    }
}

/// <summary>The kinds of <see cref="Ambiguity"/>.</summary>
internal enum AmbiguityKind
{
    /// <summary>
    /// A request to post a pending transaction has an idempotency key that is not the request's id, so the key has no effect.
    /// </summary>
    IgnoredKey,

    /// <summary>An amount is an empty JSON object, which moves all the money that the account has available.</summary>
    EmptyFormula,

    /// <summary>
    /// A total or a share is computed from the balance of the debited account, but that account's normal side is debit. So it receives the
    /// amount instead of paying it.
    /// </summary>
    ReadsReceiver,

    /// <summary>
    /// A formula names an account but no share, so it moves all that the account has available. Even a strict service only warns, because a
    /// strict service of version 1.7 accepts such a formula.
    /// </summary>
    MissingShare,
}
