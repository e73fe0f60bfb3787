using Synod.Ledger;

namespace Synod.Extensions.AI;

/// <summary>The accounts that pay for the calls of a model. The model's provider gets none of this.</summary>
public sealed class ChatPayer
{
    /// <summary>Creates a payer from a chain of accounts, each of which pays the whole price to the next.</summary>
    /// <param name="ledger">The ledger of the accounts.</param>
    /// <param name="accounts">The account with the funds, then any accounts with caps, and last the account that earns the price.</param>
    /// <exception cref="ArgumentException">There are fewer than two accounts, or one is named twice.</exception>
    public ChatPayer(LedgerName ledger, params IReadOnlyList<AccountId> accounts)
    {
        ArgumentNullException.ThrowIfNull(accounts);
        if (accounts.Count < 2 || accounts.Distinct().Count() < accounts.Count)
        {
            throw new ArgumentException(
                "Give at least two accounts, and each only once: the first pays, and the last earns the price.", nameof(accounts));
        }

        Ledger = ledger;
        Accounts = [.. accounts];
    }

    /// <summary>The ledger of the accounts.</summary>
    public LedgerName Ledger { get; }

    /// <summary>The accounts, each of which pays the whole price to the next.</summary>
    public IReadOnlyList<AccountId> Accounts { get; }

    /// <summary>This payer's prices; null for those of the <see cref="ChatBudget"/>.</summary>
    public ChatPriceList? Prices { get; init; }

    /// <summary>The metadata of each charge, such as the id of a conversation. It can be erased.</summary>
    public Metadata Metadata { get; init => field = value ?? throw new ArgumentNullException(nameof(value)); } = Metadata.None;

    internal Transfer[] TransfersOf(Amount amount) =>
        [.. Accounts.Zip(Accounts.Skip(1), (debit, credit) => new Transfer(debit, credit, amount))];
}
