using System.CommandLine;
using System.Globalization;
using System.Numerics;
using Synod.Client;

namespace Synod.Cli;

/// <summary><c>synod account</c>: open, change, show, list, entries.</summary>
internal static class AccountCommands
{
    public static Command Build(CommonOptions options) => new("account", "Open, change and show accounts.")
    {
        BuildOpen(options),
        BuildChange(options),
        ChangeLimitsCommand.Build(options),
        BuildShow(options),
        BuildList(options),
        BuildEntries(options),
        HistoryCommand.Build(options),
    };

    private static Command BuildOpen(CommonOptions options)
    {
        var id = Parsed.Argument("ID", "The account id.", AccountId.Parse);
        var asset = Parsed.Required("--asset", "CODE/SCALE", "The account's asset, for example USD/2.", TypedAsset.Parse);
        var side = Parsed.OneOf(
            "--normal-side", "The side on which the balance grows. Default: credit.",
            [("credit", NormalSide.Credit), ("debit", NormalSide.Debit)], "credit");
        var overdraft = Parsed.Option(
            "--overdraft", "N|unlimited",
            "How far the balance may fall below zero, such as 100.00 or 100USD. Default: 0.",
            ParseOverdraft, () => "0");
        var metadata = MetadataOption.Create();
        var limits = new OpeningLimitOptions();
        var command = new Command("open", "Open an account. Repeating the command changes nothing.")
        {
            id, options.Ledger, asset, side, overdraft, metadata, limits.Limits, limits.CapsIncoming, options.MinorUnits,
        };
        return options.Online(command).Does(options, async session =>
        {
            var limit = session.Get(overdraft)(session.Get(asset), session.InMinorUnits);
            var account = new OpenAccount(session.Get(id), session.Get(asset), session.Get(side), limit, session.MetadataOf(metadata))
            {
                DebitLimits = limits.LimitsOf(session, session.Get(asset)),
            };
            var written = await session.Client.OpenAccountAsync(session.Ledger, account, session.Cancel);
            await ShowAsync(session, written.Value);
        });
    }

    private static Command BuildChange(CommonOptions options)
    {
        var id = Parsed.Argument("ID", "The account id.", AccountId.Parse);
        var overdraft = Parsed.Option(
            "--overdraft", "N|unlimited",
            "The new overdraft limit, such as 100.00 or 100USD.", ParseOverdraft);
        var status = Parsed.OneOf<AccountStatus?>(
            "--status",
            "The new status. A frozen account cannot make new payments. A closed one cannot pay or receive, and must be empty.",
            [("open", AccountStatus.Open), ("frozen", AccountStatus.Frozen), ("closed", AccountStatus.Closed)]);
        var metadata = new AccountMetadataOptions();
        var revision = MetadataOption.CreateRevision();
        var limits = new DebitLimitOptions();
        var command = new Command("change", "Change an account's overdraft, status, debit limits or metadata.")
        {
            id, options.Ledger, overdraft, status, revision,
        };
        foreach (var option in metadata.Options.Concat(limits.Options).Append(options.MinorUnits))
        {
            command.Options.Add(option);
        }

        return options.Online(command).Does(options, async session =>
        {
            var account = session.Get(id);
            var change = new ChangeAccount(account, session.Get(revision))
            {
                Overdraft = session.Get(overdraft) is { } limit
                    ? limit(await new AccountAssets(session).OfAsync(account, session.Cancel), session.InMinorUnits)
                    : null,
                Status = session.Get(status),
            };
            var changed = await new AccountChanger(session, limits, metadata).ChangeAsync(change);
            await ShowAsync(session, changed);
            if (change.Status == AccountStatus.Frozen)
            {
                await new ScheduledPayments(session, changed).WarnAsync(session.Get(options.Timeout));
            }
        });
    }

