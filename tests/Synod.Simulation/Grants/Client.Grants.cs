using Synod.Engine.Hosts;
using Synod.Engine.Ledgers;
using Synod.Ledger;
using Synod.Runtime;

namespace Synod.Simulation;

/// <content>
/// Random work with grants. Many requests break a rule, and any answer is accepted: <see cref="PlainGrants"/> judges the entries.
/// </content>
internal sealed partial class Client
{
    // Expiries are multiples of this many microseconds, so that grants tie and lapse together.
    private const long ExpiryStep = 250_000;

    /// <summary>How many commands of its work with grants were answered. They are in no history.</summary>
    public int Answers { get; private set; }

    private Timestamp LedgerNow => _deployment.Chains.Select(chain => chain.Entries.Count == 0 ? default : chain.Entries[^1].Timestamp)
        .Append(Timestamp.From(_process.Time.GetUtcNow())).Max();

    private TransactionEntry[] Chosen =>
        [.. _deployment.Chains.SelectMany(chain => chain.Books.Transactions.Values).OfType<TransactionEntry>()];

    /// <summary>Opens the accounts.</summary>
    /// <param name="wallets">The accounts.</param>
    /// <param name="isNearOverflow">True to leave little room in the debits of a holder, or in the credits of a giver.</param>
    public void RunWalletOpenings(Wallets wallets, bool isNearOverflow) => _process.Run(async () =>
    {
        StayWithOneServer();
        await DoAsync([.. wallets.Openings]);
        if (isNearOverflow)
        {
            var (other, amount) = (wallets.NewGiver(wallets.Bank), new Amount(UInt128.MaxValue - 100));
            var transfer = _random.Chance(0.5) ? new Transfer(other, wallets.Givers[0], amount) : new(wallets.Holders[0], other, amount);
            await DoAsync(Wallets.Opening(other, Overdraft.Unlimited));
            await DoAsync(wallets.Note(new SubmitTransaction(NewId(), transfer) { PastOverdraft = true }));
        }

        IsDone = true;
    });

    /// <param name="wallets">The accounts.</param>
    /// <param name="operations">How many.</param>
    /// <param name="server">The server to ask; null for any.</param>
    public void RunGrants(Wallets wallets, int operations, string? server) => _process.Run(async () =>
    {
        _server = server;
        for (var i = 0; i < operations; i++)
        {
            await ThinkAsync();
            await (_random.Below(23) switch
            {
                0 or 1 => PayDuringBacklogAsync(wallets),
                2 => CloseGiverAsync(wallets),
                3 => SendAsync(InColumns([.. Several(() => NewPlainPayment(wallets))])),
                4 => SendAsync(
                    [NewPlainPayment(wallets), .. Several(() => NewWalletCommand(wallets)).Where(MayBeAtomic)],
                    atomic: _random.Chance(0.7), preview: _random.Chance(0.2)),
                5 or 6 => Task.WhenAll(Several(() => SendAsync([NewWalletCommand(wallets)]))),
                7 => ReadWalletAsync(_random.Pick(wallets.Holders)),
                8 when _random.Chance(0.3) => CloseAsync(LedgerNow, tries: 1),
                8 when PickChosen(_ => true) is { } chosen => ReadReceiptAsync(chosen.Id),
                9 or 10 or 11 => ChangeUsedGrantAsync(wallets),
                _ => SendAsync([NewWalletCommand(wallets)]),
            });
        }

        IsDone = true;
    });

    // More grants expire and begin at once than a block takes, and payments arrive in between.
    private async Task PayDuringBacklogAsync(Wallets wallets)
    {
        var expiry = ExpiryIn(0.1);
        await SendAsync([.. Several(() => NewGrant(wallets, expiry)), .. Several(() => NewGrant(wallets, expiry))]);
        await SendAsync([.. Several(() => NewScheduledGrant(wallets, expiry))]);
        await _process.PassAsync(TimeSpan.FromMicroseconds(Math.Max(0, expiry.Microseconds - LedgerNow.Microseconds - 10_000)));
        await Task.WhenAll(Several(async () =>
        {
            await ThinkAsync(Hurry);
            await SendAsync(_random.Chance(0.5) ? InColumns([NewPlainPayment(wallets)]) : [NewWalletCommand(wallets)]);
        }));
    }

    // The giver's balance is 0, so only its grant can keep it from being closed.
    private async Task CloseGiverAsync(Wallets wallets)
    {
        var (holder, amount) = (_random.Pick(wallets.Holders), NewAmount());
        var giver = wallets.NewGiver(holder);
        var grant = new SubmitTransaction(NewId(), new Transfer(giver, holder, amount), new Transfer(wallets.Bank, giver, amount))
        {
            Expiries = [new(0, ExpiryIn(0.5))],
        };
        var payment = new SubmitTransaction(NewId(), new Transfer(holder, wallets.Shop, _random.Chance(0.7) ? amount : NewAmount()))
        {
            Pending = _random.Chance(0.3) ? new PendingTerms(1) : null,
        };
        Command[] story =
        [
            Wallets.Opening(giver, Overdraft.Unlimited), wallets.Note(grant), payment,
            new ChangeAccount(giver, null) { Status = AccountStatus.Closed }, new ReverseTransaction(NewId(), payment.Id),
        ];
        foreach (var command in story)
        {
            await SendAsync([command]);
        }
    }

