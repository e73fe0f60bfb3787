using System.CommandLine;
using Synod.Client;

namespace Synod.Cli;

/// <summary><c>synod transaction</c>: show, author, list, post, void, settle, reverse, correct, mark, metadata.</summary>
internal static class TransactionCommands
{
    private const int MaxCaptures = 20;

    public static Command Build(CommonOptions options) => new("transaction", "Find, post, void, reverse and annotate transactions.")
    {
        BuildShow(options),
        BuildAuthor(options),
        TransactionListCommand.Build(options),
        BuildPost(options),
        BuildVoid(options),
        BillingCommands.BuildSettle(options),
        BuildReverse(options),
        BillingCommands.BuildCorrect(options),
        MarkCommands.BuildMark(options),
        MarkCommands.BuildHistory(options),
    };

    /// <summary>Prints a transaction. For a person, the amounts are in major units.</summary>
    public static async Task ShowAsync(
        CommandSession session, AccountAssets assets, TransactionDetails transaction, bool isNew = true, string? captures = null)
    {
        var moved = session.Output.IsJson ? null : await assets.TryOfAsync(transaction.Transfers);
        var calendar = await session.ShownCalendarAsync();
        var posted = transaction.Resolution?.Transfers ?? [];
        session.Output.Result(transaction, SynodJson.Default.TransactionDetails, console => console.WriteFields(
        [
            ("transaction", transaction.Id + (isNew ? "" : " (already exists)")),
            ("status", StatusOf(transaction, calendar)),
            .. posted.Select((t, i) => ("posted", (string?)Texts.Of(t, moved?[i]))),
            .. transaction.Transfers.Select((t, i) => ("transfer", (string?)Texts.Of(t, moved?[i]) + (posted is [] ? "" : " reserved"))),
            .. RestOf(transaction).Select((t, i) => ("remaining", (string?)Texts.Of(t, moved?[i]))),
            .. (transaction.Balances ?? []).SelectMany(FieldsOf),
            .. (transaction.GrantChanges ?? []).Select(change => ("grant", (string?)Texts.Of(change, moved?[change.Transfer], calendar))),
            .. (transaction.Resolution?.GrantChanges ?? []).Select(
                change => ("grant, posted", (string?)Texts.Of(change, moved?[change.Transfer], calendar))),
            ("reference", transaction.Reference.Length == 0 ? null : transaction.Reference),
            ("metadata", Texts.Pairs(transaction.Metadata)),
            ("revision", transaction.Revision == 0 ? null : Texts.Number(transaction.Revision)),
            ("time", calendar.Show(transaction.Timestamp)),
            ("effective", transaction.EffectiveAt == transaction.Timestamp ? null : calendar.Show(transaction.EffectiveAt)),
            ("expires", calendar.Show(transaction.ExpiresAt)),
            ("posts at", calendar.Show(transaction.PostAt)),
            ("total", transaction.Total is not { } total ? null : moved is null ? $"{total}" : Texts.Money(total.Value, moved[0])),
            .. (transaction.Bounds ?? []).Select(bound => ("bound", (string?)$"{TypedBound.TextOf(bound)} in minor units")),
            ("reverses", transaction.Reverses?.Value),
            ("belongs to", transaction.OriginalReference is { Length: > 0 } original ? original : null),
            ("part of", transaction.PartOf?.Value),
            ("captured by", captures),
            ("reversed by", transaction.ReversedBy?.Value),
            .. transaction.Reversals.Where(reversal => reversal != transaction.ReversedBy)
                .Select(reversal => ("refunded by", (string?)reversal.Value)),
            ("overdrafts", transaction.PastOverdraft ? "limits ignored" : null),
            ("entry", $"shard {transaction.Shard}, block {transaction.Height}, index {transaction.Index}"),
        ]));
    }

