using System.Text.Json;
using Microsoft.Extensions.Time.Testing;
using Synod.Client;
using Synod.Ledger;
using Xunit.Abstractions;

namespace Synod.Cli.Tests;

/// <summary>
/// A random life of debit limits against <see cref="LimitModel"/>, around three ends of months in Prague: through midnights, weeks,
/// anniversaries on the 31st, the beginning of summer time, and restarts. PROPERTY_SEED selects other walks.
/// </summary>
[Trait("Tier", "Long")]
public sealed class LimitWalkTests(ITestOutputHelper output) : IDisposable
{
    private static readonly LedgerName Bank = LedgerName.Parse("bank");
    private static readonly LimitPeriod[] Periods = [LimitPeriod.Day, LimitPeriod.Week, LimitPeriod.Month];
    private static readonly Asset Euro = Asset.Parse("EUR/2");
    private static readonly ShardLayout Four = new(4, 1);

    // With four shards, Ada's wallet, her card and the giver of her grants share one. Bob is on another.
    private static readonly AccountId Ada = AccountId.Parse("ada:wallet");
    private static readonly AccountId Promo = AccountId.Parse("ada:promo");
    private static readonly AccountId Bob = Enumerable.Range(0, 100).Select(i => AccountId.Parse($"bob{i}"))
        .First(id => Four.ShardOf(id) != Four.ShardOf(Ada));

    private static readonly AccountId[] Payers = [Ada, AccountId.Parse("ada:card"), Bob];
    private static readonly AccountId[] Accounts = [.. Payers, Promo];

    // The first day and the length of each run of the application.
    private static readonly (int Month, int Day, int Days)[] Runs = [(2, 26, 4), (3, 26, 3), (3, 29, 4), (4, 29, 3)];

    private static readonly ChartRule Agents = new("ada:agents:*")
    {
        Asset = Euro,
        Overdraft = Overdraft.Unlimited,
        DebitLimits = [new(LimitPeriod.Week, new(25)) { WarnAtPercent = 50 }, new(LimitPeriod.Month, new(60)) { StartDay = 31 }],
    };

    private readonly List<AccountId> _accounts = [.. Accounts];
    private readonly Scratch _directory = new();
    private readonly LimitModel _model = new();
    private readonly List<(SubmitTransaction Transaction, DateTime Expiry)> _open = [];
    private readonly List<SubmitTransaction> _refundable = [];
    private readonly List<(SubmitTransaction Transaction, bool IsDone)> _sent = [];
    private readonly Dictionary<TransactionId, string> _retryRefusals = [];
    private readonly SortedDictionary<string, int> _seen = [];
    private readonly Random _random = new(Effort.Seed);

    private ShardLayout _layout;
    private ClockedApplication _app = null!;

    private SynodClient Client => _app.Client;

    private TransactionId NewId => TransactionId.Parse($"t{_model.Step}");

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public async Task API_events_mirror_and_audit_agree_with_the_model(int shards)
    {
        _layout = shards == 1 ? new(1) : Four;
        var clock = new FakeTimeProvider(_model.Now);
        var ledger = new LedgerDeclaration(Bank) { Shards = shards, Together = _layout.Together, TimeZone = "Europe/Prague" };
        foreach (var (month, day, days) in Runs)
        {
            var start = new DateTime(2027, month, day, 9, 0, 0, DateTimeKind.Utc);
            _model.MoveTo(start > _model.Now ? start : _model.Now);
            clock.SetUtcNow(_model.Now);
            await using var app = _app = await ClockedApplication.StartAsync(_directory.Data, clock, ledger);
            await Client.AcceptClockAsync();
            await Client.SetChartAsync(Bank, [Agents, new("*")]);
            await Client.OpenAccountsAsync(Bank, [.. Accounts.Select(id => new OpenAccount(id, Euro) { Overdraft = Overdraft.Unlimited })]);
            await ExpireAsync();
            while (_model.Now < start.AddDays(days))
            {
                _model.Step++;
                await (_random.Next(Effort.Of(16, 60)) == 0 ? PassTimeAsync(clock) : StepAsync());
                await CompareAccountsAsync();
            }

            await CompareWarningsAsync();
            await CompareMirrorAsync();
        }

        output.WriteLine($"{_model.Step} steps: {string.Join(", ", _seen.Select(kind => $"{kind.Value} {kind.Key}"))}");
        Assert.Superset(
            new HashSet<string>
            {
                "payment", "payment refused", "successor", "refund", "grant", "capture", "void", "expiry", "payment past limits",
                "successor past limits", "extra", "reset", "agent", "agent refused", "list", "Day warning", "Week warning", "Month warning",
            },
            _seen.Keys.ToHashSet());
        await CliRun.AssertAuditAsync(_directory.Data);
        await Following.RunAsync("", $"backup --data {_directory.Data} -o {_directory["backup"]} --key-kept-elsewhere");
        await Following.RunAsync("", $"restore {_directory["backup"]} --data {_directory["copy"]}");
        await CliRun.AssertAuditAsync(_directory["copy"]);
    }

