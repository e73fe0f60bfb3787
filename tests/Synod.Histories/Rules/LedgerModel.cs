using Synod.Ledger;

namespace Synod.Histories;

/// <summary>
/// The ledger's rules as a sequential specification, written from docs/reference/api/README.md. It shares types with the ledger, but no
/// code of its execution. It has no shards, which clients cannot see, and no expiry.
/// </summary>
public sealed class LedgerModel : IModel<LedgerState, Operation, Answer>
{
    private static readonly Answer Done = new Answer.Done(IsRepeat: false);
    private static readonly Answer Repeated = new Answer.Done(IsRepeat: true);
    private static readonly Answer[] Refusals = [.. Enum.GetValues<RefusalCode>().Select(code => new Answer.Refused(code))];

    private readonly Dictionary<AccountId, int> _accounts = [];
    private readonly Dictionary<TransactionId, int> _transactions = [];

    /// <summary>A model of the accounts and transactions that these operations name.</summary>
    public LedgerModel(IEnumerable<Operation> operations)
    {
        ArgumentNullException.ThrowIfNull(operations);
        foreach (var operation in operations)
        {
            foreach (var id in Names.AccountsOf(operation))
            {
                _accounts.TryAdd(id, _accounts.Count);
            }

            foreach (var id in Names.TransactionsOf(operation))
            {
                _transactions.TryAdd(id, _transactions.Count);
            }
        }

        Initial = new LedgerState(
            new PersistentArray<KnownAccount>(_accounts.Count), new PersistentArray<KnownTransaction>(_transactions.Count));
    }

    /// <inheritdoc/>
    public LedgerState Initial { get; }

    /// <summary>The open accounts and their totals.</summary>
    public IEnumerable<(AccountId Id, Totals Totals)> AccountsIn(LedgerState state)
    {
        ArgumentNullException.ThrowIfNull(state);
        return from id in _accounts.Keys
               let account = Find(state, id)
               where account is not null
               select (id, account.Totals);
    }

    /// <inheritdoc/>
    public (Answer Answer, LedgerState Next) Step(LedgerState state, Operation operation)
    {
        ArgumentNullException.ThrowIfNull(state);
        return operation switch
        {
            Operation.ReadAccount read => (new Answer.OfAccount(Find(state, read.Id)?.Totals), state),
            Operation.ReadAccounts read => (new Answer.OfAccounts([.. read.Ids.Select(id => Find(state, id)?.Totals)]), state),
            Operation.ReadSums read => (new Answer.OfAccounts([.. read.Ids.Select(id => PostedOf(Find(state, id)))]), state),
            Operation.ReadTransaction read => (new Answer.OfTransaction(Find(state, read.Id)?.Facts), state),
            Operation.Do { Command: OpenAccount open } => Open(state, open),
            Operation.Do { Command: ChangeAccount change } => Change(state, change),
            Operation.Do { Command: SubmitTransaction submit } => Submit(state, submit),
            Operation.Do { Command: PostPending post } => Post(state, post),
            Operation.Do { Command: CapturePending capture } => Capture(state, capture),
            Operation.Do { Command: VoidPending @void } => Void(state, @void),
            Operation.Do { Command: ReverseTransaction reverse } => Reverse(state, reverse),
            _ => throw new ArgumentException($"The model has no rule for: {operation}", nameof(operation)),
        };
    }