    private static Command BuildShow(CommonOptions options)
    {
        var ids = Parsed.Arguments("ID", "One or more account ids, which are read together.", SynodClient.MaxAccounts, AccountId.Parse);
        var at = Parsed.Option<TypedPoint?>(
            "--at", "HEIGHT|DATE",
            "Show totals as of a block height, an RFC 3339 time, or the start of a day or month in the ledger's time zone.",
            text => TypedPoint.Parse(text));
        var before = TypedDate.EffectiveBeforeOption();
        var known = new Option<string>("--known")
        {
            Description = "With --effective-before: the 'known' value of an earlier response, to reproduce that response.",
            HelpName = "BLOCKS",
        };
        var command = new Command("show", "Show account totals, now or at a point in the past.") { ids, options.Ledger, at, before, known };
        return options.Online(command).Does(options, async session =>
        {
            var accounts = session.Get(ids);
            var date = await TypedDate.InAsync(session, session.Get(before));
            if (session.Get(at) is not null && (accounts.Length > 1 || date is not null))
            {
                throw CliException.Usage("--at takes only one account, and cannot be combined with --effective-before.");
            }

            if (session.Get(known) is not null && date is null)
            {
                throw CliException.Usage("--known needs --effective-before.");
            }

            if (date is { } time)
            {
                await ShowAsync(session, await session.Client.ReadAccountsBeforeAsync(
                    session.Ledger, accounts, time, session.Get(known), session.Cancel));
            }
            else if (accounts is [var account])
            {
                var point = session.Get(at) is { } typed ? await typed.InAsync(session) : null;
                await ShowAsync(session, await session.Client.ReadAccountAsync(
                    session.Ledger, account, point, local: false, session.Cancel));
            }
            else
            {
                await ShowAsync(session, new AccountList(await session.Client.ReadAccountsAsync(session.Ledger, accounts, session.Cancel)));
            }
        });
    }

    private static Command BuildList(CommonOptions options)
    {
        var prefix = PrefixArgument.Create();
        var match = ListOptions.CreateMatch();
        var search = Parsed.Option("--search", "TEXT", "Only accounts whose id contains this text, ignoring case.", text => text, () => "");
        var asset = Parsed.Option<Asset?>("--asset", "CODE/SCALE", "Only accounts of this asset.", text => TypedAsset.Parse(text));
        var lines = new ListOptions("accounts");
        var part = Parsed.Option(
            "--text", "TEXT", "Only accounts whose id or metadata contains this text, ignoring case and accents.", text => text);
        var metadata = MetadataOption.Create("Only accounts whose metadata has these pairs.");
        var used = Parsed.Option<int?>(
            "--limit-used-percent", "N",
            "Only accounts that have used at least this share of a debit limit. With 0: all that have one.", text => ParsePercent(text));
        var command = new Command("list", "List accounts by id.")
        {
            prefix, options.Ledger, match, search, part, metadata, asset, used, lines.Limit, lines.Csv.Flag, lines.Csv.Output,
            lines.Csv.Bom,
        };
        return options.Online(command).Does(options, session =>
        {
            var query = new AccountQuery
            {
                Prefix = session.Get(prefix),
                Match = session.Get(match),
                Search = session.Get(search),
                Text = session.Get(part),
                Metadata = session.MetadataOf(metadata),
                Asset = session.Get(asset),
                LimitUsedPercent = session.Get(used),
            };
            return lines.PrintAsync(
                session,
                size => session.Client.FindAccountsAsync(session.Ledger, query, size, session.Cancel),
                async (most, list) => Show(session, await ListOptions.TakeAsync(session, list, most)));
        });
    }

    private static void Show(CommandSession session, AccountSummary[] accounts)
    {
        List<(string Title, Func<AccountSummary, string> Cell)> columns =
        [
            ("account", account => account.Id.Value),
            ("asset", account => account.Asset.Value),
            (">balance", account => account.Asset.ToMajor(account.Balance)),
            (">debits pending", account => Pending(account.DebitsPending, account.Asset)),
            (">credits pending", account => Pending(account.CreditsPending, account.Asset)),
        ];
        if (accounts.Any(account => account.DebitLimits is not null))
        {
            columns.Add(("limits used", account => LimitTexts.InShort(account.DebitLimits ?? [], account.Asset)));
        }

        if (accounts.Any(account => account.Metadata is { IsEmpty: false }))
        {
            columns.Add(("metadata", account => Texts.Pairs(account.Metadata) ?? ""));
        }

        session.Output.Result(accounts, SynodJson.Default.IReadOnlyListAccountSummary, console => console.WriteTable(
            [.. columns.Select(column => column.Title)],
            accounts.Select(account => columns.Select(column => column.Cell(account)).ToArray())));
    }