    private Task StepAsync() => _random.Next(24) switch
    {
        _ when _model.Step <= Accounts.Length => ChangeLimitsAsync(Accounts[_model.Step - 1]),
        0 => ChangeLimitsAsync(Pick(Accounts)),
        1 => SubmitAsync("grant", new(NewId, new Transfer(Promo, Ada, NextAmount())) { Expiries = [new(0, Timestamp.From(NextExpiry()))] }),
        2 or 3 when _refundable.Count > 0 => RefundAsync(Pick(_refundable)),
        4 when _sent.Count > 0 => RetryAsync(_sent[_random.Next(Math.Max(0, _sent.Count - 20), _sent.Count)]),
        >= 5 and < 9 when _open.Count > 3 => EndAsync(Pick(_open).Transaction),
        >= 9 and < 13 when _open.Count > 0 => SubmitAsync("successor", NextPayment(Pick(_open).Transaction)),
        13 => ChangePeriodAsync(Pick(_accounts)),
        14 => PayAsAgentAsync(AccountId.Parse($"ada:agents:{_random.Next(8)}")),
        15 => CompareListAsync(_random.Next(4) == 0 ? 0 : _random.Next(101)),
        _ => SubmitAsync("payment", NextPayment(replaced: null)),
    };

    // All times are whole minutes, and expiries half a minute later, so the microseconds between blocks decide nothing.
    private async Task PassTimeAsync(FakeTimeProvider clock)
    {
        var midnight = _model.Midnight;
        var later = _model.Now.AddMinutes(_random.Next(1, 12 * 60));
        _model.MoveTo(later < midnight ? later : midnight.AddMinutes(_model.Now < midnight.AddMinutes(-1) ? _random.Next(-1, 1) : 0));
        clock.SetUtcNow(_model.Now);
        await ExpireAsync();
    }

    private async Task ExpireAsync()
    {
        foreach (var (expired, _) in _open.FindAll(open => open.Expiry < _model.Now))
        {
            await Eventually.ReadAsync(() => Client.ReadTransactionAsync(Bank, expired.Id), read => read.Resolution is not null);
            _retryRefusals[expired.Id] = ProblemCodes.AlreadyExpired;
            Close(expired.Id, "expiry");
        }
    }

    private async Task ChangeLimitsAsync(AccountId account)
    {
        // Half of the limits keep their terms, apart from the start day.
        var present = _model.Read(account);
        DebitLimit[] limits = [.. Periods.Where(_ => _random.Next(5) > 0).Select(NextLimit)];
        _model.SetLimits(account, limits);
        LimitPeriod[] removed = [.. Periods.Except(limits.Select(limit => limit.Per))];
        await Client.ChangeAccountAsync(Bank, new(account, null) { DebitLimits = [.. Enumerable.Reverse(limits)], RemoveLimits = removed });
        Note("change");

        DebitLimit NextLimit(LimitPeriod per)
        {
            var most = per switch { LimitPeriod.Day => 250, LimitPeriod.Week => 600, _ => 900 };
            var limit = Array.Find(present, one => one.Per == per) is { } kept && _random.Next(2) == 0
                ? new DebitLimit(per, kept.Amount) { WarnAtPercent = kept.WarnAtPercent, WarnAtPercents = kept.WarnAtPercents }
                : new DebitLimit(per, new((uint)_random.Next(most))).WithThresholds(ThresholdsFrom(_random.Next(1, 101)));
            int?[] days = per switch
            {
                LimitPeriod.Day => [null],
                LimitPeriod.Week => [null, 2, 4, 6, 7],
                _ => [null, 28, 30, 31, 31],
            };
            return limit with { StartDay = Pick(days) };
        }
    }

    // The change is sent twice, and must be applied once.
    private async Task ChangePeriodAsync(AccountId account)
    {
        var read = await Client.ReadAccountAsync(Bank, account);
        if (read.DebitLimits is not { } limits)
        {
            return;
        }

        var limit = Pick(limits);
        var isReset = _random.Next(2) == 0;
        var period = new PeriodChange(limit.Per, limit.ResetsAt)
        {
            Reset = isReset,
            Extra = isReset && _random.Next(2) == 0 ? null : new Amount(20 * (uint)_random.Next(4)),
        };
        _model.ChangePeriod(account, period);
        var change = new ChangeAccount(account, read.Revision) { ThisPeriod = period };
        var first = await Client.ChangeAccountAsync(Bank, change);
        Assert.Equal(first.Revision, (await Client.ChangeAccountAsync(Bank, change)).Revision);
        Note(isReset ? "reset" : "extra");
    }

