using static Synod.Ledger.Tests.Wallets;

namespace Synod.Ledger.Tests;

/// <summary>Replacements and overrides of freezes. Ada has 100, of which "r" reserves 60. Every chain is replayed and audited.</summary>
public sealed class ReplacementTests : IDisposable
{
    private static readonly ChangeAccount Freeze = Make.Change("ada", status: AccountStatus.Frozen);

    private readonly TestShard _shard = Open().Have(TopUp("in", 100), Hold("r", 60, timeout: 100)).Next(3);

    private IEnumerable<Entry> Entries => _shard.Draft.Effects.Select(effect => effect.Entry);

    private int Reserved => (int)_shard.Totals("ada").DebitsPending.Value;

    public void Dispose() => _shard.Audit();

    [Fact]
    public void A_successor_has_the_bytes_of_any_transaction()
    {
        _shard.Have(For("r", Pay("bill", 100)));

        Entry[] pair =
        [
            new PendingVoided(Make.At(3), Make.Id("r")) { ReplacedBy = Make.Id("bill") },
            new TransactionPosted(Make.At(3), Make.Id("bill"), new TransferList([Make.Move("ada", "sales", 100)]), default, null, null),
        ];
        Assert.Equal(pair, Entries);
    }

    [Fact]
    public void A_refusal_writes_nothing_and_releases_nothing()
    {
        _shard.Have(Make.Change("bob", status: AccountStatus.Closed)).Next(4);

        Assert.Equal(RefusalCode.InsufficientFunds, _shard.Refusal(For("r", Hold("s", 101))));
        Assert.Equal(RefusalCode.AccountClosed, _shard.Refusal(For("r", Pay("s", 1, "bob")) with { PastFreeze = true }));
        Assert.Equal(RefusalCode.Overflow, _shard.Refusal(For("r", TopUp("s", UInt128.MaxValue))));
        Assert.Equal(RefusalCode.InsufficientFunds, _shard.Refusal(Pay("other", 41)));
        Assert.Empty(Entries);
    }

    [Fact]
    public void Only_what_remained_between_the_same_accounts_is_covered()
    {
        _shard.Have(new CapturePending(Make.Id("part"), Make.Id("r"), [new(10)]), Pay("debt", 500) with { PastOverdraft = true }, Freeze);
        var half = Make.Move("ada", "sales", 25);

        Assert.Equal(RefusalCode.AccountFrozen, _shard.Refusal(Rest(Make.Post("s", half, half, Make.Move("ada", "sales", 1)))));
        Assert.Equal(RefusalCode.AccountFrozen, _shard.Refusal(Rest(Make.Post("s", Make.Move("ada", "bob", 1)))));
        Assert.Equal(RefusalCode.InsufficientFunds, _shard.Refusal(Rest(Pay("s", 51)) with { PastFreeze = true }));
        _shard.Have(Rest(Make.Post("s", half, half)) with { PastFreeze = true });

        Assert.Equal(RefusalCode.AccountFrozen, _shard.Refusal(Pay("next", 1)));
        Assert.Single(Entries.OfType<AccountChanged>());

        static SubmitTransaction Rest(SubmitTransaction successor) => For("r", successor) with { IfRemaining = [new(50)] };
    }

    [Fact]
    public void A_capture_since_the_read_refuses_the_successor_and_a_retry_is_not_compared()
    {
        var prolonged = For("r", Hold("s", 60)) with { IfRemaining = [new(60)] };
        _shard.Have(new CapturePending(Make.Id("part"), Make.Id("r"), [new(45)]));

        var refusal = Assert.IsType<Outcome.Refused>(_shard.Do(prolonged)).Why;

        Assert.Equal((RefusalCode.RemainingChanged, new Amount(15)), (refusal.Code, Assert.Single(refusal.Remaining!)));
        Assert.Equal(RefusalCode.RemainingChanged, _shard.Refusal(prolonged with { IfRemaining = [new(15), new(15)] }));
        Assert.Single(Entries);
        var rest = For("r", Hold("s", 15)) with { IfRemaining = refusal.Remaining };
        _shard.Have(rest);
        Assert.Equal(15, Reserved);
        Assert.IsType<Outcome.Repeated>(_shard.Next(4).Do(rest with { IfRemaining = [new(1)] }));
        Assert.Equal(RefusalCode.AlreadyReplaced, _shard.Refusal(For("r", Hold("t", 1)) with { IfRemaining = [new(1)] }));
    }

