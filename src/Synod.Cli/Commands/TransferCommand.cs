using System.CommandLine;
using Synod.Client;

namespace Synod.Cli;

/// <summary><c>synod transfer</c>: one transaction that credits one account.</summary>
internal static class TransferCommand
{
    public static Command Build(CommonOptions options)
    {
        var debit = Parsed.Required("--debit", "ACCOUNT", "The account to debit.", AccountId.Parse);
        var credit = Parsed.Required("--credit", "ACCOUNT", "The account to credit.", AccountId.Parse);
        var amount = new TransferAmount();
        var id = Parsed.Required(
            "--id", "ID",
            "The transaction id, which is its idempotency key: a retry with the same id takes effect only once.", TransactionId.Parse);
        var pending = PendingOption();
        var reference = TransactionCommands.ReferenceOption();
        var effective = TypedDate.EffectiveOption();
        var metadata = MetadataOption.Create();
        var pastOverdraft = TransactionCommands.PastOverdraftOption();
        var pastFreeze = TransactionCommands.PastFreezeOption();
        var pastLimits = TransactionCommands.PastLimitsOption();
        var replaces = ReplacesOption();
        var settlesDebt = new Option<bool>("--settles-debt")
        {
            Description = "With --expires-at: first settle the credited account's debt with permanent money, and grant only the rest.",
        };
        var ifRemaining = IfRemainingOption();
        var terms = new TransferTerms();
        var preview = BatchCommand.PreviewOption();
        var command = new Command("transfer", "Transfer an amount between two accounts, at once or as a pending transaction.")
        {
            options.Ledger, debit, credit, id, pending, replaces, ifRemaining, effective, pastOverdraft, pastFreeze, pastLimits,
            settlesDebt, reference, metadata,
        };
        foreach (var option in amount.Options.Concat(terms.Options).Append(preview).Append(options.MinorUnits))
        {
            command.Options.Add(option);
        }

        return options.Online(command).Does(options, async session =>
        {
            if (session.Get(pending) is not null && session.Get(effective) is not null)
            {
                throw CliException.Usage(CommandSyntax.DatedReservation);
            }

            var assets = new AccountAssets(session);
            var (moved, formulas) = await amount.ReadAsync(session, session.Get(debit), assets);
            if (session.Get(pending) is not null && formulas is not null)
            {
                throw CliException.Usage(CommandSyntax.ComputedReservation);
            }

            var transaction = new SubmitTransaction(
                session.Get(id),
                [new Transfer(session.Get(debit), session.Get(credit), moved)],
                session.Get(pending),
                session.MetadataOf(metadata),
                session.Get(reference))
            {
                EffectiveAt = await TypedDate.InAsync(session, session.Get(effective)),
                PastOverdraft = session.Get(pastOverdraft),
                PastFreeze = session.Get(pastFreeze),
                PastLimits = session.Get(pastLimits),
                SettlesDebt = session.Get(settlesDebt),
                Replaces = session.Get(replaces),
                IfRemaining = await ReadRemainingAsync(session, assets, session.Get(replaces), ifRemaining),
                Formulas = formulas,
            };
            transaction = await terms.AddToAsync(transaction, session, assets);
            return session.Get(preview) ? await PreviewAsync(session, transaction) : await SubmitAsync(session, assets, transaction);
        });
    }

    /// <summary><c>--pending DURATION|never</c></summary>
    public static Option<PendingTerms?> PendingOption() => Parsed.Option(
        "--pending", "DURATION|never",
        "Create a pending transaction that expires after this long, such as 600 (seconds), 10m or 7d.", ParsePending);

    private static async Task<ExitCode> PreviewAsync(CommandSession session, SubmitTransaction transaction)
    {
        var preview = session.Client.SubmitBatchAsync(session.Ledger, [transaction], atomic: false, preview: true, session.Cancel);
        return await BatchCommand.ShowAsync(session, await preview.IncludingFailures());
    }

    private static async Task<ExitCode> SubmitAsync(CommandSession session, AccountAssets assets, SubmitTransaction transaction)
    {
        var written = await session.Client.SubmitAsync(session.Ledger, transaction, session.Cancel);
        await TransactionCommands.ShowAsync(session, assets, written.Value, written.IsNew);
        return ExitCode.Ok;
    }

    private static Option<TransactionId?> ReplacesOption() => Parsed.Option<TransactionId?>(
        "--replaces", "ID", "Replace this pending transaction: raise, lower or prolong it with --pending, or else post the final bill.",
        text => TransactionId.Parse(text));

    private static Option<TypedAmount[]> IfRemainingOption() => AmountsOption.Create(
        "--if-remaining", "With --replaces: refuse unless these amounts remain of its transfers, since a capture may come first.",
        Transfer.MaxPerTransaction);

    private static Task<IReadOnlyList<Amount>?> ReadRemainingAsync(
        CommandSession session, AccountAssets assets, TransactionId? replaced, Option<TypedAmount[]> option) =>
        replaced is null && session.Get(option) is [_, ..]
            ? throw CliException.Usage("--if-remaining needs --replaces, which names the pending transaction that it is about.")
            : TransactionCommands.PartAsync(session, assets, replaced.GetValueOrDefault(), option);

    private static PendingTerms? ParsePending(string text) =>
        text == "never" ? new PendingTerms(null)
        : Parsed.Seconds(text) is >= 1 and <= PendingTerms.MaxTimeoutSeconds and var seconds ? new PendingTerms(seconds)
        : throw new FormatException(
            $"Use seconds, a duration such as 10m, 12h or 7d (at most {PendingTerms.MaxTimeoutSeconds / 86_400}d), or 'never'.");
}

