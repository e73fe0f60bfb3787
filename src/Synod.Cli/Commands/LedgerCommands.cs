using System.CommandLine;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using Synod.Client;

namespace Synod.Cli;

/// <summary><c>synod ledger</c>: create, list, heads, show, close.</summary>
internal static class LedgerCommands
{
    public static Command Build(CommonOptions options) => new("ledger", "Create, show and delete ledgers.")
    {
        BuildCreate(options),
        BuildList(options),
        BuildHeads(options),
        BuildShow(options),
        BuildClose(options),
        DeletionCommands.BuildDelete(options),
        DeletionCommands.BuildUndelete(options),
        DeletionCommands.BuildPurge(options),
    };

    private static Command BuildCreate(CommonOptions options)
    {
        var name = Parsed.Argument(
            "NAME", "The ledger name: 1 to 63 characters of a-z, 0-9 and -, starting with a letter or digit.", LedgerName.Parse);
        var shards = Parsed.Count("--shards", "The number of shards. It cannot be changed later.", 1, ShardKey.MaxShards);
        var together = Parsed.Option<int?>(
            "--together", "1", "Keep accounts on one shard if their ids match up to the first colon. This cannot be changed later.",
            text => text == "1" ? ShardLayout.FirstPart : throw new FormatException("The only supported value is 1."));
        var zone = PeriodOptions.TimeZoneOption("The ledger's time zone, such as Europe/Prague. It cannot be changed later. Default: UTC.");
        var command = new Command("create", "Create a ledger. Repeating the command changes nothing.") { name, shards, together, zone };
        return options.Online(command).Does(options, async session =>
        {
            var written = await session.Client.CreateLedgerAsync(
                new CreateLedger(session.Get(name), session.Get(shards)) { TimeZone = session.Get(zone), Together = session.Get(together) },
                session.Cancel);
            session.Output.Result(written.Value, SynodJson.Default.LedgerSummary, console => console.WriteFields(
                ("ledger", written.Value.Name.Value),
                ("shards", Texts.Number(written.Value.Shards)),
                ("together", ShowTogether(written.Value.Together)),
                ("time zone", written.Value.TimeZone),
                ("created", LedgerTimes.CalendarOf(written.Value.TimeZone).Show(written.Value.CreatedAt)
                    + (written.IsNew ? "" : " (already exists)"))));
        });
    }

    private static Command BuildList(CommonOptions options)
    {
        var deleted = new Option<bool>("--deleted") { Description = "Also list the ledgers that were purged." };
        var prefix = Parsed.Option("--prefix", "TEXT", "Only ledgers whose names begin with this text.", text => text);
        var search = Parsed.Option("--search", "TEXT", "Only ledgers whose names contain this text.", text => text);
        var limit = Parsed.Option<int?>(
            "--limit", "N", "The maximum number of ledgers to show. Default: all.",
            text => Parsed.Whole<int>(text) is > 0 and var most ? most : throw new FormatException("Use a limit of at least 1."));
        var command = new Command("list", "List the ledgers by name.") { prefix, search, limit, deleted };
        return options.Online(command).Does(options, async session =>
        {
            var query = new LedgerQuery
            {
                Prefix = session.Get(prefix),
                Search = session.Get(search),
                IncludesDeleted = session.Get(deleted),
            };
            var most = session.Get(limit) ?? int.MaxValue;
            var found = session.Client.FindLedgersAsync(query, ListOptions.PageFor(most), session.Cancel);
            var ledgers = await ListOptions.TakeAsync(session, found, most);
            string[] columns = ledgers.Any(l => l.State is not null)
                ? ["ledger", ">shards", "created", "state"]
                : ["ledger", ">shards", "created"];
            session.Output.Result(ledgers, SynodJson.Default.IReadOnlyListLedgerSummary, console => console.WriteTable(
                columns,
                ledgers.Select(l => new[]
                {
                    l.Name.Value, Texts.Number(l.Shards), LedgerTimes.CalendarOf(l.TimeZone).Show(l.CreatedAt),
                    Texts.Of(l.State ?? LedgerState.Open),
                }[..columns.Length])));
        });
    }

    private static Command BuildHeads(CommonOptions options)
    {
        var since = Parsed.Option<Timestamp?>(
            "--since", "TIME", "List only shards whose newest block is later than this RFC 3339 time.",
            text => Rfc3339.TryParse(text, out var time)
                ? Timestamp.From(time)
                : throw new FormatException("Use a time such as 2026-01-31T12:00:00Z, with Z or an offset."));
        return options.Online(new Command("heads", "List the height of each shard of all ledgers.") { since })
            .Does(options, async session =>
            {
                var list = await session.Client.ReadHeadsAsync(session.Get(since), session.Cancel);
                session.Output.Result(list, SynodJson.Default.HeadList, console => console.WriteTable(
                    ["ledger", ">shard", ">height"],
                    list.Heads.Select(head => new[] { head.Ledger.Value, Texts.Number(head.Shard), Texts.Number(head.Height) })));
            });
    }

