using System.Globalization;
using Microsoft.Extensions.Time.Testing;
using Synod.Client;
using Synod.Ledger;
using Xunit.Abstractions;

namespace Synod.Cli.Tests;

/// <summary>
/// A random life of debit limits against <see cref="LimitModel"/>, from 26 March to 2 April 2027 in Prague: through midnights, the
/// beginning of summer time, a month's end and restarts. PROPERTY_SEED selects other walks.
/// </summary>
[Trait("Tier", "Long")]
public sealed class LimitWalkTests(ITestOutputHelper output) : IDisposable
{
    private static readonly LedgerName Bank = LedgerName.Parse("bank");
    private static readonly LimitPeriod[] Periods = [LimitPeriod.Day, LimitPeriod.Month];
    private static readonly ShardLayout Four = new(4, 1);

    // With four shards, Ada's wallet, her card and the giver of her grants share one. Bob is on another.
    private static readonly AccountId Ada = AccountId.Parse("ada:wallet");
    private static readonly AccountId Promo = AccountId.Parse("ada:promo");
    private static readonly AccountId Bob = Enumerable.Range(0, 100).Select(i => AccountId.Parse($"bob{i}"))
        .First(id => Four.ShardOf(id) != Four.ShardOf(Ada));

    private static readonly AccountId[] Payers = [Ada, AccountId.Parse("ada:card"), Bob];
    private static readonly AccountId[] Accounts = [.. Payers, Promo];

    private readonly Scratch _directory = new();
    private readonly LimitModel _model = new();
    private readonly List<(SubmitTransaction Transaction, DateTime Expiry)> _open = [];
    private readonly List<SubmitTransaction> _refundable = [];
    private readonly List<(SubmitTransaction Transaction, bool IsDone)> _sent = [];
    private readonly SortedDictionary<string, int> _seen = [];
    private readonly Random _random =
        new(int.Parse(Environment.GetEnvironmentVariable("PROPERTY_SEED") ?? "1", CultureInfo.InvariantCulture));

    private ShardLayout _layout;
    private ClockedApplication _app = null!;

    private SynodClient Client => _app.Client;

    private TransactionId NewId => TransactionId.Parse($"t{_model.Step}");

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public async Task API_mirror_and_audit_agree_with_the_model(int shards)
    {
        _layout = shards == 1 ? new(1) : Four;
        var clock = new FakeTimeProvider(_model.Now);
        var ledger = new LedgerDeclaration(Bank) { Shards = shards, Together = _layout.Together, TimeZone = "Europe/Prague" };
        foreach (var until in (int[])[2, 5, 7])
        {
            await using var app = _app = await ClockedApplication.StartAsync(_directory.Data, clock, ledger);
            await Client.OpenAccountsAsync(
                Bank, [.. Accounts.Select(id => new OpenAccount(id, Asset.Parse("EUR/2")) { Overdraft = Overdraft.Unlimited })]);
            while (_model.Now < clock.Start.AddDays(until))
            {
                _model.Step++;
                await (_random.Next(Effort.Of(16, 60)) == 0 ? PassTimeAsync(clock) : StepAsync());
                await CompareAccountsAsync();
            }

            await CompareMirrorAsync();
        }

        output.WriteLine($"{_model.Step} steps: {string.Join(", ", _seen.Select(kind => $"{kind.Value} {kind.Key}"))}");
        Assert.Superset(
            new HashSet<string> { "payment", "payment refused", "successor", "refund", "grant", "capture", "void", "expiry" },
            _seen.Keys.ToHashSet());
        await CliRun.AssertAuditAsync(_directory.Data);
        await Following.RunAsync("", $"backup --data {_directory.Data} -o {_directory["backup"]}");
        await Following.RunAsync("", $"restore {_directory["backup"]} --data {_directory["copy"]}");
        await CliRun.AssertAuditAsync(_directory["copy"]);
    }

