using System.Numerics;

namespace Synod.Ledger;

/// <summary>
/// An account in a shard's state. Its metadata is on disk, with the entry that opened the account or last changed the metadata.
/// </summary>
/// <param name="Id">The account's name.</param>
/// <param name="Asset">The asset that it counts.</param>
/// <param name="NormalSide">The side on which its balance grows.</param>
/// <param name="Overdraft">How far its balance may go below zero.</param>
/// <param name="OpenedAt">Position in the shard's tree of the entry that opened it.</param>
/// <param name="Totals">Its running totals.</param>
public sealed record Account(
    AccountId Id, Asset Asset, NormalSide NormalSide, Overdraft Overdraft, ulong OpenedAt, Totals Totals)
{
    /// <summary>Whether it is open, frozen or closed.</summary>
    public AccountStatus Status { get; init; }

    /// <summary>Its newest change; null if it was never changed.</summary>
    public AccountChange? Change { get; init; }

    /// <summary>How often it was changed.</summary>
    public int Revision => Change?.Revision ?? 0;

    /// <summary>
    /// True if the totals respect the overdraft. Pending amounts that would lower the balance count; those that would raise it do
    /// not.
    /// </summary>
    public bool IsWithinOverdraft => new AccountTerms(Asset, NormalSide, Overdraft).Permit(Totals, UInt128.Zero);

    /// <summary>
    /// The free balance: the balance less reserved and held amounts, not counting the overdraft. Negative if the account owes.
    /// </summary>
    public BigInteger Free(Held held) => NormalSide == NormalSide.Credit
        ? (BigInteger)Totals.CreditsPosted.Value - Totals.DebitsPosted.Value - Totals.DebitsPending.Value - held.NetDebits
        : (BigInteger)Totals.DebitsPosted.Value - Totals.CreditsPosted.Value - Totals.CreditsPending.Value - held.NetCredits;

    /// <summary>The account with its holds counted as pending.</summary>
    public Account WithPending(Held held) => this with
    {
        Totals = Totals with
        {
            DebitsPending = new Amount(Totals.DebitsPending.Value + held.Debits),
            CreditsPending = new Amount(Totals.CreditsPending.Value + held.Credits),
        },
    };
}

/// <summary>The newest change to an account.</summary>
/// <param name="Revision">Its number, from 1.</param>
/// <param name="Index">Position in the shard's tree of its entry.</param>
/// <param name="MetadataIndex">Position of the entry that has the account's metadata: a change, or the account's opening.</param>
public sealed record AccountChange(int Revision, ulong Index, ulong MetadataIndex);

/// <summary>An account that was changed since it was opened.</summary>
/// <param name="Terms">Its terms now.</param>
/// <param name="Change">The newest change.</param>
internal sealed record ChangedAccount(AccountTerms Terms, AccountChange Change);