    private static int[] ThresholdsFrom(int highest) =>
        [.. Enumerable.Range(1, highest % 4).Select(part => highest / part).Where(percent => percent > 0).Distinct()];

    // An agent's first accepted payment opens its account, with the chart's limits.
    private async Task PayAsAgentAsync(AccountId agent)
    {
        var isNew = !_accounts.Contains(agent);
        if (isNew)
        {
            _model.SetLimits(agent, Agents.DebitLimits!);
        }

        var payment = new SubmitTransaction(NewId, new Transfer(agent, Pick(Payers), NextAmount()));
        var refusing = _model.Submit(payment, _ => false);
        await ExpectAsync("agent", refusing, () => Client.SubmitAsync(Bank, payment));
        if (isNew && refusing is null)
        {
            _accounts.Add(agent);
        }
        else if (isNew)
        {
            _model.SetLimits(agent, []);
            _model.Warnings.RemoveAll(warning => warning.Account == agent);
        }
    }

    private SubmitTransaction NextPayment(SubmitTransaction? replaced)
    {
        var first = replaced?.Transfers[0].Debit ?? Pick(Payers);
        var payers = _random.Next(3) == 0 ? new[] { first, Another(first) } : [first];

        // Only her own shard can draw from Ada's grants, so her card pays beside Bob.
        if (payers is [_, var second] && second == Ada && _layout.ShardOf(first) != _layout.ShardOf(Ada))
        {
            payers[1] = Payers[1];
        }

        return new(NewId, [.. payers.Select(payer => new Transfer(payer, Another(payer), NextAmount()))])
        {
            Pending = _random.Next(5) < 2 ? null : new PendingTerms((long)(NextExpiry() - _model.Now).TotalSeconds),
            PastOverdraft = _random.Next(15) == 0,
            PastLimits = _random.Next(6) == 0,
            Replaces = replaced?.Id,
        };
    }