    private Task StepAsync() => _random.Next(20) switch
    {
        _ when _model.Step <= Accounts.Length => ChangeLimitsAsync(Accounts[_model.Step - 1]),
        0 => ChangeLimitsAsync(Pick(Accounts)),
        1 => SubmitAsync("grant", new(NewId, new Transfer(Promo, Ada, NextAmount())) { Expiries = [new(0, Timestamp.From(NextExpiry()))] }),
        2 or 3 when _refundable.Count > 0 => RefundAsync(Pick(_refundable)),
        4 when _sent.Count > 0 => RetryAsync(_sent[_random.Next(Math.Max(0, _sent.Count - 20), _sent.Count)]),
        >= 5 and < 9 when _open.Count > 3 => EndAsync(Pick(_open).Transaction),
        >= 9 and < 13 when _open.Count > 0 => SubmitAsync("successor", NextPayment(Pick(_open).Transaction)),
        _ => SubmitAsync("payment", NextPayment(replaced: null)),
    };

    // All times are whole minutes, and expiries half a minute later, so the microseconds between blocks decide nothing.
    private async Task PassTimeAsync(FakeTimeProvider clock)
    {
        var midnight = _model.EndOf(LimitPeriod.Day);
        var later = _model.Now.AddMinutes(_random.Next(1, 12 * 60));
        _model.Now = later < midnight ? later : midnight.AddMinutes(_model.Now < midnight.AddMinutes(-1) ? _random.Next(-1, 1) : 0);
        clock.SetUtcNow(_model.Now);
        foreach (var (expired, _) in _open.FindAll(open => open.Expiry < _model.Now))
        {
            await Eventually.ReadAsync(() => Client.ReadTransactionAsync(Bank, expired.Id), read => read.Resolution is not null);
            Close(expired.Id, "expiry");
        }
    }

    private async Task ChangeLimitsAsync(AccountId account)
    {
        _model.SetLimit(account, LimitPeriod.Day, _random.Next(5) == 0 ? null : _random.Next(0, 300));
        _model.SetLimit(account, LimitPeriod.Month, _random.Next(4) == 0 ? null : _random.Next(200, 1_500));
        var limits = LimitedPeriods(account).Select(per => new DebitLimit(per, new Amount((uint)_model.LimitOf(account, per)!)));
        await Client.ChangeAccountAsync(Bank, new(account, null) { DebitLimits = [.. limits] });
        Note("change");
    }

    private SubmitTransaction NextPayment(SubmitTransaction? replaced)
    {
        var first = replaced?.Transfers[0].Debit ?? Pick(Payers);
        var payers = _random.Next(3) == 0 ? new[] { first, Another(first) } : [first];
        return new(NewId, [.. payers.Select(payer => new Transfer(payer, Another(payer), NextAmount()))])
        {
            Pending = _random.Next(5) < 2 ? null : new PendingTerms((long)(NextExpiry() - _model.Now).TotalSeconds),
            PastOverdraft = _random.Next(15) == 0,
            Replaces = replaced?.Id,
        };
    }

    private async Task SubmitAsync(string kind, SubmitTransaction transaction)
    {
        var home = _layout.ShardOf(transaction.Transfers[0].Debit);
        var isDone = _model.TrySubmit(transaction, payer => _layout.ShardOf(payer) != home);
        await ExpectAsync(kind, isDone, () => Client.SubmitAsync(Bank, transaction));
        _sent.Add((transaction, isDone));
        if (!isDone)
        {
            return;
        }

        _open.RemoveAll(open => open.Transaction.Id == transaction.Replaces);
        if (transaction.Pending is { TimeoutSeconds: { } seconds })
        {
            _open.Add((transaction, _model.Now.AddSeconds(seconds)));
        }
        else if (transaction is { Transfers.Count: 1, Expiries: null })
        {
            _refundable.Add(transaction);
        }
    }

    private async Task RetryAsync((SubmitTransaction Transaction, bool IsDone) sent)
    {
        if (sent.IsDone)
        {
            Assert.False((await Client.SubmitAsync(Bank, sent.Transaction)).IsNew);
            Note("repeat");
        }
        else if (sent.Transaction is { Replaces: null, Expiries: null })
        {
            _sent.Remove(sent);
            await SubmitAsync("retry", sent.Transaction);
        }
    }

    private async Task RefundAsync(SubmitTransaction original)
    {
        var (payer, payee, amount) = original.Transfers[0];
        var refund = new SubmitTransaction(NewId, new Transfer(payee, payer, amount)) { PastOverdraft = _random.Next(4) == 0 };
        var isDone = _model.TrySubmit(refund, _ => false);
        var reversal = new ReverseTransaction(refund.Id, original.Id) { PastOverdraft = refund.PastOverdraft };
        await ExpectAsync("refund", isDone, () => Client.ReverseAsync(Bank, reversal));
        _refundable.RemoveAll(one => isDone && one.Id == original.Id);
    }