    // Accounts and transactions never disappear, and posted totals never fall.
    /// <inheritdoc/>
    public bool CanNeverAnswer(LedgerState state, Operation operation, Answer answer)
    {
        ArgumentNullException.ThrowIfNull(state);
        return (operation, answer) switch
        {
            (Operation.ReadAccount read, Answer.OfAccount seen) => HasPassed(state, read.Id, seen.Totals),
            (Operation.ReadAccounts read, Answer.OfAccounts seen) =>
                read.Ids.Zip(seen.Accounts).Any(pair => HasPassed(state, pair.First, pair.Second)),
            (Operation.ReadSums read, Answer.OfAccounts seen) =>
                read.Ids.Zip(seen.Accounts).Any(pair => HasPassed(state, pair.First, pair.Second)),
            (Operation.ReadTransaction read, Answer.OfTransaction { Facts: var seen }) => Find(state, read.Id) is { Facts: var facts }
                && (seen is null || HasEnded(facts, seen) || (facts.ReversedBy is not null && seen.ReversedBy is null)),
            (Operation.Do { Command: var command }, Answer.Done { IsRepeat: false }) => HasHappened(state, command),
            (Operation.Do { Command: var command }, Answer.Refused { Code: RefusalCode.TransactionNotFound }) =>
                TargetOf(command) is { } target && Find(state, target) is not null,
            _ => false,
        };
    }

    private static (Answer Answer, LedgerState Next) Refuse(LedgerState state, RefusalCode code) => (Refusals[(int)code], state);

    private static Totals? PostedOf(KnownAccount? account) =>
        account is null ? null : account.Totals with { DebitsPending = Amount.Zero, CreditsPending = Amount.Zero };

    private KnownAccount? Find(LedgerState state, AccountId id) => state.Accounts[_accounts[id]];

    private KnownTransaction? Find(LedgerState state, TransactionId id) => state.Transactions[_transactions[id]];

    private LedgerState Set(LedgerState state, KnownAccount account) =>
        new(state.Accounts.With(_accounts[account.Opening.Id], account), state.Transactions);

    private LedgerState Set(LedgerState state, TransactionId id, KnownTransaction transaction) =>
        new(state.Accounts, state.Transactions.With(_transactions[id], transaction));

    private (Answer Answer, LedgerState Next) Open(LedgerState state, OpenAccount open)
    {
        if (Find(state, open.Id) is { } known)
        {
            return known.Opening == open ? (Repeated, state) : Refuse(state, RefusalCode.AccountConflict);
        }

        return (Done, Set(state, new KnownAccount(open, default)));
    }

    // No command of a history changes metadata.
    private (Answer Answer, LedgerState Next) Change(LedgerState state, ChangeAccount change)
    {
        if (Find(state, change.Id) is not { } account)
        {
            return Refuse(state, RefusalCode.AccountNotFound);
        }

        var changed = account with
        {
            Revision = account.Revision + 1,
            Overdraft = change.Overdraft ?? account.Overdraft,
            Status = change.Status ?? account.Status,
        };
        var isSame = changed == account with { Revision = changed.Revision };
        if (isSame && (change.Revision ?? account.Revision) is var known && (known == account.Revision || known + 1 == account.Revision))
        {
            return (Repeated, state);
        }

        if (change.Revision is { } revision && revision != account.Revision)
        {
            return Refuse(state, RefusalCode.AccountChanged);
        }

        var (debits, credits, pendingDebits, pendingCredits) = account.Totals;
        var isEmpty = debits == credits && pendingDebits.IsZero && pendingCredits.IsZero;
        return changed.Status == AccountStatus.Closed && account.Status != AccountStatus.Closed && !isEmpty
            ? Refuse(state, RefusalCode.AccountNotEmpty)
            : (Done, Set(state, changed));
    }

