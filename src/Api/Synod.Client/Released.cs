namespace Synod.Client;

/// <summary>
/// Refuses the retry of a pending transaction whose money was released. A service before 3.0 responds to that retry with 200, which a
/// caller would take to mean that the money is reserved.
/// </summary>
internal static class Released
{
    private const int Status = 422;

    /// <summary>Returns the result of a write that creates a transaction, unless the transaction is voided or has expired.</summary>
    /// <exception cref="SynodProblemException">It is.</exception>
    public static async Task<Written<TransactionDetails>> RefuseAsync(Task<Written<TransactionDetails>> write)
    {
        var written = await write.ConfigureAwait(false);
        return ProblemOf(written.Value) is { } problem ? throw new SynodProblemException(Status, problem) : written;
    }

    private static Problem? ProblemOf(TransactionDetails transaction)
    {
        return transaction switch
        {
            { Resolution.ReplacedBy: { } successor } =>
                Of(ProblemCodes.AlreadyReplaced, $"was replaced by '{successor}'. Continue with that one.") with { ReplacedBy = successor },
            { Status: TransactionStatus.Voided } => Of(ProblemCodes.AlreadyVoided, "was voided. To reserve again, use a new id."),
            { Status: TransactionStatus.Expired } => Of(ProblemCodes.AlreadyExpired, "has expired. To reserve again, use a new id."),
            _ => null,
        };

        Problem Of(string code, string end) => Problem.Of(code, $"The pending transaction '{transaction.Id}' {end}") with
        {
            Title = "The pending transaction has ended.",
            Status = Status,
        };
    }
}