    /// <summary>The transfers that a pending transaction still reserves; none unless captures have reduced them.</summary>
    private static Transfer[] RestOf(TransactionDetails transaction)
    {
        Transfer[] rest = [.. transaction.Transfers.Zip(transaction.Remaining ?? [], (t, amount) => t with { Amount = amount })];
        return rest.SequenceEqual(transaction.Transfers) ? [] : rest;
    }

    private static (string, string?)[] FieldsOf(AccountBalance one) =>
    [
        ("balance", $"{one.Account} {Texts.Money(one.Balance, one.Asset)}"),
        ("available", one.Available == one.Balance ? null : $"{one.Account} {Texts.Money(one.Available, one.Asset)}"),
    ];

    private static Command BuildShow(CommonOptions options)
    {
        var id = IdArgument();
        return options.Online(new Command("show", "Show a transaction.") { id, options.Ledger })
            .Does(options, async session =>
            {
                var transaction = await session.Client.ReadTransactionAsync(
                    session.Ledger, session.Get(id), local: false, session.Cancel);
                var wasPending = transaction.Status == TransactionStatus.Pending || transaction.Resolution is not null;
                var captures = wasPending && !session.Output.IsJson ? await FindCapturesAsync(session, transaction.Id) : null;
                await ShowAsync(session, new AccountAssets(session), transaction, captures: captures);
            });
    }

    /// <summary>The ids of a pending transaction's captures, newest first; null if there are none, or they cannot be listed.</summary>
    private static async Task<string?> FindCapturesAsync(CommandSession session, TransactionId id)
    {
        try
        {
            var ids = await session.Client
                .ListTransactionsAsync(session.Ledger, new TransactionQuery { PartOf = id }, MaxCaptures + 1, session.Cancel)
                .Take(MaxCaptures + 1).Where(part => part.PartOf == id).Select(part => part.Id).ToArrayAsync(session.Cancel);
            var list = $"'synod transaction list --part-of {id}{session.LedgerArgument}{session.ServerArgument}'";
            var more = ids.Length > MaxCaptures ? $" and more (see {list})" : "";
            return ids.Length == 0 ? null : string.Join(", ", ids.Take(MaxCaptures)) + more;
        }
        catch (SynodProblemException problem) when (problem.Status is >= 400 and < 500)
        {
            // A key for some accounts may not list the ledger.
            return null;
        }
    }

    private static Command BuildAuthor(CommonOptions options)
    {
        var id = IdArgument();
        return options.Online(new Command("author", "Show which key, user or token submitted a transaction.") { id, options.Ledger })
            .Does(options, async session =>
            {
                var author = await session.Client.ReadAuthorAsync(session.Ledger, session.Get(id), session.Cancel);
                var text = session.Output.IsJson ? null : author.Author ?? await ExplainNoAuthorAsync(session, session.Get(id));
                session.Output.Result(
                    author, SynodJson.Default.AuthorDetails, console => console.WriteFields(("author", text), ("key", author.Name)));
                if (author is { Author: not null, Name: null })
                {
                    session.Output.Note(
                        "No name is stored for this author. If it is a user or a token's subject, "
                        + $"'synod transaction list --id {session.Get(id)} --author USER' lists the transaction only for that one.");
                }
            });
    }

    private static async Task<string> ExplainNoAuthorAsync(CommandSession session, TransactionId id)
    {
        var transaction = await session.Client.ReadTransactionAsync(session.Ledger, id, local: false, session.Cancel);
        return transaction.GrantChanges is [{ Kind: GrantChangeKind.Lapsed } lapse]
            ? $"the ledger: it is the lapse of the grant {lapse.Transaction}"
            : "anonymous: access control was off";
    }

