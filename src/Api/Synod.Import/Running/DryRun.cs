using System.Globalization;
using System.Numerics;

namespace Synod.Import;

/// <summary>A transaction as a dry run shows it. Amounts are in minor units.</summary>
internal sealed record PlannedTransaction(
    long Line, string Id, string? EffectiveAt, string Asset, IReadOnlyList<PlannedTransfer> Transfers, string? Reference,
    Metadata? Metadata)
{
    /// <summary>True if it debits an account with a debit limit, which a bank's line passes; else null.</summary>
    public bool? PastLimits { get; init; }

    public static PlannedTransaction Of(MappedRow row)
    {
        var transaction = row.Transaction!;
        return new PlannedTransaction(
            row.Line.Number,
            transaction.Id.Value,
            transaction.EffectiveAt?.ToString(),
            row.Asset.Value,
            [.. transaction.Transfers.Select(PlannedTransfer.Of)],
            transaction.Reference.Value is { Length: > 0 } reference ? reference : null,
            transaction.Metadata.IsEmpty ? null : transaction.Metadata)
        {
            PastLimits = transaction.PastLimits ? true : null,
        };
    }
}

/// <summary>A transfer of a planned transaction.</summary>
internal sealed record PlannedTransfer(string Debit, string Credit, string Amount)
{
    public static PlannedTransfer Of(Transfer transfer) => new(transfer.Debit.Value, transfer.Credit.Value, transfer.Amount.ToString());
}

/// <summary>The balance of an account after an import that finds it empty, in minor units, on its normal side.</summary>
internal sealed record PlannedBalance(string Account, string Asset, string Balance);

/// <summary>The target of a dry run: every row that the mapping accepts counts as new, and nothing is sent.</summary>
/// <param name="planned">Gets every row; null if the first ones are enough.</param>
internal sealed class DryRun(Action<MappedRow>? planned = null) : IImportTarget
{
    private const int MaxShown = 10;

    private readonly List<MappedRow> _first = [];
    private readonly Dictionary<AccountId, (OpenAccount Account, BigInteger Balance)> _accounts = [];

    /// <summary>The first transactions.</summary>
    public IReadOnlyList<PlannedTransaction> Transactions => [.. _first.Select(PlannedTransaction.Of)];

    /// <summary>The accounts that would be opened, by name.</summary>
    public IEnumerable<OpenAccount> Accounts => _accounts.Values.Select(a => a.Account).OrderBy(a => a.Id.Value, StringComparer.Ordinal);

    /// <summary>All accounts, by name.</summary>
    public IReadOnlyList<PlannedBalance> Balances => [.. _accounts.Values
        .OrderBy(a => a.Account.Id.Value, StringComparer.Ordinal)
        .Select(a => new PlannedBalance(
            a.Account.Id.Value, a.Account.Asset.Value, a.Balance.ToString(CultureInfo.InvariantCulture)))];

    public BigInteger BalanceOf(AccountId account) => _accounts.GetValueOrDefault(account).Balance;

    public Task CreateAsync() => Task.CompletedTask;

    public Task OpenAsync(IReadOnlyList<OpenAccount> accounts, ImportTally tally)
    {
        foreach (var account in accounts)
        {
            _accounts.Add(account.Id, (account, BigInteger.Zero));
            tally.Opened(isNew: true);
        }

        return Task.CompletedTask;
    }

    public Task SubmitAsync(IReadOnlyList<MappedRow> rows, ImportTally tally)
    {
        _first.AddRange(rows.Take(MaxShown - _first.Count));
        foreach (var row in rows)
        {
            tally.Done(isNew: true);
            planned?.Invoke(row);
            foreach (var transfer in row.Transaction!.Transfers)
            {
                Add(transfer.Debit, transfer.Amount, NormalSide.Debit);
                Add(transfer.Credit, transfer.Amount, NormalSide.Credit);
            }
        }

        return Task.CompletedTask;
    }

    public Task LeaveOutAsync(IReadOnlyList<MappedRow> rows, ImportTally tally)
    {
        foreach (var row in rows)
        {
            tally.Ignore(row);
        }

        return Task.CompletedTask;
    }

    private void Add(AccountId id, Amount amount, NormalSide side)
    {
        var (account, balance) = _accounts[id];
        _accounts[id] = (account, account.NormalSide == side ? balance + amount.Value : balance - amount.Value);
    }
}