    private static Command BuildEntries(CommonOptions options)
    {
        var id = Parsed.Argument("ID", "The account id.", AccountId.Parse);
        var order = Parsed.OneOf(
            "--order", "The sort order: newest first, oldest first, or latest effective date first. Default: desc.",
            [
                ("desc", StatementOrder.NewestFirst), ("asc", StatementOrder.OldestFirst), ("effective", StatementOrder.NewestDateFirst),
            ],
            "desc");
        var lines = new ListOptions("lines");
        var command = new Command("entries", "List an account's entries.")
        {
            id, options.Ledger, order, lines.Limit, lines.Csv.Flag, lines.Csv.Output, lines.Csv.Bom,
        };
        return options.Online(command)
            .Does(options, session => lines.PrintAsync(
                session,
                size => session.Client.ReadStatementAsync(session.Ledger, session.Get(id), session.Get(order), size, session.Cancel),
                async (most, _) => Show(
                    session,
                    await ReadAsync(session, most, (size, cursor) => session.Client.ReadStatementPageAsync(
                        session.Ledger, session.Get(id), session.Get(order), size, cursor, session.Cancel)),
                    session.Get(order), await session.ShownCalendarAsync())));
    }

    public static void Show(CommandSession session, StatementSlice statement, StatementOrder order, LedgerCalendar calendar) =>
        session.Output.Result(statement, SynodJson.Default.StatementSlice, console =>
        {
            console.WriteTable(
                ["time", "kind", "transaction", "reference", "other side", ">debit", ">credit", ">balance"],
                statement.Entries.Select(e => new[]
                {
                    calendar.ShowInList((order == StatementOrder.NewestDateFirst ? e.EffectiveAt : null) ?? e.Timestamp), KindOf(e),
                    e.Transaction.Value, e.Reference, Texts.Few(e.OtherSide),
                    Change(e.DebitPosted, e.DebitPending, statement.Asset),
                    Change(e.CreditPosted, e.CreditPending, statement.Asset),
                    Texts.Money(e.Balance, statement.Asset),
                }));
            if (statement is { Opening: { } opening, Debits: { } debits, Credits: { } credits, Closing: { } closing, Asset: var asset })
            {
                console.WriteFields(
                    ("opening balance", Texts.Money(opening, asset)), ("debits", Texts.Money(debits, asset)),
                    ("credits", Texts.Money(credits, asset)), ("closing balance", Texts.Money(closing, asset)));
            }
        });

    /// <summary>Joins pages of a statement into one answer, with the cursor of the last page, and notes if it has more lines.</summary>
    /// <param name="limit">The most lines.</param>
    /// <param name="readPage">Reads a given number of lines after a cursor.</param>
    public static async Task<StatementSlice> ReadAsync(CommandSession session, int limit, Func<int, string?, Task<StatementSlice>> readPage)
    {
        var items = new List<StatementItem>();
        string? cursor = null;
        StatementSlice page;
        do
        {
            page = await readPage(Math.Min(limit - items.Count, SynodClient.MaxStatementPage), cursor);
            items.AddRange(page.Entries);
            cursor = page.Next;
        }
        while (cursor is not null && items.Count < limit);

        // A cursor may lead to an empty page.
        while (cursor is not null && await readPage(1, cursor) is { Entries.Count: 0 } empty)
        {
            cursor = empty.Next;
        }

        if (cursor is not null)
        {
            ListOptions.NoteMore(session, items.Count);
        }

        return page with { Entries = items };
    }

    private static async Task ShowAsync(CommandSession session, AccountList accounts)
    {
        var calendar = await session.ShownCalendarAsync();
        session.Output.Result(accounts, SynodJson.Default.AccountList, console =>
        {
            console.WriteTable(
                ["account", ">debits", ">credits", ">balance"],
                accounts.Accounts.Select(account => new[]
                {
                    account.Id.Value, Texts.Money(account.DebitsPosted, account.Asset), Texts.Money(account.CreditsPosted, account.Asset),
                    Texts.Money(account.Balance, account.Asset),
                }));
            console.WriteFields(("effective before", calendar.Show(accounts.EffectiveBefore)), ("known", accounts.Known));
        });
    }

