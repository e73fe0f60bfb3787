using Synod.Ledger;

namespace Synod.Histories;

/// <summary>A client's operation.</summary>
public abstract record Operation
{
    private Operation()
    {
    }

    /// <summary>A command.</summary>
    /// <param name="Command">The command, well-formed: any but <see cref="CreateLedger"/>.</param>
    public sealed record Do(Command Command) : Operation
    {
        /// <inheritdoc/>
        public override string ToString() => OperationText.Of(Command);
    }

    /// <summary>A strong read of an account.</summary>
    /// <param name="Id">The account.</param>
    public sealed record ReadAccount(AccountId Id) : Operation
    {
        /// <inheritdoc/>
        public override string ToString() => $"read account {Id}";
    }

    /// <summary>A strong read of several accounts at the same moment.</summary>
    /// <param name="Ids">The accounts.</param>
    public sealed record ReadAccounts(IReadOnlyList<AccountId> Ids) : Operation
    {
        /// <inheritdoc/>
        public override string ToString() => $"read accounts {string.Join(", ", Ids)}";
    }

    /// <summary>A read of the sums, with a group for each account.</summary>
    /// <param name="Ids">All accounts that the sums can have.</param>
    public sealed record ReadSums(IReadOnlyList<AccountId> Ids) : Operation
    {
        /// <inheritdoc/>
        public override string ToString() => $"add up {string.Join(", ", Ids)}";
    }

    /// <summary>A strong read of a transaction.</summary>
    /// <param name="Id">The transaction.</param>
    public sealed record ReadTransaction(TransactionId Id) : Operation
    {
        /// <inheritdoc/>
        public override string ToString() => $"read transaction {Id}";
    }
}