    [Fact]
    public void A_due_reservation_ends_first_and_a_new_timeout_counts_from_the_successor()
    {
        _shard.Next(50).Have(For("r", Hold("s", 70, timeout: 5)), Hold("dated", 1) with { Pending = new(null) { PostAt = Make.At(55) } });
        Assert.Equal(71, (int)_shard.Next(54).Totals("ada").DebitsPending.Value);

        _shard.Next(55, expire: false);
        Assert.Equal(RefusalCode.AlreadyExpired, _shard.Refusal(For("s", Pay("bill", 70))));
        Assert.Equal(RefusalCode.AlreadyPosted, _shard.Refusal(For("dated", Pay("bill", 1))));
        _shard.Have(Pay("bill", 70));
        Assert.IsType<Outcome.Repeated>(_shard.Do(For("s", Pay("bill", 70))));
    }

    [Fact]
    public void Expiries_and_openings_precede_the_unfreezing_and_the_pair()
    {
        var chart = Chart.Create(1, [new("*") { Asset = Make.Usd }])!;
        _shard.Have(Hold("due", 40, timeout: 1), new SetChart(chart), Freeze).Next(10, expire: false);

        _shard.Have(For("r", Make.Post("s", Make.Move("ada", "new", 100))) with { PastFreeze = true });

        Assert.Equal(
            "PendingExpired AccountOpened Open PendingVoided TransactionPosted Frozen",
            string.Join(' ', Entries.Select(entry => (entry as AccountChanged)?.Status.ToString() ?? entry.GetType().Name)));
    }

    [Fact]
    public void The_chart_closed_books_and_a_seal_bind_a_covered_successor()
    {
        _shard.Have(new CloseBooks(Make.At(2), IsSettled: false));
        Assert.Equal(RefusalCode.PeriodClosed, _shard.Refusal(For("r", Pay("s", 1)) with { EffectiveAt = Make.At(1) }));

        _shard.Have(new SetChart(Chart.Create(1, [new("ada") { With = ["bank"] }, new("*")])!));
        Assert.Equal(RefusalCode.AgainstChart, _shard.Refusal(For("r", Pay("s", 1))));

        _shard.Have(new ChangeShardState(LedgerState.Sealed, 1));
        Assert.Equal(RefusalCode.LedgerSealed, _shard.Refusal(For("r", Pay("s", 1))));
        Assert.Equal(60, Reserved);
    }

    [Fact]
    public void Totals_formulas_and_bounds_see_the_release()
    {
        var ada = Make.Account("ada");
        var total = Make.Reserve("s", null, Make.Move("ada", "sales", 0), Make.Move("bank", "sales", 0)) with { Total = new(130) };
        _shard.Have(For("r", total));
        Assert.Equal(100, Reserved);

        var half = For("s", Pay("t", 0)) with { Formulas = new([new Formula(0, 1, 2, ada, null)]) };
        Assert.Equal(RefusalCode.OutOfBounds, _shard.Refusal(half with { Bounds = [new(ada, new Amount(51), null)] }));
        Assert.Equal("= 50", _shard.Have(half with { Bounds = [new(ada, new Amount(50), null)] }).Wallet());
    }