    private (Answer Answer, LedgerState Next) Submit(LedgerState state, SubmitTransaction submit)
    {
        if (Find(state, submit.Id) is { } known)
        {
            var isSame = known.Facts.Reverses is null && known.PartOf is null
                && (known.Asked ?? known.Facts.Transfers).SequenceEqual(submit.Transfers)
                && (known.Formulas?.Equals(submit.Formulas) ?? submit.Formulas is null)
                && known.Pending == submit.Pending && known.PastOverdraft == submit.PastOverdraft
                && known.Reference == submit.Reference && known.Metadata.Equals(submit.Metadata)
                && (submit.Pending is not null || known.Facts.EffectiveAt == submit.EffectiveAt);
            return isSame ? (Repeated, state) : Refuse(state, RefusalCode.TransactionConflict);
        }

        var asked = new TransferList(submit.Transfers);
        var transfers = submit.Formulas is null ? asked : Compute(state, asked, submit.Formulas);
        var isPending = submit.Pending is not null;
        var facts = new TransactionFacts(
            isPending ? TransactionPhase.Reserved : TransactionPhase.Posted, transfers, null, null, null)
        {
            EffectiveAt = submit.EffectiveAt,
        };
        var (moved, refusal) = Move(state, transfers, isPending, submit.PastOverdraft);
        return moved is null ? Refuse(state, refusal)
            : transfers.All(t => t.Amount.IsZero) ? Refuse(state, RefusalCode.InsufficientFunds)
            : (Done, Set(moved, submit.Id, new KnownTransaction(facts, submit.Pending, submit.Metadata, submit.Reference)
            {
                PastOverdraft = submit.PastOverdraft,
                Asked = submit.Formulas is null ? null : asked,
                Formulas = submit.Formulas,
            }));
    }

    // In histories a transaction has at most one formula, which belongs to its first transfer.
    private TransferList Compute(LedgerState state, TransferList asked, ValueList<Formula> formulas)
    {
        var formula = formulas[0];
        if (Find(state, formula.Of) is not { } account)
        {
            return asked;
        }

        var totals = account.Totals;
        var (taken, given) = account.Opening.NormalSide == NormalSide.Credit
            ? (totals.DebitsPosted.Value + totals.DebitsPending.Value, totals.CreditsPosted.Value)
            : (totals.CreditsPosted.Value + totals.CreditsPending.Value, totals.DebitsPosted.Value);
        var share = taken >= given ? 0 : (given - taken) * formula.Share / formula.Parts;
        var amount = formula.AtMost is { } most && most.Value < share ? most.Value : share;
        return new TransferList([asked[0] with { Amount = new Amount(amount) }, .. asked.Skip(1)]);
    }

    private (Answer Answer, LedgerState Next) Reverse(LedgerState state, ReverseTransaction reverse)
    {
        if (Find(state, reverse.Id) is { } known)
        {
            var isSame = known.Facts.Reverses == reverse.Reverses && known.PastOverdraft == reverse.PastOverdraft
                && known.Reference == reverse.Reference && known.Metadata.Equals(reverse.Metadata)
                && known.Facts.EffectiveAt == reverse.EffectiveAt
                && (reverse.Amounts?.SequenceEqual(known.Refunded!) ?? known.IsLastRefund);
            return isSame ? (Repeated, state) : Refuse(state, RefusalCode.TransactionConflict);
        }

        if (Find(state, reverse.Reverses) is not { } original)
        {
            return Refuse(state, RefusalCode.TransactionNotFound);
        }

        if (original.Facts.PostedTransfers is not { } posted || posted.All(t => t.Amount.IsZero))
        {
            return Refuse(state, RefusalCode.NotPosted);
        }

        if (original.Facts.ReversedBy is not null)
        {
            return Refuse(state, RefusalCode.AlreadyReversed);
        }

        var left = original.Left ?? new ValueList<Amount>([.. posted.Select(t => t.Amount)]);
        var now = new ValueList<Amount>(reverse.Amounts ?? left);
        if (now.Count != left.Count || now.Zip(left).Any(pair => pair.First > pair.Second))
        {
            return Refuse(state, RefusalCode.AmountExceedsOriginal);
        }

        var back = new TransferList(
            [.. posted.Zip(now, (t, amount) => new Transfer(t.Credit, t.Debit, amount)).Where(t => !t.Amount.IsZero)]);
        var (moved, refusal) = Move(state, back, isPending: false, reverse.PastOverdraft);
        if (moved is null)
        {
            return Refuse(state, refusal);
        }

        var facts = new TransactionFacts(TransactionPhase.Posted, back, null, reverse.Reverses, null)
        {
            EffectiveAt = reverse.EffectiveAt,
        };
        var rest = new ValueList<Amount>([.. left.Zip(now, (one, other) => new Amount(one.Value - other.Value))]);
        var isLast = rest.All(amount => amount.IsZero);
        var marked = original with { Left = rest, Facts = original.Facts with { ReversedBy = isLast ? reverse.Id : null } };
        return (Done, Set(
            Set(moved, reverse.Reverses, marked),
            reverse.Id,
            new KnownTransaction(facts, null, reverse.Metadata, reverse.Reference)
            {
                PastOverdraft = reverse.PastOverdraft,
                Refunded = now,
                IsLastRefund = isLast,
            }));
    }