    private static Command BuildPost(CommonOptions options)
    {
        var id = IdArgument();
        var amounts = PartOption("Post in part: one amount per transfer, such as 25.00. Default: the full amounts.");
        var effective = TypedDate.EffectiveOption();
        var part = Parsed.Option<TransactionId?>(
            "--id", "ID", "Post as a separate transaction with this id. The rest stays pending.", text => TransactionId.Parse(text));
        var total = AmountsOption.Create(
            "--total", "For a pending transaction with a total: post this sum, taken from its transfers in order.", 1);
        var command = new Command("post", "Post (capture) a pending transaction, in full or in part.")
        {
            id, options.Ledger, part, amounts, total, effective, options.MinorUnits,
        };
        return options.Online(command)
            .Does(options, async session =>
            {
                var assets = new AccountAssets(session);
                var reservation = session.Get(id);
                var date = await TypedDate.InAsync(session, session.Get(effective));
                if (session.Has(amounts) && session.Has(total))
                {
                    throw CliException.Usage("Give either --amounts or --total, not both.");
                }

                var posted = await PartAsync(session, assets, reservation, amounts);
                Amount? sum = session.Get(total) is [var typed]
                    ? await assets.AmountOfAsync(typed, async () => (await TransfersOfAsync(session, reservation))[0].Debit)
                    : null;
                var written = session.Get(part) is { } made
                    ? await session.Client.CaptureAsync(
                        session.Ledger, new CapturePending(made, reservation, posted) { EffectiveAt = date, Total = sum }, session.Cancel)
                    : await session.Client.PostAsync(
                        session.Ledger, new PostPending(reservation, posted) { EffectiveAt = date, Total = sum }, session.Cancel);
                await ShowAsync(session, assets, written.Value, written.IsNew);
            });
    }

    private static Option<TypedAmount[]> PartOption(string description)
    {
        var amounts = AmountsOption.Create("--amounts", description, Transfer.MaxPerTransaction);
        amounts.Aliases.Add("--amount");
        return amounts;
    }

    /// <summary>An option's amount for each transfer of a transaction, in minor units; null if it is not given.</summary>
    public static async Task<IReadOnlyList<Amount>?> PartAsync(
        CommandSession session, AccountAssets assets, TransactionId id, Option<TypedAmount[]> option)
    {
        var typed = session.Get(option) ?? [];
        if (typed is [])
        {
            return null;
        }

        IReadOnlyList<Transfer>? transfers = null;
        var part = new List<Amount>();
        foreach (var (index, amount) in typed.Index())
        {
            part.Add(await assets.AmountOfAsync(amount, () => FindDebitAsync(index)));
        }

        return part;

        async Task<AccountId> FindDebitAsync(int index)
        {
            transfers ??= await TransfersOfAsync(session, id);
            var plural = transfers.Count == 1 ? "" : "s";
            return transfers.Count == typed.Length
                ? transfers[index].Debit
                : throw CliException.Usage(
                    $"'{id}' has {transfers.Count} transfer{plural}, but {option.Name} has {typed.Length}. Give one amount per transfer.");
        }
    }

    /// <summary>The transfers with which a transaction was made.</summary>
    public static async Task<IReadOnlyList<Transfer>> TransfersOfAsync(CommandSession session, TransactionId id) =>
        (await session.Client.ReadTransactionAsync(session.Ledger, id, local: false, session.Cancel)).Transfers;

    private static Command BuildVoid(CommonOptions options)
    {
        var id = IdArgument();
        return options.Online(new Command("void", "Void a pending transaction and release its funds.") { id, options.Ledger })
            .Does(options, async session =>
            {
                var written = await session.Client.VoidAsync(session.Ledger, session.Get(id), session.Cancel);
                await ShowAsync(session, new AccountAssets(session), written.Value, written.IsNew);
            });
    }