    [Fact]
    public void In_format_12_a_successor_draws_only_the_released_part_of_an_expired_grant_and_the_rest_lapses_afterwards()
    {
        _shard.MaxFormat = 12;
        _shard.Have(Give("old", 50, until: 10), Hold("a", 30), Give("new", 5, until: 90)).Next(20, expire: false);

        Assert.Equal("Drawn old 30, Drawn new 5", _shard.ChangesOf(For("a", Hold("b", 40))));
        Assert.Equal("Lapsed old 20 at 10", _shard.Lapses());
        Assert.Equal("Drawn old 12", _shard.Next(21).ChangesOf(For("b", Pay("c", 12))));
        Assert.Equal("Lapsed old 18 at 21", _shard.Lapses());
        Assert.Equal("new 5/0, = 105", _shard.Wallet());
    }

    [Fact]
    public void In_format_12_a_prolongation_does_not_move_the_date_of_a_later_lapse()
    {
        _shard.MaxFormat = 12;
        _shard.Have(Give("old", 30, until: 10), Hold("a", 30)).Next(20).Have(For("a", Hold("b", 30)));

        _shard.Next(21).Have(new PostPending(Make.Id("b"), [new(12)]) { EffectiveAt = Make.At(15) });

        Assert.Equal("Lapsed old 18 at 15", _shard.Lapses());
    }

    [Fact]
    public void In_format_12_a_release_repays_a_charge_before_the_successor_draws()
    {
        _shard.MaxFormat = 12;
        _shard.Have(Give("g", 50, until: 90), Hold("a", 50), ChargeBack("back", "g", 20));

        Assert.Equal("Drawn g 30", _shard.ChangesOf(For("a", Pay("b", 50))));
        Assert.Equal("= 80", _shard.Wallet());
    }

    [Fact]
    public void An_override_of_a_freeze_opens_only_the_payer()
    {
        _shard.Have(Freeze, Make.Change("bank", status: AccountStatus.Frozen)).Next(4);

        _shard.Have(ChargeBack("back", "in") with { PastFreeze = true });

        Assert.Equal(["ada 2 Open", "ada 3 Frozen"], Entries.OfType<AccountChanged>().Select(e => $"{e.Id} {e.Revision} {e.Status}"));
        Assert.IsType<Outcome.Repeated>(_shard.Do(ChargeBack("back", "in")));
    }

    [Theory]
    [InlineData(3, false)]
    [InlineData(4, true)]
    public void All_entries_enter_one_block_or_none(int room, bool fits)
    {
        _shard.Have(Freeze);
        while (_shard.Draft.EntryCount < Block.MaxEntries - room)
        {
            _shard.Draft.PassTime();
        }

        Assert.Equal(fits, _shard.Draft.TryExecute(For("r", Hold("s", 70)) with { PastFreeze = true }, _shard.History, default, out _));
        Assert.Equal(Block.MaxEntries - (fits ? 0 : room), _shard.Draft.EntryCount);
    }

    // The leader's trial, the replay and the auditor are three ways to the same books, also behind a backlog of expiries.
    [Fact]
    public void Random_commands_replay_and_pass_the_audit()
    {
        var random = new Random(1);
        var (now, last, grant, replaced) = (3, "r", "none", 0);
        for (var step = 0; step < 3_000; step++)
        {
            var (id, amount) = ($"t{step}", (uint)random.Next(1, 60));
            var moved = Make.Move(random.Next(5) == 0 ? "bob" : "ada", "sales", amount);
            var next = random.Next(4) == 0 ? Make.Post(id, moved) : Make.Reserve(id, random.Next(1, 9), moved);
            Command command = random.Next(14) switch
            {
                0 or 1 => Give(grant = id, amount, now + random.Next(1, 5), moved.Debit.Value),
                2 => TopUp(id, amount),
                3 => ChargeBack(id, random.Next(2) == 0 ? grant : last) with { PastFreeze = true },
                4 => new CapturePending(Make.Id(id), Make.Id(last), [new(3)]),
                5 => Make.Change("ada", status: random.Next(3) == 0 ? AccountStatus.Frozen : AccountStatus.Open),
                6 or 7 or 8 => next,
                _ => For(last, next) with { PastFreeze = random.Next(3) == 0, IfRemaining = RemainingOf(last) },
            };
            if (_shard.Do(command) is Outcome.Applied && command is SubmitTransaction submit && submit.Transfers[0] == moved)
            {
                last = id;
                replaced += submit.Replaces is null ? 0 : 1;
            }

            if (random.Next(3) == 0)
            {
                _shard.Next(++now, expire: random.Next(3) == 0);
            }
        }

        Assert.InRange(replaced, 200, 3_000);
    }

