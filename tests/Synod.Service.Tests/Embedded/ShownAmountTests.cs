using Synod.Client;
using Synod.Ledger;
using Synod.Testing;

namespace Synod.Embedded.Tests;

/// <summary>
/// Previews and lists show the money that moves, over random reservations, captures, refunds and grants. The environment variable
/// <c>PROPERTY_SEED</c> selects other cases.
/// </summary>
public sealed class ShownAmountTests : IDisposable
{
    private const int Steps = 600;
    private static readonly LedgerName Shop = LedgerName.Parse("shop");
    private static readonly Asset Points = Asset.Parse("PT/0");
    private static readonly AccountId Giver = AccountId.Parse("home:plans");
    private static readonly AccountId[] Holders = [AccountId.Parse("home:ada"), AccountId.Parse("home:kim")];
    private static readonly AccountId[] Payees = [Giver, AccountId.Parse("sales"), AccountId.Parse("fees"), AccountId.Parse("tax")];

    private readonly SynodTestLedger _ledger = new();
    private readonly Random _random = new(Effort.Seed);

    private readonly List<TransactionId> _grants = [];
    private readonly List<TransactionId> _pending = [];
    private readonly List<TransactionId> _payments = [];
    private readonly List<TransactionId> _refunds = [];
    private int _count;

    private ISynodClient Books => _ledger.Client;

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task Previews_less_their_lapses_are_the_real_balances_and_posted_rows_add_up_to_the_journal(int shards)
    {
        await Books.CreateLedgerAsync(new CreateLedger(Shop, shards) { Together = shards > 1 ? 1 : null });
        await Books.OpenAccountsAsync(
            Shop, [.. Holders.Concat(Payees).Select(id => new OpenAccount(id, Points) { Overdraft = Overdraft.Unlimited })]);

        var lapsing = new HashSet<Type>();
        for (var step = 0; step < Steps; step++)
        {
            var command = NextCommand();
            if (command is ChangeGrant end)
            {
                await Books.ChangeGrantAsync(Shop, end);
            }
            else if (await CompareWithPreviewAsync(command) is { Lapses: not null })
            {
                lapsing.Add(command.GetType());
            }
        }

        Assert.Equal([nameof(PostPending), nameof(ReverseTransaction), nameof(VoidPending)], lapsing.Select(type => type.Name).Order());
        await CompareRowsWithJournalAsync();
    }

    public void Dispose() => _ledger.Dispose();

    private async Task<ItemResult> CompareWithPreviewAsync(Command command)
    {
        var preview = (await Books.SubmitBatchAsync(Shop, [command], preview: true).IncludingFailures())[0];
        var real = (await Books.SubmitBatchAsync(Shop, [command]).IncludingFailures())[0];

        Assert.Equal(real.Status, preview.Status);
        foreach (var (id, _, balance, available) in preview.Balances ?? [])
        {
            var account = await Books.ReadAccountAsync(Shop, id);
            Assert.Equal((real.Id, id, account.Balance, account.Available), (real.Id, id, balance, available));
        }

        return preview;
    }

    private async Task CompareRowsWithJournalAsync()
    {
        var csv = string.Concat(await Books.ListTransactionsAsync(Shop).ReadCsvAsync().ToArrayAsync());
        var sides = new List<string>();
        foreach (var row in csv.Split('\n'))
        {
            if (row.Split(',') is [_, var id, "posted", var debit, var credit, _, not "0" and var amount, ..])
            {
                sides.Add($"{id} {debit} {amount} 0");
                sides.Add($"{id} {credit} 0 {amount}");
            }
        }

        var journal = await Books.ReadJournalAsync(Shop, default).ToArrayAsync();
        Assert.NotEmpty(journal);
        Assert.All(journal, line => Assert.Equal(_refunds.Contains(line.Transaction), line.Reference.Length == 0));
        var lines = journal.Select(line => $"{line.Transaction} {line.Account} {line.Debit} {line.Credit}");
        Assert.Equal(lines.Order(), sides.Order());
    }

    // The ledger refuses some of these, such as a capture of more than is left.
    private Command NextCommand()
    {
        var id = TransactionId.Parse($"t-{++_count}");
        var reference = Reference.Parse($"ORD-{_count}");
        switch (_random.Next(12))
        {
            case 0 or 1:
                _grants.Add(id);
                return new SubmitTransaction(id, new Transfer(Giver, AnyOf(Holders), UpTo(150)))
                {
                    Reference = reference,
                    Expiries = [new(0, Timestamp.Max)],
                };
            case 2 or 3 when _grants.Count > 2:
                return ChangeGrant.End(TakeFrom(_grants));
            case 4 when _pending.Count > 0:
                _payments.Add(id);
                return new CapturePending(id, AnyOf(_pending), PartOrAll());
            case 5 when _pending.Count > 0:
                _payments.Add(TakeFrom(_pending));
                return new PostPending(_payments[^1], PartOrAll());
            case 6 when _pending.Count > 0:
                return new VoidPending(TakeFrom(_pending));
            case 7 when _payments.Count > 0:
                _refunds.Add(id);
                return new ReverseTransaction(id, AnyOf(_payments)) { Amounts = PartOrAll() };
            case 8 when _grants.Count > 0 && _random.Next(3) == 0:
                _refunds.Add(id);
                return new ReverseTransaction(id, AnyOf(_grants)) { PastOverdraft = true };
            default:
                PendingTerms? terms = _random.Next(3) == 0 ? null : new PendingTerms(null);
                (terms is null ? _payments : _pending).Add(id);
                return new SubmitTransaction(id, Payment(), Payment()) { Reference = reference, Pending = terms };
        }
    }

    private Transfer Payment() => new(AnyOf(Holders), AnyOf(Payees), UpTo(30));

    private Amount[]? PartOrAll() => _random.Next(4) == 0 ? null : [UpTo(5), new Amount((ulong)_random.Next(3))];

    private Amount UpTo(int most) => new((ulong)_random.Next(most) + 1);

    private T AnyOf<T>(IReadOnlyList<T> items) => items[_random.Next(items.Count)];

    private TransactionId TakeFrom(List<TransactionId> ids)
    {
        var id = AnyOf(ids);
        ids.Remove(id);
        return id;
    }
}