    private (Answer Answer, LedgerState Next) Post(LedgerState state, PostPending post)
    {
        if (Find(state, post.Id) is not { } known)
        {
            return Refuse(state, RefusalCode.TransactionNotFound);
        }

        var (phase, transfers) = (known.Facts.Phase, known.Rest ?? known.Facts.Transfers);
        var amounts = post.Amounts ?? [.. transfers.Select(t => t.Amount)];
        switch (phase)
        {
            case TransactionPhase.Posted:
                return Refuse(state, RefusalCode.NotPending);
            case TransactionPhase.Released:
                return Refuse(state, RefusalCode.AlreadyVoided);
            case TransactionPhase.Settled:
                // A settled reservation no longer records how much was left, only whether the last post took all of it.
                var isSame = known.Rest is not null && post.Amounts is null
                    ? known.IsLastPart && known.Facts.Settled!.Any(t => !t.Amount.IsZero)
                    : known.Facts.Settled!.Select(t => t.Amount).SequenceEqual(amounts);
                return isSame && known.Facts.EffectiveAt == post.EffectiveAt
                    ? (Repeated, state)
                    : Refuse(state, RefusalCode.AlreadyPosted);
        }

        if (amounts.Count != transfers.Count || amounts.Zip(transfers).Any(p => p.First > p.Second.Amount))
        {
            return Refuse(state, RefusalCode.AmountExceedsPending);
        }

        var settled = new TransferList([.. transfers.Zip(amounts, (t, amount) => t with { Amount = amount })]);
        var facts = known.Facts with { Phase = TransactionPhase.Settled, Settled = settled, EffectiveAt = post.EffectiveAt };
        return (Done, Set(
            Release(state, transfers, amounts), post.Id, known with { Facts = facts, IsLastPart = settled.Equals(transfers) }));
    }

    private (Answer Answer, LedgerState Next) Capture(LedgerState state, CapturePending capture)
    {
        if (Find(state, capture.Id) is { } known)
        {
            var isSame = known.PartOf == capture.Reservation && known.Facts.EffectiveAt == capture.EffectiveAt
                && (capture.Amounts?.SequenceEqual(known.Facts.Transfers.Select(t => t.Amount)) ?? known.IsLastPart);
            return isSame ? (Repeated, state) : Refuse(state, RefusalCode.TransactionConflict);
        }

        if (Find(state, capture.Reservation) is not { } reservation)
        {
            return Refuse(state, RefusalCode.TransactionNotFound);
        }

        switch (reservation.Facts.Phase)
        {
            case TransactionPhase.Posted:
                return Refuse(state, RefusalCode.NotPending);
            case TransactionPhase.Released:
                return Refuse(state, RefusalCode.AlreadyVoided);
            case TransactionPhase.Settled:
                return Refuse(state, RefusalCode.AlreadyPosted);
        }

        var before = reservation.Rest ?? reservation.Facts.Transfers;
        var amounts = capture.Amounts ?? [.. before.Select(t => t.Amount)];
        if (amounts.Count != before.Count || amounts.Zip(before).Any(p => p.First > p.Second.Amount))
        {
            return Refuse(state, RefusalCode.AmountExceedsPending);
        }

        var part = new TransferList([.. before.Zip(amounts, (t, amount) => t with { Amount = amount })]);
        var rest = new TransferList([.. before.Zip(amounts, (t, less) => t with { Amount = new Amount(t.Amount.Value - less.Value) })]);
        var isLast = rest.All(t => t.Amount.IsZero);
        var facts = new TransactionFacts(TransactionPhase.Posted, part, null, null, null) { EffectiveAt = capture.EffectiveAt };
        var ended = reservation.Facts with { Phase = TransactionPhase.Settled, Settled = rest, EffectiveAt = capture.EffectiveAt };
        var left = reservation with { Rest = rest, IsLastPart = isLast, Facts = isLast ? ended : reservation.Facts };
        var made = new KnownTransaction(facts, null, Metadata.None, default) { PartOf = capture.Reservation, IsLastPart = isLast };
        return (Done, Set(Set(Release(state, part, amounts), capture.Reservation, left), capture.Id, made));
    }

