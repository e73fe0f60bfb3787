using Synod.Client;
using Synod.Ledger;
using Synod.Server;

namespace Synod.Cli.Tests;

/// <summary>A random life of cards on a server that restarts, against <see cref="CardModel"/>. PROPERTY_SEED selects other walks.</summary>
[Trait("Tier", "Thorough")]
public sealed class CardWalkTests : IDisposable
{
    private static readonly LedgerName Bank = LedgerName.Parse("bank");
    private static readonly AccountId Ada = AccountId.Parse("ada:wallet");
    private static readonly AccountId Credit = AccountId.Parse("ada:credit");
    private static readonly AccountId Near = AccountId.Parse("ada:shop");
    private static readonly AccountId Far = Enumerable.Range(0, 100).Select(i => AccountId.Parse($"hotel{i}"))
        .First(id => new ShardLayout(4, 1).ShardOf(id) != new ShardLayout(4, 1).ShardOf(Ada));

    private readonly Scratch _directory = new();
    private readonly HashSet<string> _outcomes = [];
    private readonly List<SubmitTransaction> _reservations = [];
    private readonly Random _random = new(Effort.Seed);

    private CardModel _model = new EstimateCardModel();
    private int _step;

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData(1, null)]
    [InlineData(4, null)]
    [InlineData(4, 12)]
    public async Task API_events_statements_mirror_and_audit_agree_with_the_model(int shards, int? maxFormat)
    {
        if (maxFormat is not null)
        {
            _model = new DrawingCardModel();
        }

        for (var life = 0; life < Effort.Of(2, 8); life++)
        {
            await using var server = await RunningServer.StartAsync(new ServerOptions(_directory.Data, "http://127.0.0.1:0")
            {
                Origin = "synod/test",
                MaxFormat = maxFormat,
            });
            using var http = new HttpClient { BaseAddress = new Uri(server.Url) };
            var client = Patient.Client(http);
            await client.CreateLedgerAsync(new CreateLedger(Bank, shards) { Together = shards > 1 ? 1 : null });
            await client.OpenAccountsAsync(Bank, [.. new[] { Ada, Credit, Near, Far }.Select(id =>
                new OpenAccount(id, Asset.Parse("EUR/2")) { Overdraft = id == Credit ? Overdraft.Unlimited : Overdraft.None })]);
            for (var i = 0; i < 150; i++)
            {
                await (i == 100 ? ExpireAsync(client) : StepAsync(client));
                await CompareWalletAsync(client);
            }

            await CompareReadersAsync(server, client);
            await server.StopAsync();
        }

        Assert.Superset(new HashSet<string> { "done", "account-frozen", "insufficient-funds", "already-replaced" }, _outcomes);
        await CliRun.AssertAuditAsync(_directory.Data);
        await Following.RunAsync("", $"backup --data {_directory.Data} -o {_directory["backup"]} --key-kept-elsewhere");
        Assert.Equal(ExitCode.Ok, (await CliRun.Of(["restore", _directory["backup"], "--data", _directory["copy"]])).Code);
        await CliRun.AssertAuditAsync(_directory["copy"]);
    }

    private static TransactionId IdOf(int step) => TransactionId.Parse($"t{step}");

    private async Task StepAsync(SynodClient client)
    {
        var (id, amount) = (IdOf(++_step), _random.Next(1, 30));
        var topUp = new SubmitTransaction(id, new Transfer(Credit, Ada, new Amount((uint)amount)));
        var newest = _model.Open.LastOrDefault();
        switch (_random.Next(16))
        {
            case 0:
                await client.SubmitAsync(Bank, topUp);
                _model = _model with { Permanent = _model.Permanent + amount };
                break;
            case 1 or 2:
                await client.SubmitAsync(Bank, topUp with { Expiries = [new(0, new Timestamp(4_000_000_000_000_000 + _step))] });
                _model = _model with { Granted = _model.Granted.AddRange(Enumerable.Repeat(_step, amount)) };
                break;
            case 3 or 4 when newest is not null && _model.FirstGrantOf(newest) is { } grant:
                await client.ChangeGrantAsync(Bank, ChangeGrant.End(IdOf(grant)));
                _model = _model with { EndedGrants = _model.EndedGrants.Add(grant) };
                break;
            case 5:
                _model = _model with { IsFrozen = _random.Next(3) == 0 };
                break;
            case 6 when newest?.Amount > 2:
                var transfers = _reservations.Single(one => one.Id == newest.Id).Transfers;
                await client.CaptureAsync(Bank, new(id, newest.Id, [.. transfers.Select((_, i) => new Amount(i == 0 ? 2u : 0u))]));
                _model = _model.Capture(newest, 2);
                break;
            case 7 when newest is not null:
                await client.VoidAsync(Bank, _model.Open[0].Id);
                _model = _model.Release(_model.Open[0], "voided");
                break;
            default:
                await SubmitAsync(client, NextPayment(id, new Amount((uint)amount)));
                break;
        }
    }

    private SubmitTransaction NextPayment(TransactionId id, Amount amount)
    {
        var payment = _random.Next(4) == 0
            ? new SubmitTransaction(id, new Transfer(Ada, Near, Amount.Zero), new Transfer(Credit, Near, Amount.Zero)) { Total = amount }
            : new SubmitTransaction(id, new Transfer(Ada, _random.Next(4) == 0 ? Near : Far, amount));
        return payment with
        {
            Pending = _random.Next(5) == 0 ? null : new PendingTerms(null),
            PastFreeze = _random.Next(4) == 0,
            PastOverdraft = _random.Next(10) == 0,
            Replaces = _random.Next(8) switch
            {
                0 => null,
                1 when _reservations.Count > 0 => _reservations[_random.Next(_reservations.Count)].Id,
                _ => _model.Open.LastOrDefault()?.Id,
            },
        };
    }

    private async Task SubmitAsync(SynodClient client, SubmitTransaction payment)
    {
        if (_model.Open.Exists(open => open.Id == payment.Replaces))
        {
            payment = payment with { IfRemaining = (await client.ReadTransactionAsync(Bank, payment.Replaces!.Value)).Remaining };
        }

        (_model, var expected) = _model.Submit(payment);
        var result = Assert.Single(await client.SubmitManyAsync(Bank, [payment]).IncludingFailures());
        Assert.Equal((_step, expected), (_step, result.Problem?.Code ?? "done"));
        _outcomes.Add(expected);
        if (result.IsDone && payment.Pending is not null)
        {
            _reservations.Add(payment);
        }
    }

    private async Task ExpireAsync(SynodClient client)
    {
        var brief = NextPayment(IdOf(++_step), new Amount(9)) with { Pending = new(1), PastFreeze = true, PastOverdraft = true };
        await SubmitAsync(client, brief with { Replaces = _model.Open.LastOrDefault()?.Id });
        await Eventually.ReadAsync(() => client.ReadTransactionAsync(Bank, brief.Id), read => read.Resolution is not null);
        _model = _model.Release(_model.Open[^1], "expired");
        await SubmitAsync(client, brief with { Id = IdOf(++_step), Replaces = brief.Id });
    }

    // A change of an account lapses its due grants first, even if it changes nothing.
    private async Task CompareWalletAsync(SynodClient client)
    {
        _model = _model.Lapse();
        await client.ChangeAccountAsync(Bank, new(Ada, null) { Status = _model.IsFrozen ? AccountStatus.Frozen : AccountStatus.Open });
        var read = await client.ReadAccountsAsync(Bank, [Ada, Far]);
        Assert.Equal(
            (_step, _model.Available, _model.Reserved, _model.Left),
            (_step, (int)read[0].Available, (int)read[0].DebitsPending.Value, read[0].Grants?.Sum(one => (int)one.Left.Value) ?? 0));
        Assert.Equal(_model.Open.Where(one => one.Payee == Far).Sum(one => one.Amount), (int)read[1].CreditsPending.Value);
    }

    private async Task CompareReadersAsync(RunningServer server, SynodClient client)
    {
        var voids = _model.Ends.Where(end => end.Value.How != "expired").Select(end => $"{end.Key}|{end.Value.By}").ToHashSet();
        var totals = $"{_model.Available + _model.Reserved}|{_model.Reserved}";

        var events = await client.WatchAsync(Bank, "start", types: [EventType.PendingVoided]).Take(voids.Count).ToListAsync();
        Assert.Equal(voids, events.Select(one => $"{one.Subject}|{one.Data.Transaction!.ReplacedBy}").ToHashSet());

        var lines = await client.ReadStatementAsync(Bank, Ada).ToListAsync();
        var released = lines.Where(line => line.Kind == StatementKind.PendingVoided);
        Assert.Equal(voids, released.Select(line => $"{line.Transaction}|{line.ReplacedBy}").ToHashSet());
        Assert.Equal(totals, $"{lines.Sum(one => (int)(one.CreditPosted - one.DebitPosted))}|{lines.Sum(one => (int)one.DebitPending)}");

        Assert.Equal(ExitCode.Ok, (await server.RunAsync("mirror", "--once", "--to", _directory["bank.db"])).Code);
        Assert.Equal(voids, (await MirroredAsync("id, replaced_by from transactions where status = 'voided'")).ToHashSet());
        Assert.Equal([totals], await MirroredAsync($"balance, debits_pending from balances where account = '{Ada}'"));
        Assert.Equal([$"{_model.Unspent}"], await MirroredAsync("sum(remaining) from grants"));
    }

    private Task<IReadOnlyList<string>> MirroredAsync(string query) => MirroredTables.ReadAsync(_directory["bank.db"], "select " + query);
}
