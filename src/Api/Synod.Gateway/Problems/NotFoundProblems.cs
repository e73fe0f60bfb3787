namespace Synod.Gateway;

/// <summary>The problems of things that do not exist, in the same words over HTTP and in an application that embeds the ledger.</summary>
internal static class NotFoundProblems
{
    public const string LedgerAdvice = " Check the name, or create the ledger first.";

    public static Problem Ledger(LedgerName ledger) => new(ProblemType.LedgerNotFound, $"There is no ledger '{ledger}'.{LedgerAdvice}");

    public static Problem Account(LedgerName ledger, AccountId id, bool isPast = false) => new(
        ProblemType.AccountNotFound,
        isPast ? $"There was no account '{id}' in the ledger '{ledger}' then." : $"There is no account '{id}' in the ledger '{ledger}'.");

    public static Problem Transaction(LedgerName ledger, TransactionId id) =>
        new(ProblemType.TransactionNotFound, $"There is no transaction '{id}' in the ledger '{ledger}'.");

    public static Problem Shard(LedgerName ledger, int shard) =>
        new(ProblemType.ShardNotFound, $"The ledger '{ledger}' has no shard {shard}.");

    public static Problem Block(LedgerName ledger, int shard, ulong height) =>
        new(ProblemType.BlockNotFound, $"Shard {shard} of '{ledger}' has no block {height} yet.");

    public static Problem Webhook(LedgerName ledger, string id) =>
        new(ProblemType.WebhookNotFound, $"There is no webhook '{id}' in the ledger '{ledger}'.");

    public static Problem Event(string webhook, string id) =>
        new(ProblemType.EventNotFound, $"'{id}' is not among the failed events of the webhook '{webhook}'.");
}