/// <summary>
/// The options for a transfer's amount, which is given or is a share of an account's balance (docs/reference/api/transactions.md).
/// </summary>
internal sealed class TransferAmount
{
    private readonly Option<TypedAmount[]> _amount = AmountsOption.Create("--amount", "The amount, such as 25.00 or 25USD.", 1);

    private readonly Option<(ulong Share, ulong Parts)?> _share = Parsed.Option<(ulong Share, ulong Parts)?>(
        "--share", "N|N/M", "Instead of --amount: transfer this multiple of an account's free balance, rounded down.",
        text => Formula.TryParseShare(text, out var share) ? share : throw new FormatException("Use a share such as 4 or 1/3."));

    private readonly Option<AccountId?> _of = Parsed.Option<AccountId?>(
        "--of", "ACCOUNT", "The account whose balance --share applies to. Default: the debited account.", text => AccountId.Parse(text));

    private readonly Option<TypedAmount[]> _atMost =
        AmountsOption.Create("--at-most", "Instead of --amount, or with --share: the maximum amount to transfer.", 1);

    /// <summary>Its options.</summary>
    public IEnumerable<Option> Options => [_amount, _share, _of, _atMost];

    /// <summary>Reads the amount. A computed amount is 0, and has a formula.</summary>
    /// <param name="debit">The account that is debited.</param>
    /// <param name="assets">The source of the accounts' assets.</param>
    public async Task<(Amount Amount, ValueList<Formula>? Formulas)> ReadAsync(
        CommandSession session, AccountId debit, AccountAssets assets)
    {
        var amount = One(_amount);
        var most = One(_atMost);
        var isComputed = most is not null || session.Get(_share) is not null || session.Get(_of) is not null;
        if (isComputed == amount is not null)
        {
            throw CliException.Usage("Give either --amount, or a computed amount with --share or --at-most.");
        }

        if (isComputed && most is null && session.Get(_share) is null)
        {
            throw CliException.Usage("--of needs --share or --at-most. To transfer as much as that account has available, add --share 1.");
        }

        if (amount?.IsZero == true)
        {
            throw CliException.Usage($"--amount is '{amount}', but it must be greater than zero.");
        }

        if (amount is not null)
        {
            return (await assets.AmountOfAsync(amount, debit), null);
        }

        var (share, parts) = session.Get(_share) ?? (1, 1);
        Amount? limit = most is null ? null : await assets.AmountOfAsync(most, debit);
        var formula = new Formula(0, share, parts, session.Get(_of) ?? debit, limit)
        {
            Omitted = session.Get(_of) is null ? FormulaOmission.Account : FormulaOmission.None,
        };
        return (Amount.Zero, new ValueList<Formula>([formula]));

        TypedAmount? One(Option<TypedAmount[]> option) => session.Get(option) is [var typed, ..] ? typed : null;
    }
}

/// <summary>The options for a transfer's total, its bounds, its expiry, and the date at which it is posted.</summary>
internal sealed class TransferTerms
{
    private readonly Option<AccountId[]> _first = Parsed.Options(
        "--debit-first", "ACCOUNT", "Debit this account's available funds first, and the rest from --debit. Repeatable.", AccountId.Parse);

    private readonly Option<TypedBound[]> _bounds = Parsed.Options(
        "--bound", "ACCOUNT=LEAST..MOST",
        "Refuse the transfer unless an account's balance stays in this range, such as ada=..150.00.", TypedBound.Parse);

    private readonly Option<TypedDate?> _postAt = Parsed.Option<TypedDate?>(
        "--post-at", "DATE", "Create a pending transaction that the ledger posts at this time or on this day.", TypedDate.Parse);

    private readonly Option<TypedDate?> _expiresAt = Parsed.Option<TypedDate?>(
        "--expires-at", "DATE",
        "Give a credit that expires: its unspent part returns to --debit at this time, when this day begins, or after days such as 30d.",
        TypedDate.ParseExpiry);

    /// <summary>Its options.</summary>
    public IEnumerable<Option> Options => [_first, _bounds, _postAt, _expiresAt];

    /// <summary>Adds the terms to a transaction of one transfer.</summary>
    public async Task<SubmitTransaction> AddToAsync(SubmitTransaction plain, CommandSession session, AccountAssets assets)
    {
        var transaction = plain;
        var (debit, credit, amount) = plain.Transfers[0];
        if (session.Get(_first) is [_, ..] first)
        {
            transaction = transaction with
            {
                Transfers = [.. first.Append(debit).Select(account => new Transfer(account, credit, Amount.Zero))],
                Total = plain.Formulas is null ? amount : throw CliException.Usage("--debit-first needs --amount."),
            };
        }

        foreach (var (account, least, most) in session.Get(_bounds) ?? [])
        {
            var bound = new Bound(account, await MinorAsync(least, account), await MinorAsync(most, account));
            transaction = transaction with { Bounds = [.. transaction.Bounds ?? [], bound] };
        }

        if (await TypedDate.InAsync(session, session.Get(_postAt)) is { } date)
        {
            transaction = transaction with { Pending = plain.Pending.GetValueOrDefault() with { PostAt = date } };
        }

        if (await TypedDate.InAsync(session, session.Get(_expiresAt)) is { } expiry)
        {
            transaction = transaction with { Expiries = [new(0, expiry)] };
        }

        return transaction != plain && CommandSyntax.Problem(transaction) is { } problem ? throw CliException.Usage(problem) : transaction;

        async Task<Amount?> MinorAsync(TypedAmount? typed, AccountId account) =>
            typed is null ? null : await assets.AmountOfAsync(typed, account);
    }
}