    private (Answer Answer, LedgerState Next) Void(LedgerState state, VoidPending @void)
    {
        if (Find(state, @void.Id) is not { } known)
        {
            return Refuse(state, RefusalCode.TransactionNotFound);
        }

        switch (known.Facts.Phase)
        {
            case TransactionPhase.Posted:
                return Refuse(state, RefusalCode.NotPending);
            case TransactionPhase.Settled:
                return Refuse(state, RefusalCode.AlreadyPosted);
            case TransactionPhase.Released:
                return (Repeated, state);
        }

        var transfers = known.Rest ?? known.Facts.Transfers;
        var facts = known.Facts with { Phase = TransactionPhase.Released };
        return (Done, Set(Release(state, transfers, new Amount[transfers.Count]), @void.Id, known with { Facts = facts }));
    }

    /// <summary>The state after the transfers are posted or reserved; null and the reason if a rule refuses them.</summary>
    private (LedgerState? Next, RefusalCode Refusal) Move(
        LedgerState state, TransferList transfers, bool isPending, bool isPastOverdraft)
    {
        foreach (var transfer in transfers)
        {
            if (Find(state, transfer.Debit) is not { } debit || Find(state, transfer.Credit) is not { } credit)
            {
                return (null, RefusalCode.AccountNotFound);
            }

            if (debit.Opening.Asset != credit.Opening.Asset)
            {
                return (null, RefusalCode.AssetMismatch);
            }
        }

        // Shards report any one of several reasons for a refusal, so the model maps them all to insufficient funds.
        if (transfers.Any(t => Refuses(state, t.Debit, NormalSide.Credit) || Refuses(state, t.Credit, NormalSide.Debit)))
        {
            return (null, RefusalCode.InsufficientFunds);
        }

        // Limits are checked after all transfers: between them, an account may exceed its limit.
        var after = state;
        foreach (var (debitId, creditId, amount) in transfers)
        {
            var (debit, credit) = (Find(after, debitId)!, Find(after, creditId)!);
            if (WouldOverflow(debit.Totals.DebitsPosted, debit.Totals.DebitsPending, amount)
                || WouldOverflow(credit.Totals.CreditsPosted, credit.Totals.CreditsPending, amount))
            {
                return (null, RefusalCode.Overflow);
            }

            after = Change(after, debitId, totals => isPending
                ? totals with { DebitsPending = Sum(totals.DebitsPending, amount) }
                : totals with { DebitsPosted = Sum(totals.DebitsPosted, amount) });
            after = Change(after, creditId, totals => isPending
                ? totals with { CreditsPending = Sum(totals.CreditsPending, amount) }
                : totals with { CreditsPosted = Sum(totals.CreditsPosted, amount) });
        }

        // Checks only accounts whose balance a transfer lowers: an account past its limit may still receive money, or pay an amount of 0.
        var isPast = !isPastOverdraft && transfers.Any(t => !t.Amount.IsZero
            && (Lacks(t.Debit, NormalSide.Credit) || Lacks(t.Credit, NormalSide.Debit)));
        return isPast ? (null, RefusalCode.InsufficientFunds) : (after, default);

        // An account past its limit may also pay less than the same posting gives it.
        bool Lacks(AccountId id, NormalSide side) =>
            IsPastLimit(after, id, side) && Find(after, id)!.Totals.Balance(side) <= Find(state, id)!.Totals.Balance(side);
    }

