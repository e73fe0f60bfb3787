using System.Globalization;
using System.Numerics;
using System.Text.Json.Serialization;

namespace Synod.Ledger;

/// <summary>
/// How a transfer's amount is computed by the deciding shard: a share of an account's free balance, rounded down, with an optional maximum.
/// </summary>
/// <param name="Transfer">The number of the transfer in its transaction, from 0.</param>
/// <param name="Share">The share, from 1.</param>
/// <param name="Parts">The denominator, from 1: a share of 1 with 3 parts is a third. The fraction is in lowest terms.</param>
/// <param name="Of">The account.</param>
/// <param name="AtMost">The maximum amount; null for no limit.</param>
public readonly record struct Formula(int Transfer, ulong Share, ulong Parts, AccountId Of, Amount? AtMost)
{
    /// <summary>The refusal of formulas whose accounts are on several shards.</summary>
    public static Refusal Apart { get; } = new(
        RefusalCode.FormulasApart, "Its formulas or bounds ask for accounts on different shards, which no shard can read at one moment.");

    /// <summary>The refusal of a transaction with formulas that credits an account on another shard, and later debits it.</summary>
    public static Refusal PassedOn { get; } = new(
        RefusalCode.FormulasApart,
        "It has formulas, and debits an account on another shard after crediting it. That shard does not know the amount yet.");

    /// <summary>Reads a share, <c>4</c> or <c>1/3</c>, and reduces it; false if the text is not a share.</summary>
    public static bool TryParseShare(string? text, out (ulong Share, ulong Parts) share)
    {
        share = default;
        var slash = text?.IndexOf('/', StringComparison.Ordinal) ?? 0;
        if (text is null || !TryParse(slash < 0 ? text : text[..slash], out var some)
            || !TryParse(slash < 0 ? "1" : text[(slash + 1)..], out var parts))
        {
            return false;
        }

        var common = (ulong)BigInteger.GreatestCommonDivisor(some, parts);
        share = (some / common, parts / common);
        return true;

        static bool TryParse(string digits, out ulong number) =>
            ulong.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out number) && number > 0 && digits[0] != '0';
    }

    /// <summary>The share as text: <c>4</c> or <c>1/3</c>.</summary>
    public string ShareText => Parts == 1
        ? Share.ToString(CultureInfo.InvariantCulture)
        : string.Create(CultureInfo.InvariantCulture, $"{Share}/{Parts}");

    /// <summary>The fields that its sender left out, for the check for ambiguous requests. No entry records them.</summary>
    [JsonIgnore]
    public FormulaOmission Omitted { get; init; }

    /// <summary>True if both compute the same amount. A retry may spell its formula differently.</summary>
    public bool Equals(Formula other) =>
        Transfer == other.Transfer && Share == other.Share && Parts == other.Parts && Of == other.Of && AtMost == other.AtMost;

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Transfer, Share, Parts, Of, AtMost);

    /// <summary>
    /// Computes the amounts of a transaction in order, each from the balances after the earlier transfers.
    /// </summary>
    /// <param name="transfers">The transfers. Those with a formula have the amount 0.</param>
    /// <param name="formulas">The formulas, in the order of their transfers.</param>
    /// <param name="accounts">The accounts that the formulas name, with their held amounts.</param>
    /// <returns>The transfers with all amounts; null if one would pass 2^128 - 1.</returns>
    public static TransferList? Compute(
        IReadOnlyList<Transfer> transfers, ValueList<Formula> formulas,
        IReadOnlyDictionary<AccountId, (Account Account, Held Held)> accounts) => Compute(transfers, formulas, accounts, total: null);

    /// <summary>The same for a transaction that may have a total: formulas stop at it, and the last transfer takes the rest.</summary>
    public static TransferList? Compute(
        IReadOnlyList<Transfer> transfers, ValueList<Formula> formulas,
        IReadOnlyDictionary<AccountId, (Account Account, Held Held)> accounts, Amount? total)
    {
        ArgumentNullException.ThrowIfNull(transfers);
        ArgumentNullException.ThrowIfNull(formulas);
        ArgumentNullException.ThrowIfNull(accounts);
        var left = accounts.ToDictionary(known => known.Key, known => known.Value.Account.Free(known.Value.Held));
        var computed = new Transfer[transfers.Count];
        var next = 0;
        var rest = total;
        for (var i = 0; i < computed.Length; i++)
        {
            var transfer = transfers[i];
            if (next < formulas.Count && formulas[next].Transfer == i)
            {
                var formula = formulas[next++];
                var amount = BigInteger.Max(left[formula.Of], 0) * formula.Share / formula.Parts;
                if ((rest ?? formula.AtMost) is { } most && amount > most.Value)
                {
                    amount = most.Value;
                }

                if (amount > UInt128.MaxValue)
                {
                    return null;
                }

                transfer = transfer with { Amount = new Amount((UInt128)amount) };
            }

            if (rest is { } open)
            {
                if (i == computed.Length - 1)
                {
                    transfer = transfer with { Amount = open };
                }

                rest = new Amount(open.Value - transfer.Amount.Value);
            }

            Move(transfer.Debit, NormalSide.Debit, transfer.Amount.Value);
            Move(transfer.Credit, NormalSide.Credit, transfer.Amount.Value);
            computed[i] = transfer;
        }

        return new TransferList(computed);

        void Move(AccountId id, NormalSide side, BigInteger amount)
        {
            if (accounts.TryGetValue(id, out var known))
            {
                left[id] += known.Account.NormalSide == side ? amount : -amount;
            }
        }
    }

    /// <summary>The formulas of a transaction with a total: each transfer but the last may empty its debited account.</summary>
    internal static ValueList<Formula> OfTotal(IReadOnlyList<Transfer> transfers) =>
        new([.. transfers.SkipLast(1).Select((transfer, number) => new Formula(number, 1, 1, transfer.Debit, null))]);

    /// <summary>An error message if a transaction's formulas are invalid; otherwise null.</summary>
    internal static string? Problem(IReadOnlyList<Transfer> transfers, ValueList<Formula> formulas, Amount? total)
    {
        if (total is { } sum)
        {
            return sum.IsZero || transfers.Count < 2 || transfers.Any(one => !one.Amount.IsZero) || !formulas.Equals(OfTotal(transfers))
                ? "A total must be above zero, and needs two or more transfers without amounts or formulas."
                : null;
        }

        var before = -1;
        foreach (var formula in formulas)
        {
            if (formula.Transfer <= before || formula.Transfer >= transfers.Count || !transfers[formula.Transfer].Amount.IsZero)
            {
                return "Formulas must be in the order of their transfers, and those transfers must have no amount.";
            }

            if (formula.Of == default || formula.Share == 0 || formula.Parts == 0
                || BigInteger.GreatestCommonDivisor(formula.Share, formula.Parts) != 1)
            {
                return "A formula needs an account and a share in lowest terms.";
            }

            before = formula.Transfer;
        }

        return formulas.Count == 0 ? "Give at least one formula, or leave the formulas out."
            : transfers.Count(transfer => transfer.Amount.IsZero) == formulas.Count ? null
            : "A transfer has neither an amount nor a formula.";
    }

    /// <summary>The transfers as they were submitted, without the computed amounts.</summary>
    internal static TransferList Asked(TransferList computed, ValueList<Formula> formulas, Amount? total)
    {
        if (total is not null)
        {
            return computed.Less(computed);
        }

        var asked = computed.ToArray();
        foreach (var formula in formulas.Where(formula => formula.Transfer < asked.Length))
        {
            asked[formula.Transfer] = asked[formula.Transfer] with { Amount = Amount.Zero };
        }

        return new TransferList(asked);
    }
}

/// <summary>The fields that the sender of a formula left out.</summary>
public enum FormulaOmission
{
    /// <summary>It names its account.</summary>
    None,

    /// <summary>It names no account, and so reads the debited one.</summary>
    Account,

    /// <summary>It has no field with a value, and so empties the debited account.</summary>
    All,

    /// <summary>It names only its account, and so moves as much as that has available.</summary>
    Share,
}