    private async Task SubmitAsync(string kind, SubmitTransaction transaction)
    {
        if (transaction.Replaces is { } replaced)
        {
            transaction = transaction with { IfRemaining = (await Client.ReadTransactionAsync(Bank, replaced)).Remaining };
        }

        var home = _layout.ShardOf(transaction.Transfers[0].Debit);
        var refusing = _model.Submit(transaction, payer => _layout.ShardOf(payer) != home);
        var isDone = refusing is null;
        await ExpectAsync(transaction.PastLimits ? kind + " past limits" : kind, refusing, () => Client.SubmitAsync(Bank, transaction));
        _sent.Add((transaction, isDone));
        if (!isDone)
        {
            return;
        }

        if (transaction.Replaces is { } released)
        {
            _retryRefusals[released] = ProblemCodes.AlreadyReplaced;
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
            var again = sent.Transaction with { PastLimits = _random.Next(2) == 0 };
            var refusal = _retryRefusals.GetValueOrDefault(again.Id);
            var item = Assert.Single(await Client.SubmitManyAsync(Bank, [again]).IncludingFailures());
            Assert.Equal(refusal, item.Problem?.Code);
            Assert.Equal(refusal is null ? 200 : 422, item.Status);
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
        var refund = new SubmitTransaction(NewId, new Transfer(payee, payer, amount))
        {
            PastOverdraft = _random.Next(4) == 0,
            PastLimits = _random.Next(4) == 0,
        };
        var refusing = _model.Submit(refund, _ => false);
        var reversal = new ReverseTransaction(refund.Id, original.Id)
        {
            PastOverdraft = refund.PastOverdraft,
            PastLimits = refund.PastLimits,
        };
        await ExpectAsync("refund", refusing, () => Client.ReverseAsync(Bank, reversal));
        _refundable.RemoveAll(one => refusing is null && one.Id == original.Id);
    }

    private async Task EndAsync(SubmitTransaction open)
    {
        int[] left = [.. open.Transfers.Select(transfer => _model.Reserved(transfer.Debit, open.Id))];
        int[] part = [.. left.Select(amount => _random.Next(amount + 1))];
        if (_random.Next(3) == 0 || part.Sum() == 0)
        {
            await Client.VoidAsync(Bank, open.Id);
            _retryRefusals[open.Id] = ProblemCodes.AlreadyVoided;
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
            _model.WarnOfPostings();
            Note("capture");
            return;
        }

        Close(open.Id, "post");
        _model.WarnOfPostings();
    }

    private void Close(TransactionId reservation, string kind)
    {
        _model.Release(reservation);
        _open.RemoveAll(open => open.Transaction.Id == reservation);
        Note(kind);
    }

    private async Task ExpectAsync(string kind, AccountDebitLimit? refusing, Func<Task> send)
    {
        var failure = await Record.ExceptionAsync(send);
        var problem = (failure as SynodProblemException)?.Problem;
        var outcome = problem?.Code ?? failure?.ToString() ?? "done";
        Assert.Equal((_model.Step, kind, refusing is null ? "done" : "debit-limit-exceeded"), (_model.Step, kind, outcome));
        Assert.Equal(refusing, problem?.DebitLimit);
        Note(refusing is null ? kind : kind + " refused");
    }

    private async Task CompareAccountsAsync()
    {
        foreach (var read in await Client.ReadAccountsAsync(Bank, _accounts))
        {
            Assert.Equal(
                $"{_model.Step} {read.Id}: {_model.Reserved(read.Id)} reserved, {string.Join(", ", UsagesOf(read.Id))}",
                $"{_model.Step} {read.Id}: {read.DebitsPending} reserved, {string.Join(", ", read.DebitLimits ?? [])}");
            Assert.Equal(UsagesOf(read.Id), read.DebitLimits ?? []);
        }
    }

    private async Task CompareListAsync(int percent)
    {
        var expected = _accounts
            .Where(id => _model.Read(id).Any(limit => 100 * limit.Used.Value >= (uint)percent * (limit.Amount.Value + limit.Extra.Value)))
            .OrderBy(id => id.Value, StringComparer.Ordinal);

        var listed = await Client.FindAccountsAsync(Bank, new() { LimitUsedPercent = percent }, pageSize: 3).ToListAsync();

        Assert.Equal(expected, listed.Select(account => account.Id));
        Assert.All(listed, account => Assert.Equal(UsagesOf(account.Id), account.DebitLimits));
        Note("list");
    }

    private async Task CompareWarningsAsync()
    {
        var warnings = new List<AccountDebitLimit>();
        for (var after = "start"; ;)
        {
            var path = new Uri($"/v1/ledgers/bank/events?kind=limit-warning&wait=0&after={after}", UriKind.Relative);
            using var page = JsonDocument.Parse(await _app.Http.GetStringAsync(path));
            var events = page.RootElement.GetProperty("events").EnumerateArray();
            warnings.AddRange(events.Select(happened => happened.Deserialize(SynodJson.Default.LedgerEvent)!.Data.DebitLimit!));
            var next = page.RootElement.GetProperty("next").GetString()!;
            if (next == after)
            {
                break;
            }

            after = next;
        }

        // Shards differ in their order, so only that of each account is compared.
        Assert.Equal(ByAccount(_model.Warnings), ByAccount(warnings));
        foreach (var ofPeriod in warnings.GroupBy(warning => warning.Per))
        {
            _seen[$"{ofPeriod.Key} warning"] = ofPeriod.Count();
        }

        // A successor's leg may be posted before or after the leg that it replaces is released.
        IEnumerable<AccountDebitLimit> ByAccount(List<AccountDebitLimit> all) => all
            .Select(warning => _layout.Shards > 1 ? warning with { Used = default } : warning)
            .OrderBy(warning => warning.Account.Value, StringComparer.Ordinal);
    }

    private async Task CompareMirrorAsync()
    {
        await Following.RunAsync(_app.Url, $"mirror --once --to {_directory["bank.db"]}");
        var rows = await MirroredTables.ReadAsync(_directory["bank.db"], """
            select id, day_limit, week_limit, month_limit, debits_pending,
                   (select coalesce(sum(debit), 0) from entries where account = id and transaction_id not like 'lapse:%')
            from accounts join balances on account = id
            """);
        var expected = _accounts.Select(id => $"{id}|{string.Join('|', AmountsOf(id))}|{_model.Reserved(id)}|{_model.Posted(id)}");
        Assert.Equal(expected.Order(StringComparer.Ordinal), rows.Order(StringComparer.Ordinal));

        IEnumerable<Amount?> AmountsOf(AccountId id) => Periods.Select(per => Array.Find(_model.Read(id), one => one.Per == per)?.Amount);
    }

    private IEnumerable<DebitLimitUsage> UsagesOf(AccountId account) => _model.Read(account).Select(limit =>
        new DebitLimitUsage(limit.Per, limit.Amount, limit.Used, limit.ResetsAt)
        {
            StartDay = limit.StartDay,
            WarnAtPercent = limit.WarnAtPercent,
            WarnAtPercents = limit.WarnAtPercents,
            Extra = limit.Extra,
        });

    private void Note(string kind) => _seen[kind] = _seen.GetValueOrDefault(kind) + 1;

    private T Pick<T>(IReadOnlyList<T> items) => items[_random.Next(items.Count)];

    private AccountId Another(AccountId than) => Pick([.. Payers.Where(payer => payer != than)]);

    private Amount NextAmount() => new((uint)_random.Next(1, 30));

    private DateTime NextExpiry() => _model.Now.AddHours(_random.Next(_random.Next(2) == 0 ? 3 : 60)).AddSeconds(30);
}
