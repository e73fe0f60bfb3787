namespace Synod.Ledger;

/// <summary>
/// The transfers of a transaction with <see cref="SubmitTransaction.SettlesDebt"/>. Each grant becomes a transfer of permanent money for
/// its holder's debt, and a grant of the rest. The entry records only these parts, so it needs no rule of its own.
/// </summary>
internal static class DebtSplit
{
    /// <summary>The transaction with its grants split by the present debts.</summary>
    /// <param name="debtOf">Returns a holder's debt.</param>
    public static SubmitTransaction ByDebts(SubmitTransaction submit, Func<AccountId, UInt128> debtOf)
    {
        var debts = new Dictionary<AccountId, UInt128>();
        return Split(submit, (grant, _) =>
        {
            var debt = debts.TryGetValue(grant.Credit, out var rest) ? rest : debtOf(grant.Credit);
            var settled = UInt128.Min(debt, grant.Amount.Value);
            debts[grant.Credit] = debt - settled;
            return settled;
        });
    }

    /// <summary>The transaction with its grants split as in an entry, so that a retry can be compared with that.</summary>
    public static SubmitTransaction AsIn(SubmitTransaction submit, TransactionEntry recorded) => Split(submit, (grant, number) =>
    {
        var isGift = recorded.Additions?.GrantChanges?.Any(change => change.Transfer == number && change.Kind == GrantChangeKind.Given);
        return isGift == true ? 0 : UInt128.Min(recorded.Transfers.ElementAtOrDefault(number).Amount.Value, grant.Amount.Value);
    });

    /// <summary>The asset of each transfer of a split transaction.</summary>
    /// <param name="asked">The transfers before the split.</param>
    /// <param name="assets">Their assets. Both parts of a grant debit the same account, and so have its asset.</param>
    public static ValueList<Asset> AssetsOf(SubmitTransaction split, IReadOnlyList<Transfer> asked, ValueList<Asset> assets)
    {
        var byPayer = asked.Zip(assets).DistinctBy(pair => pair.First.Debit).ToDictionary(pair => pair.First.Debit, pair => pair.Second);
        return new([.. split.Transfers.Select(transfer => byPayer[transfer.Debit])]);
    }

    /// <param name="settledOf">Returns the part of a grant that settles a debt. It also gets the number of the first part.</param>
    private static SubmitTransaction Split(SubmitTransaction submit, Func<Transfer, int, UInt128> settledOf)
    {
        var asked = submit.Expiries!.ToDictionary(expiry => expiry.Transfer, expiry => expiry.ExpiresAt);
        var transfers = new List<Transfer>();
        var expiries = new List<TransferExpiry>();
        for (var i = 0; i < submit.Transfers.Count; i++)
        {
            var transfer = submit.Transfers[i];
            if (!asked.TryGetValue(i, out var expiry))
            {
                transfers.Add(transfer);
                continue;
            }

            var settled = settledOf(transfer, transfers.Count);
            if (settled > 0)
            {
                transfers.Add(transfer with { Amount = new Amount(settled) });
            }

            if (settled < transfer.Amount.Value)
            {
                expiries.Add(new TransferExpiry(transfers.Count, expiry));
                transfers.Add(transfer with { Amount = new Amount(transfer.Amount.Value - settled) });
            }
        }

        return submit with { Transfers = transfers, Expiries = expiries.Count == 0 ? null : expiries, SettlesDebt = false };
    }
}