    private async Task EndAsync(SubmitTransaction open)
    {
        int[] left = [.. open.Transfers.Select(transfer => _model.Reserved(transfer.Debit, open.Id))];
        int[] part = [.. left.Select(amount => _random.Next(amount + 1))];
        if (_random.Next(3) == 0 || part.Sum() == 0)
        {
            await Client.VoidAsync(Bank, open.Id);
            Close(open.Id, "void");
            return;
        }

        Amount[] amounts = [.. part.Select(amount => new Amount((uint)amount))];
        var isCapture = _random.Next(2) == 0;
        await (isCapture ? Client.CaptureAsync(Bank, new(NewId, open.Id, amounts)) : Client.PostAsync(Bank, open.Id, amounts));
        for (var i = 0; i < part.Length; i++)
        {
            _model.Post(open.Id, open.Transfers[i].Debit, part[i]);
        }

        if (isCapture && !part.SequenceEqual(left))
        {
            Note("capture");
            return;
        }

        Close(open.Id, "post");
    }

    private void Close(TransactionId reservation, string kind)
    {
        _model.Release(reservation);
        _open.RemoveAll(open => open.Transaction.Id == reservation);
        Note(kind);
    }

    private async Task ExpectAsync(string kind, bool isDone, Func<Task> send)
    {
        var problem = await Record.ExceptionAsync(send);
        var outcome = (problem as SynodProblemException)?.Problem.Code ?? problem?.ToString() ?? "done";
        Assert.Equal((_model.Step, kind, isDone ? "done" : "debit-limit-exceeded"), (_model.Step, kind, outcome));
        Note(isDone ? kind : kind + " refused");
    }

    private async Task CompareAccountsAsync()
    {
        foreach (var read in await Client.ReadAccountsAsync(Bank, Accounts))
        {
            var expected = LimitedPeriods(read.Id).Select(per =>
                $"{per} {_model.LimitOf(read.Id, per)} {_model.Used(read.Id, per)} {Timestamp.From(_model.EndOf(per))}");
            var shown = (read.DebitLimits ?? []).Select(usage => $"{usage.Per} {usage.Amount} {usage.Used} {usage.ResetsAt}");
            Assert.Equal(
                $"{_model.Step} {read.Id}: {_model.Reserved(read.Id)} reserved, {string.Join(", ", expected)}",
                $"{_model.Step} {read.Id}: {read.DebitsPending} reserved, {string.Join(", ", shown)}");
        }
    }

    private async Task CompareMirrorAsync()
    {
        await Following.RunAsync(_app.Url, $"mirror --once --to {_directory["bank.db"]}");
        var rows = await MirroredTables.ReadAsync(_directory["bank.db"], """
            select id, day_limit, month_limit, debits_pending,
                   (select coalesce(sum(debit), 0) from entries where account = id and transaction_id not like 'lapse:%')
            from accounts join balances on account = id
            """);
        var expected = Accounts.Select(id => $"{id}|{_model.LimitOf(id, LimitPeriod.Day)}|{_model.LimitOf(id, LimitPeriod.Month)}"
            + $"|{_model.Reserved(id)}|{_model.Posted(id)}");
        Assert.Equal(expected.Order(StringComparer.Ordinal), rows.Order(StringComparer.Ordinal));
    }

    private IEnumerable<LimitPeriod> LimitedPeriods(AccountId account) => Periods.Where(per => _model.LimitOf(account, per) is not null);

    private void Note(string kind) => _seen[kind] = _seen.GetValueOrDefault(kind) + 1;

    private T Pick<T>(IReadOnlyList<T> items) => items[_random.Next(items.Count)];

    private AccountId Another(AccountId than) => Pick([.. Payers.Where(payer => payer != than)]);

    private Amount NextAmount() => new((uint)_random.Next(1, 30));

    private DateTime NextExpiry() => _model.Now.AddHours(_random.Next(_random.Next(2) == 0 ? 3 : 60)).AddSeconds(30);
}