    private static Command BuildShow(CommonOptions options)
    {
        var name = Parsed.Argument<LedgerName?>(
            "NAME", $"The ledger name. Default: ${CommonOptions.LedgerVariable}.", text => LedgerName.Parse(text));
        name.Arity = ArgumentArity.ZeroOrOne;
        return options.Online(new Command("show", "Show a ledger and the newest block of each shard.") { name })
            .Does(options, async session =>
            {
                var ledger = session.Get(name) ?? session.OptionalLedger
                    ?? throw CliException.Usage($"Name a ledger, or set {CommonOptions.LedgerVariable}.");
                try
                {
                    var details = await session.Client.ReadLedgerAsync(ledger, session.Cancel);
                    Show(session, details, details.State is null ? null : await DeletionCommands.TryReadAsync(session, ledger));
                    if (details.State == LedgerState.Sealed)
                    {
                        await new SealedBooks(session, ledger).WarnOfScheduledAsync();
                    }
                }
                catch (SynodProblemException e) when (e.Problem.Code == ProblemCodes.LedgerDeleted)
                {
                    if (await DeletionCommands.TryReadAsync(session, ledger) is not { } deletion)
                    {
                        throw;
                    }

                    DeletionCommands.Show(session, deletion);
                }
            });
    }

    private static Command BuildClose(CommonOptions options)
    {
        var name = Parsed.Argument("NAME", "The ledger name.", LedgerName.Parse);
        var before = Parsed.Required(
            "--before", "DATE", "Close the books for all dates before this time, day, month, quarter or year.", TypedDate.Parse);
        return options.Online(new Command("close", "Permanently close a ledger's books for a period.") { name, before })
            .Does(options, async session =>
            {
                var ledger = session.Get(name);
                var date = session.Get(before);
                Show(session, await session.Client.CloseBooksAsync(ledger, await date.InAsync(session, ledger), session.Cancel));
            });
    }

    private static string? ShowTogether(int? together) => together is null ? null : "accounts whose ids have the same first part";

    private static JsonObject JsonOf(LedgerDetails ledger, DeletionDetails? deletion)
    {
        var json = JsonSerializer.SerializeToNode(ledger, SynodJson.Default.LedgerDetails)!.AsObject();
        foreach (var (name, value) in JsonSerializer.SerializeToNode(deletion!, SynodJson.Default.DeletionDetails)?.AsObject() ?? [])
        {
            json[name] = value?.DeepClone();
        }

        return json;
    }

    private static void Show(CommandSession session, LedgerDetails ledger, DeletionDetails? deletion = null) =>
        session.Output.Result(JsonOf(ledger, deletion), CliJson.Default.JsonObject, console =>
        {
            var calendar = LedgerTimes.CalendarOf(ledger.TimeZone);
            console.WriteFields([
                ("ledger", ledger.Name.Value),
                ("shards", Texts.Number(ledger.Shards)),
                ("together", ShowTogether(ledger.Together)),
                ("created", calendar.Show(ledger.CreatedAt)),
                ("time zone", ledger.TimeZone),
                ("closed before", calendar.Show(ledger.ClosedBefore)),
                ("state", (deletion?.State ?? ledger.State) is { } state ? Texts.Of(state) : null),
                .. deletion is null ? [] : DeletionCommands.FieldsOf(deletion),
                ("ahead of the clock", ledger.Heads.MaxBy(head => Math.Abs(head.SecondsAhead)) is { SecondsAhead: not 0 and var seconds }
                    ? TimeSpan.FromSeconds(seconds).ToString("c")
                    : null),
                .. (ledger.Timelines ?? []).Select(one => ("timeline",
                    (string?)$"{one.Id} since {calendar.Show(one.Began)}, kept entries {string.Join(", ", one.KeptEntries)}"))]);
            console.WriteTable(
                [">shard", ">height", ">entries", ">accounts", "newest block", "hash"],
                ledger.Heads.Select(h => new[]
                {
                    h.Shard.ToString(CultureInfo.InvariantCulture), Texts.Number(h.Height), Texts.Number(h.Entries),
                    Texts.Number(h.Accounts), calendar.Show(h.Timestamp), h.Hash.ToString(),
                }));
        });
}