    [Fact]
    public void Random_successors_with_all_options_replay_and_pass_the_audit()
    {
        var random = new Random(1);
        string[] accounts = ["ada", "bob", "sales", "bank", "promo"];
        var (now, last, grant, replaced) = (10, "r", "none", 0);
        _shard.Next(now);
        for (var step = 0; step < 5_000; step++)
        {
            var id = $"t{step}";
            Command command = random.Next(20) switch
            {
                0 or 1 => Give(grant = id, (uint)random.Next(1, 90), now + random.Next(1, 4), accounts[random.Next(2)]),
                2 => TopUp(id, 90, accounts[random.Next(2)]),
                3 => ChargeBack(id, OneIn(2) ? grant : last) with { PastFreeze = true, Pending = OneIn(4) ? new(3) : null },
                4 => Expire(grant, now + random.Next(1, 4)),
                5 => new PostPending(Make.Id(last), [new(1), new(0)]) { EffectiveAt = Make.At(now - random.Next(4)) },
                6 or 7 => Make.Change(accounts[random.Next(5)], status: OneIn(3) ? AccountStatus.Frozen : AccountStatus.Open),
                8 or 9 or 10 or 11 => NewTransaction(id),
                _ => For(last, NewTransaction(id)),
            };
            if (_shard.Do(command) is Outcome.Applied && command is SubmitTransaction { Transfers.Count: 2 } submit)
            {
                last = id;
                replaced += submit.Replaces is null ? 0 : 1;
            }

            if (OneIn(3))
            {
                _shard.Next(++now, expire: OneIn(3));
            }
        }

        Assert.InRange(replaced, 200, int.MaxValue);

        bool OneIn(int times) => random.Next(times) == 0;

        Transfer NewTransfer(int usual, bool hasAmount)
        {
            var debit = OneIn(4) ? random.Next(5) : usual;
            var credit = debit == 2 || OneIn(4) ? (debit + random.Next(1, 5)) % 5 : 2;
            return Make.Move(accounts[debit], accounts[credit], hasAmount ? (uint)random.Next(1, 30) : 0);
        }

        SubmitTransaction NewTransaction(string id)
        {
            var hasTotal = OneIn(4);
            var plain = Make.Post(id, NewTransfer(0, !hasTotal), NewTransfer(1, !hasTotal)) with
            {
                Total = hasTotal ? new Amount((uint)random.Next(1, 60)) : null,
                PastFreeze = OneIn(2),
                PastOverdraft = OneIn(8),
            };
            return random.Next(10) switch
            {
                0 => plain with { EffectiveAt = Make.At(now - random.Next(4)) },
                1 when !hasTotal => plain with { Expiries = [new(1, Make.At(now + 2))] },
                2 => plain with { Pending = new(null) { PostAt = Make.At(now + random.Next(-1, 4)) } },
                3 => plain with { Pending = new(5), Bounds = [new(plain.Transfers[0].Debit, new Amount(5), null)] },
                _ => plain with { Pending = new(random.Next(1, 9)) },
            };
        }
    }

    private Amount[]? RemainingOf(string id) =>
        _shard.Draft.Overlay.Pendings.TryGetOpen(Make.Id(id), out var open) ? [.. open.Transfers.Select(one => one.Amount)] : null;

    private static SubmitTransaction For(string replaced, SubmitTransaction successor) => successor with { Replaces = Make.Id(replaced) };
}