    private async Task ReadWalletAsync(AccountId id)
    {
        var reply = await CallAsync(
            $"read account {id}",
            s => s.RunAsync(Topology.Ledger, new FindAccount(id, null, ReadConsistency.Strong), CancellationToken.None));
        if (reply.Value is { } view)
        {
            ChainOf(view.Seen).SawGrants(view);
        }
    }

    private Command NewWalletCommand(Wallets wallets) => _random.Below(25) switch
    {
        < 2 => NewGrant(wallets, new Timestamp(wallets.AfterTheRun.Microseconds + _random.Below(3))),
        < 5 => NewGrant(wallets, ExpiryIn(4 * _random.Fraction())),
        5 => wallets.Note(Payment(wallets.Bank, _random.Pick(wallets.Holders), (ulong)_random.Between(1, 60))),
        < 9 when PickChosen(IsPending) is { } pending => NewEnd(pending),
        < 12 when PickChosen(one => IsRefundable(wallets, one)) is { } posted => NewRefund(posted),
        12 or 13 when PickChosen(one => wallets.IsFunding(one.Id)) is { } funding =>
            NewNotedReversal(wallets, funding.Id, funding.Transfers),
        14 => new ChangeAccount(_random.Pick(wallets.Holders), null)
        {
            Status = _random.Chance(0.7) ? AccountStatus.Open : _random.Pick([AccountStatus.Frozen, AccountStatus.Closed]),
            Overdraft = new Overdraft(new Amount(_random.Pick([0ul, 0ul, 30ul]))),
        },
        15 or 16 or 17 when PickChosen(one => Has(one, GrantChangeKind.Given)) is { } gift => NewGrantChange(wallets, gift.Id),
        18 when PickChosen(one => wallets.IsNoted(one.Id) && one.Original is not null) is { } reversal =>
            NewNotedReversal(wallets, reversal.Id, reversal.Transfers),
        19 => NewSaleWithPoints(wallets),
        20 or 21 => NewScheduledGrant(wallets, ExpiryIn(_random.Fraction())),
        _ => NewWalletPayment(wallets),
    };

    // A reversal that took back a sale's points stays: its own reversal would return to a grant, and could not be undone.
    private bool IsRefundable(Wallets wallets, TransactionEntry entry) => !wallets.IsNoted(entry.Id) && PostedBy(entry) is not null
        && DepthOf(entry) < 2 && (entry.Original is null || !Has(entry, GrantChangeKind.Drawn));

    private static bool MayBeAtomic(Command command) => command is not (ChangeAccount or ChangeGrant);

    private static bool Has(TransactionEntry entry, GrantChangeKind kind) =>
        entry.Additions?.GrantChanges?.Any(change => change.Kind == kind) == true;

    // Prefers recent transactions, whose grants may still be open, and mostly skips lapses, which are many.
    private TransactionEntry? PickChosen(Func<TransactionEntry, bool> fits)
    {
        var takesLapses = _random.Chance(0.1);
        var recent = Chosen.Where(one => (takesLapses || !one.IsLapse) && fits(one)).OrderBy(one => one.Timestamp)
            .TakeLast(_random.Pick([2, 5, 100])).ToArray();
        return recent.Length == 0 ? null : _random.Pick(recent);
    }

    // Mostly from the holder's own giver. Another may be on another shard, or have grants itself. A second transfer may give to a second
    // holder, or with a later expiry.
    private SubmitTransaction NewGrant(Wallets wallets, Timestamp expiry)
    {
        var first = _random.Below(wallets.Holders.Count);
        int[] holders = _random.Chance(0.8) ? [first] : [first, _random.Pick([first, 0, 1])];
        Transfer[] transfers = [.. holders.Select(holder => new Transfer(
            _random.Chance(0.8) ? wallets.Givers[holder] : _random.Pick([wallets.Givers[1], wallets.Holders[holder == 0 ? 1 : 0]]),
            wallets.Holders[holder], new Amount((ulong)_random.Between(1, 30))))];
        var step = _random.Chance(0.5) ? 0 : 2 * ExpiryStep;
        TransferExpiry[] expiries = [.. transfers.Select((_, i) => new TransferExpiry(i, new Timestamp(expiry.Microseconds + (i * step))))];
        return wallets.Note(new SubmitTransaction(NewId(), transfers) { Expiries = expiries });
    }

    // The shortest may expire during a crash, before it is given.
    private SubmitTransaction NewScheduledGrant(Wallets wallets, Timestamp start)
    {
        var number = _random.Below(wallets.Holders.Count);
        var expiry = _random.Chance(0.3) ? wallets.AfterTheRun : new Timestamp(start.Microseconds + (_random.Between(1, 4) * ExpiryStep));
        return wallets.Note(new SubmitTransaction(NewId(), new Transfer(wallets.Givers[number], wallets.Holders[number], NewAmount()))
        {
            Pending = new PendingTerms { PostAt = start },
            Expiries = [new(0, expiry)],
        });
    }