    private bool Refuses(LedgerState state, AccountId id, NormalSide lowered) => Find(state, id)! is var account
        && (account.Status == AccountStatus.Closed || (account.Status == AccountStatus.Frozen && account.Opening.NormalSide == lowered));

    private bool IsPastLimit(LedgerState state, AccountId id, NormalSide side)
    {
        var account = Find(state, id)!;
        var totals = account.Totals;
        if (account.Opening.NormalSide != side || account.Overdraft.Limit is not { } limit)
        {
            return false;
        }

        // Pending amounts that would lower the balance count; those that would raise it do not.
        var (taken, given) = side == NormalSide.Credit
            ? (Sum(totals.DebitsPosted, totals.DebitsPending), totals.CreditsPosted)
            : (Sum(totals.CreditsPosted, totals.CreditsPending), totals.DebitsPosted);
        return taken > given && taken.Value - given.Value > limit.Value;
    }

    /// <summary>Releases reserved amounts, and posts the given part of each.</summary>
    private LedgerState Release(LedgerState state, TransferList reserved, IReadOnlyList<Amount> due)
    {
        foreach (var (transfer, posted) in reserved.Zip(due))
        {
            state = Change(state, transfer.Debit, totals => totals with
            {
                DebitsPending = new Amount(totals.DebitsPending.Value - transfer.Amount.Value),
                DebitsPosted = Sum(totals.DebitsPosted, posted),
            });
            state = Change(state, transfer.Credit, totals => totals with
            {
                CreditsPending = new Amount(totals.CreditsPending.Value - transfer.Amount.Value),
                CreditsPosted = Sum(totals.CreditsPosted, posted),
            });
        }

        return state;
    }

    private LedgerState Change(LedgerState state, AccountId id, Func<Totals, Totals> change)
    {
        var account = Find(state, id)!;
        return Set(state, account with { Totals = change(account.Totals) });
    }

    private static Amount Sum(Amount one, Amount other) => new(checked(one.Value + other.Value));

    private static bool WouldOverflow(Amount posted, Amount pending, Amount more) =>
        UInt128.MaxValue - posted.Value - pending.Value < more.Value;

    private bool HasPassed(LedgerState state, AccountId id, Totals? seen) => Find(state, id) is { } account
        && (seen is not { } totals
            || account.Totals.DebitsPosted > totals.DebitsPosted || account.Totals.CreditsPosted > totals.CreditsPosted);

    private static bool HasEnded(TransactionFacts facts, TransactionFacts seen) =>
        facts.Phase != seen.Phase && facts.Phase is (TransactionPhase.Settled or TransactionPhase.Released);

    private static TransactionId? TargetOf(Command command) => command switch
    {
        PostPending post => post.Id,
        VoidPending @void => @void.Id,
        ReverseTransaction reverse => reverse.Reverses,
        CapturePending capture => capture.Reservation,
        _ => null,
    };

    private bool HasHappened(LedgerState state, Command command) => command switch
    {
        OpenAccount open => Find(state, open.Id) is not null,
        ChangeAccount change => Find(state, change.Id)?.Revision > change.Revision,
        SubmitTransaction submit => Find(state, submit.Id) is not null,
        ReverseTransaction reverse => Find(state, reverse.Id) is not null,
        CapturePending capture => Find(state, capture.Id) is not null,
        PostPending post => Find(state, post.Id)?.Facts.Phase is TransactionPhase.Settled or TransactionPhase.Released,
        VoidPending @void => Find(state, @void.Id)?.Facts.Phase is TransactionPhase.Settled or TransactionPhase.Released,
        _ => false,
    };
}