    private static async Task ShowAsync(CommandSession session, AccountDetails account)
    {
        var calendar = await session.ShownCalendarAsync();
        session.Output.Result(account, SynodJson.Default.AccountDetails, console => console.WriteFields(
        [
            ("account", account.Id.Value),
            ("asset", account.Asset.Value),
            ("normal side", Texts.Side(account.NormalSide)),
            ("overdraft", account.Overdraft.Limit is { } limit ? Texts.Money(limit, account.Asset) : "unlimited"),
            .. (account.DebitLimits ?? []).Select(
                usage => (LimitPeriods.NameOf(usage.Per) + " limit", (string?)LimitTexts.Describe(usage, account.Asset, calendar))),
            ("status", account.Status == AccountStatus.Open ? null : Texts.Status(account.Status)),
            ("revision", account.Revision == 0 ? null : Texts.Number(account.Revision)),
            ("balance", Texts.Money(account.Balance, account.Asset)),
            ("available", Texts.Money(account.Available, account.Asset)),
            ("permanent", account.Permanent is { } permanent ? Texts.Money(permanent, account.Asset) : null),
            .. (account.Grants ?? []).Select(grant => ("grant", (string?)TextOf(grant))),
            ("debits", Texts.Money(account.DebitsPosted, account.Asset)),
            ("credits", Texts.Money(account.CreditsPosted, account.Asset)),
            ("debits pending", account.DebitsPending.IsZero ? null : Texts.Money(account.DebitsPending, account.Asset)),
            ("credits pending", account.CreditsPending.IsZero ? null : Texts.Money(account.CreditsPending, account.Asset)),
            ("debits held", account.Held.Debits.IsZero ? null : Texts.Money(account.Held.Debits, account.Asset)),
            ("credits held", account.Held.Credits.IsZero ? null : Texts.Money(account.Held.Credits, account.Asset)),
            ("metadata", Texts.Pairs(account.Metadata)),
            ("opened", calendar.Show(account.OpenedAt)),
            ("seen", $"shard {account.Seen.Shard}, block {account.Seen.Height} {account.Seen.Hash}"),
        ]));

        string TextOf(GrantDetails grant) =>
            $"{grant.Transaction}, expiry {calendar.Show(grant.ExpiresAt)}: {Texts.Money(grant.Left, account.Asset)} left"
            + (grant.Reserved.IsZero ? "" : $", {Texts.Money(grant.Reserved, account.Asset)} reserved")
            + (grant.OriginalExpiresAt is { } original ? $"; given until {calendar.Show(original)}" : "");
    }

    private static string Pending(Amount amount, Asset asset) => amount.IsZero ? "" : asset.ToMajor(amount.Value);

    private static string Change(BigInteger posted, BigInteger pending, Asset asset) => (posted.IsZero, pending.IsZero) switch
    {
        (true, true) => "",
        (false, true) => asset.ToMajor(posted),
        (true, false) => $"({asset.ToMajor(pending)})",
        _ => $"{asset.ToMajor(posted)} ({asset.ToMajor(pending)})",
    };

    private static string KindOf(StatementItem line) => line.Kind switch
    {
        StatementKind.Posted => "posted",
        StatementKind.Reserved => "reserved",
        StatementKind.PendingPosted => "pending posted",
        StatementKind.PendingVoided when line.ReplacedBy is { } successor => Texts.ReplacedBy(successor, line.DroppedAccounts),
        StatementKind.PendingVoided => "pending voided",
        StatementKind.Committed => "committed",
        _ => "pending expired",
    };

    private static int ParsePercent(string text) =>
        int.TryParse(text.TrimEnd('%'), NumberStyles.None, CultureInfo.InvariantCulture, out var percent) && percent <= 100
            ? percent
            : throw new FormatException("Use a whole percentage from 0 to 100.");

    // The amount in minor units depends on the account's asset.
    private static Func<Asset, bool, Overdraft> ParseOverdraft(string text)
    {
        if (text == "unlimited")
        {
            return (_, _) => Overdraft.Unlimited;
        }

        var limit = TypedAmount.Parse(text);
        return (asset, inMinorUnits) => new Overdraft(limit.Of(asset, inMinorUnits));
    }
}