    private SubmitTransaction NewPlainPayment(Wallets wallets) => new(NewId(), NewSpending(wallets));

    private SubmitTransaction NewWalletPayment(Wallets wallets)
    {
        var payment = _random.Chance(0.7) ? NewPlainPayment(wallets) : new(NewId(), NewSpending(wallets), NewSpending(wallets));
        return _random.Below(12) switch
        {
            < 4 => payment with { Pending = new PendingTerms(_random.Pick<long?>([null, null, 1, 3])) },
            4 => payment with { Pending = new PendingTerms { PostAt = ExpiryIn(2 * _random.Fraction()) } },
            5 => Job(wallets.Holders[0], wallets.Holders[1], wallets.Shop) with { Pending = _random.Pick<PendingTerms?>([null, new(2)]) },
            6 => Computed(payment),
            7 => payment with { EffectiveAt = new Timestamp(LedgerNow.Microseconds - 2_000_000) },
            8 => payment with { PastOverdraft = true },
            _ => payment,
        };
    }

    private Transfer NewSpending(Wallets wallets) => _random.Pick(wallets.Holders) is var from && _random.Chance(0.8)
        ? new Transfer(from, wallets.Shop, NewAmount())
        : new Transfer(from, _random.Pick([.. wallets.Holders.Where(other => other != from)]), NewAmount());

    private Command NewEnd(TransactionEntry pending) => _random.Below(5) switch
    {
        0 => new VoidPending(pending.Id),
        1 => new PostPending(pending.Id, null),
        2 => new PostPending(pending.Id, PartsOf(pending.Transfers)),
        _ => new CapturePending(NewId(), pending.Id, _random.Chance(0.2) ? null : PartsOf(pending.Transfers)),
    };

    private ReverseTransaction NewRefund(TransactionEntry original) => new(NewId(), original.Id)
    {
        Amounts = _random.Chance(0.3) ? null : PartsOf(PostedBy(original)!),
        Pending = _random.Chance(0.15) ? new PendingTerms(2) : null,
    };

    // Up to two thirds of each transfer. One of them gets at least 1.
    private Amount[] PartsOf(TransferList transfers)
    {
        var sure = _random.Pick([.. Enumerable.Range(0, transfers.Count).Where(i => !transfers[i].Amount.IsZero)]);
        var thirds = transfers.Select(transfer => transfer.Amount.Value / 3 * (uint)_random.Below(3));
        return [.. thirds.Select((part, i) => new Amount(i == sure ? UInt128.Max(1, part) : part))];
    }

    private Amount NewAmount() => new((ulong)_random.Between(1, 40));

    private Timestamp ExpiryIn(double seconds) => new((((LedgerNow.Microseconds + (long)(seconds * 1e6)) / ExpiryStep) + 1) * ExpiryStep);

    private IEnumerable<T> Several<T>(Func<T> make) => Enumerable.Range(0, _random.Between(2, 4)).Select(_ => make());

    private ResolutionEntry? EndOf(TransactionEntry entry) =>
        _deployment.Chains.Select(chain => chain.Books.ResolutionOf(entry.Id)).FirstOrDefault(end => end is not null);

    private bool IsPending(TransactionEntry entry) => entry is TransactionReserved && EndOf(entry) is null;

    private TransferList? PostedBy(TransactionEntry entry) => Reversal.PostedBy(entry, EndOf(entry));

    /// <returns>0 for a payment, 1 for its refund, 2 for a refund of that.</returns>
    private int DepthOf(TransactionEntry entry) => entry.Original is { } original ? 1 + DepthOf(EntryOf(original)!) : 0;

    // Sends a request, and sometimes again, whatever the first answer was.
    private async Task SendAsync(IReadOnlyList<Command> commands, bool atomic = false, bool preview = false)
    {
        do
        {
            var reply = await CallAsync(
                string.Join(", ", commands.Select(command => command.GetType().Name)),
                s => s.SubmitAsync(Topology.Ledger, commands, new BatchOptions(atomic, preview), CancellationToken.None));
            Answers += reply.Value?.Count(result => result is not CommandResult.Failed) ?? 0;
            foreach (var (command, result) in commands.Zip(reply.Value ?? []))
            {
                if (result is CommandResult.Done { Place: var place })
                {
                    _deployment.ChainOf(new ShardKey(Topology.Ledger, place.Shard)).Acknowledged(command, place);
                }

                if (command is SubmitTransaction payment && _deployment.Chains.Any(chain => chain.Grants.PassedOver.Contains(payment.Id)))
                {
                    throw new SimulationFailedException(Checkers.GrantsAddUp, $"A leg of {payment.Id} passes over its payer's grants.");
                }
            }
        }
        while (_random.Chance(0.1));
    }
}
