using System.Globalization;
using Synod.Histories;
using Synod.Ledger;

namespace Synod.Simulation;

/// <content>The client's commands.</content>
internal sealed partial class Client
{
    private SubmitTransaction NewTransaction(AccountGroup group, PendingTerms? terms)
    {
        // Holds on another shard mostly come from a second transfer.
        var transfers = Enumerable.Range(0, _random.Chance(group.IsSpread ? 0.5 : 0.8) ? 1 : 2).Select(_ =>
        {
            var from = _random.Below(group.Accounts.Count);
            var to = (from + _random.Between(1, group.Accounts.Count - 1)) % group.Accounts.Count;
            return NewTransfer(group.Accounts[from], group.Accounts[to]);
        });
        var id = NewId();
        var transaction = new SubmitTransaction(id, [.. transfers], terms, MetadataOf(id), default)
        {
            EffectiveAt = terms is null ? DateOf(id) : null,
        };
        var passesOn = transaction.Transfers is [var first, var second] && first.Credit == second.Debit;
        return terms is null && id.AsSpan()[^1] % 5 == 0 && !(group.IsSpread && passesOn) ? Computed(transaction) : transaction;
    }

    // Half of them debit the account that may owe, so that several in a batch have the same home and succeed.
    private SubmitTransaction NewPlainTransfer(AccountGroup group)
    {
        var (id, from) = (NewId(), _random.Chance(0.5) ? group.Accounts[0] : _random.Pick(group.Accounts));
        var to = _random.Pick([.. group.Accounts.Where(account => !group.AreTogether(from, account))]);
        return new SubmitTransaction(id, [NewTransfer(from, to)], null, Metadata.None, default) { EffectiveAt = DateOf(id) };
    }

    // Half of what is on the account that pays, and at most 30.
    private static SubmitTransaction Computed(SubmitTransaction transaction) => transaction with
    {
        Transfers = [transaction.Transfers[0] with { Amount = Amount.Zero }, .. transaction.Transfers.Skip(1)],
        Formulas = new ValueList<Formula>([new Formula(0, 1, 2, transaction.Transfers[0].Debit, new Amount(30))]),
    };

    // Half of the transactions get metadata. The id decides, as for the date.
    private static Metadata MetadataOf(TransactionId id) =>
        id.AsSpan()[^1] % 2 == 0 && Metadata.TryCreate([new("order", id.Value)], out var metadata, out _) ? metadata : Metadata.None;

    // About a third of the transactions get a date in the past. The id decides, for the same reason as in IsInColumns.
    private static Timestamp? DateOf(TransactionId id) => id.AsSpan()[^1] is var last && last % 3 == 0 ? new Timestamp(last) : null;

    // Changes only the group's last account, because the first ones fund the others. The overdraft depends on the revision and the status
    // on the number, so two changes of the same revision differ.
    private ChangeAccount NewChange(AccountGroup group, int number) => new(group.Accounts[^1], group.Revision)
    {
        Overdraft = new Overdraft(new Amount((ulong)(100 + group.Revision))),
        Status = (AccountStatus)((_ids + number) % 3),
    };

    private ReverseTransaction NewReversal(AccountGroup group)
    {
        var id = NewId();
        var posted = FirstPosted(group);
        var original = posted ?? group.Sent[0];
        return new ReverseTransaction(id, original.Id, Metadata.None, default)
        {
            // All dates are on one day. An original without a date is of a later day, and its refund must not be dated before it.
            EffectiveAt = posted?.EffectiveAt is null ? null : DateOf(id),

            // Two thirds refund a part of the first transfer, and a few skip the overdraft check.
            Amounts = id.AsSpan()[^1] % 3 == 0
                ? null
                : [.. original.Transfers.Select((t, i) => i > 0 ? Amount.Zero : PartOf(t, 3))],
            PastOverdraft = id.AsSpan()[^1] % 4 == 0,
        };
    }

    // The group's first posted transaction that was acknowledged to any client.
    private SubmitTransaction? FirstPosted(AccountGroup group) => _calls
        .Where(call => call.Group == group && call.Answer is Answer.Done)
        .Select(call => (call.Operation as Operation.Do)?.Command)
        .OfType<SubmitTransaction>()
        .FirstOrDefault(transaction => transaction.Pending is null);

    // Most commands that fit in columns are sent that way. The id decides, because a random draw would change the run of every seed.
    private static bool IsInColumns(RecordedCall call) => call.TransactionId is { } id && id.AsSpan()[^1] % 5 != 0;

    private static IReadOnlyList<Command> InColumns(IReadOnlyList<Command> commands)
    {
        var transactions = commands.OfType<SubmitTransaction>().ToArray();
        return transactions.Length < commands.Count || transactions.Any(t => t.Formulas is not null)
            ? commands
            : BulkTransactions.ToBatch(transactions);
    }

    // Other content under an id that was used before, often for another home.
    private SubmitTransaction NewMisuse(AccountGroup group)
    {
        var used = Recent(group);
        return NewTransaction(group, null) with { Id = used.Id };
    }

    // Funds the accounts. Otherwise most transactions that hold money on another shard would be refused.
    private SubmitTransaction NewFunding(AccountGroup group) => new(
        NewId(), [.. group.Accounts.Skip(1).SkipLast(1).Select(a => NewTransfer(group.Accounts[0], a))], null, Metadata.None, default);

    private Transfer NewTransfer(AccountId from, AccountId to) => new(from, to, new Amount((ulong)_random.Between(1, 40)));

    // In full, or in part: nothing of the first of two transfers, half of a single one.
    private PostPending NewPost(SubmitTransaction pending) => new(
        pending.Id,
        _random.Chance(0.5)
            ? null
            : pending.Transfers is [_, var second] ? [Amount.Zero, second.Amount]
            : [PartOf(pending.Transfers[0], 2)])
    {
        EffectiveAt = DateOf(pending.Id),
    };

    // Two parts at once for a group on several shards, so that the other shards get both together.
    private IReadOnlyList<Command> NewCaptures(AccountGroup group)
    {
        var reservation = RecentReservation(group);
        return [.. Enumerable.Range(0, group.IsSpread ? 2 : 1).Select(_ => NewCapture(reservation))];
    }

    // A third of each transfer, so that a few of them take it all; or all that is left.
    private CapturePending NewCapture(SubmitTransaction pending)
    {
        var id = NewId();
        return new CapturePending(
            id, pending.Id, id.AsSpan()[^1] % 4 == 0 ? null : [.. pending.Transfers.Select(t => PartOf(t, 3))]);
    }

    // Rounded up, and at least 1: a computed amount is not known yet, and is 0 here.
    private static Amount PartOf(Transfer transfer, uint parts) =>
        new(UInt128.Max(1, (transfer.Amount.Value + parts - 1) / parts));

    // One of the last few transactions, so that several clients pick the same one.
    private SubmitTransaction Recent(AccountGroup group) => group.Sent[^_random.Between(1, Math.Min(4, group.Sent.Count))];

    // Sometimes returns a transaction that is not a reservation, to test that refusal too.
    private SubmitTransaction RecentReservation(AccountGroup group) =>
        _random.Chance(0.8) && group.Sent.FindLast(s => s.Pending is not null) is { } last ? last : Recent(group);

    private PendingTerms NewTerms(AccountGroup group) =>
        new(group.HasExpiries ? _random.Between(1, 10) : null);

    private TransactionId NewId() =>
        TransactionId.Parse(string.Create(CultureInfo.InvariantCulture, $"c{_number}.{++_ids}"));
}