    private static Command BuildReverse(CommonOptions options)
    {
        var reverses = Parsed.Argument("REVERSED", "The id of the posted transaction to reverse.", TransactionId.Parse);
        var id = Parsed.Required("--id", "ID", "The id of the new, reversing transaction.", TransactionId.Parse);
        var reference = ReferenceOption();
        var effective = TypedDate.EffectiveOption();
        var metadata = MetadataOption.Create();
        var amounts = PartOption(
            "Refund in part: one amount per transfer, which may be 0. Default: all that remains, but nothing of an expired grant.");
        var pastOverdraft = PastOverdraftOption();
        var pastFreeze = PastFreezeOption();
        var pastLimits = PastLimitsOption();
        var pending = TransferCommand.PendingOption();
        var command = new Command("reverse", "Reverse (refund) a posted transaction, in full or in part, with a new transaction.")
        {
            reverses, options.Ledger, id, amounts, pending, pastOverdraft, pastFreeze, pastLimits, effective, reference, metadata,
            options.MinorUnits,
        };
        return options.Online(command).Does(options, async session =>
        {
            if (session.Get(pending) is not null && session.Get(effective) is not null)
            {
                throw CliException.Usage(CommandSyntax.DatedReservation);
            }

            var assets = new AccountAssets(session);
            var part = await PartAsync(session, assets, session.Get(reverses), amounts);
            var reversal = new ReverseTransaction(
                session.Get(id), session.Get(reverses), session.MetadataOf(metadata), session.Get(reference))
            {
                EffectiveAt = await TypedDate.InAsync(session, session.Get(effective)),
                Amounts = part,
                Pending = session.Get(pending),
                PastOverdraft = session.Get(pastOverdraft),
                PastFreeze = session.Get(pastFreeze),
                PastLimits = session.Get(pastLimits),
            };
            try
            {
                var written = await session.Client.ReverseAsync(session.Ledger, reversal, session.Cancel);
                await ShowAsync(session, assets, written.Value, written.IsNew);
                return ExitCode.Ok;
            }
            catch (SynodProblemException refusal) when (refusal.Problem.Code == ProblemCodes.NotPosted)
            {
                var advice = await FindCapturesAsync(session, reversal.Reverses) is { } captures
                    ? $"\nIts captures moved the money. Refund one of them instead: {captures}."
                    : "";
                return session.Output.Fail(ExitCode.Refused, refusal.Message + advice, refusal.Problem);
            }
        });
    }

    /// <summary><c>--reference TEXT</c></summary>
    public static Option<Reference> ReferenceOption() =>
        Parsed.Option("--reference", "TEXT", "Your own reference. It is stored permanently in plain text.", Reference.Parse);

    /// <summary><c>--past-overdraft</c></summary>
    public static Option<bool> PastOverdraftOption() => new("--past-overdraft")
    {
        Description = "Ignore overdraft limits. Past its limit, an account pays only from grants or while lowering its debt.",
    };

    /// <summary><c>--past-freeze</c></summary>
    public static Option<bool> PastFreezeOption() => new("--past-freeze")
    {
        Description = "Treat frozen accounts as open for this transaction. They stay frozen.",
    };

    /// <summary><c>--past-limits</c></summary>
    public static Option<bool> PastLimitsOption() => new("--past-limits")
    {
        Description = "Pass debit limits, and do not count against them, as for a correction. Funds are still checked.",
    };

    /// <summary>A transaction's status for a person, who must not take a replacement for a cancellation.</summary>
    public static string StatusOf(TransactionDetails transaction) =>
        transaction.Resolution is { ReplacedBy: { } successor } end
            ? Texts.ReplacedBy(successor, end.DroppedAccounts)
            : Texts.Of(transaction.Status);

    /// <summary><c>ID</c></summary>
    public static Argument<TransactionId> IdArgument() =>
        Parsed.Argument("ID", "The transaction id.", TransactionId.Parse);

    private static string StatusOf(TransactionDetails transaction, LedgerCalendar calendar)
    {
        var status = StatusOf(transaction);
        return transaction.Resolution is { } resolution
            ? $"{status}: the pending transaction ended {calendar.Show(resolution.Timestamp)}, block {resolution.Height}"
            : status;
    }
}
