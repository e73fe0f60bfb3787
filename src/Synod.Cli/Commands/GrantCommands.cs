using System.Numerics;
using Synod.Client;

namespace Synod.Cli;

/// <summary><c>synod grant</c>: change and list credits that expire.</summary>
internal static class GrantCommands
{
    private static readonly TypedDate Now = new("now", null);

    public static Command Build(CommonOptions options) => new("grant", "List, end and extend credits that expire.")
    {
        BuildChange(options),
        BuildList(options),
    };

    private static Command BuildChange(CommonOptions options)
    {
        var id = Parsed.Argument("ID", "The id of the transaction that gave the grants.", TransactionId.Parse);
        var expiry = Parsed.Required(
            "--expires-at", "DATE|now",
            "The new expiry: an RFC 3339 time, the start of a day, or days from today such as 30d. 'now' ends the grants permanently.",
            ParseExpiry);
        var account = Parsed.Option<AccountId?>(
            "--account", "ID", "Only the grants to this account. Default: all.", text => AccountId.Parse(text));
        var command = new Command("change", "End, shorten or extend the unexpired grants that a transaction gave.")
        {
            id, options.Ledger, expiry, account,
        };
        return options.Online(command).Does(options, async session =>
        {
            var date = session.Get(expiry) == Now ? null : await TypedDate.InAsync(session, session.Get(expiry));
            var change = date is { } time ? new ChangeGrant(session.Get(id), time) : ChangeGrant.End(session.Get(id));
            var entry = await session.Client.ChangeGrantAsync(
                session.Ledger, change with { Account = session.Get(account) }, session.Cancel);
            var calendar = await session.ShownCalendarAsync();
            session.Output.Result(entry, SynodJson.Default.GrantExpiryDetails, console => console.WriteFields(
                ("grants of", change.Id.Value),
                ("account", session.Get(account)?.Value),
                ("expiry", entry.Index is null ? "unchanged: already set or expired" : calendar.Show(date ?? entry.Timestamp)),
                ("entry", entry.Index is null ? null : $"shard {entry.Shard}, block {entry.Height}, index {entry.Index}")));
        });
    }

    private static TypedDate ParseExpiry(string text)
    {
        try
        {
            return text == Now.Text ? Now : TypedDate.ParseExpiry(text);
        }
        catch (FormatException exception)
        {
            throw new FormatException($"{exception.Message} Use 'now' to end the grants.", exception);
        }
    }

    private static Command BuildList(CommonOptions options)
    {
        var prefix = PrefixArgument.Create();
        var asset = Parsed.Option<Asset?>("--asset", "CODE/SCALE", "Only grants of this asset.", text => TypedAsset.Parse(text));
        var from = Parsed.Option<TypedDate?>(
            "--expires-from", "DATE", "Only grants that expire at or after this time, day, month, quarter or year.", TypedDate.Parse);
        var before = Parsed.Option<TypedDate?>(
            "--expires-before", "DATE", "Only grants that expire before this time, day, month, quarter or year.", TypedDate.Parse);
        var lines = new ListOptions("grants");
        var command = new Command("list", "List the grants that have an amount left, by expiry, with a sum for each asset.")
        {
            prefix, options.Ledger, asset, from, before, lines.Limit, lines.Csv.Flag, lines.Csv.Output, lines.Csv.Bom,
        };
        return options.Online(command).Does(options, async session =>
        {
            var query = new GrantQuery
            {
                Prefix = session.Get(prefix),
                Asset = session.Get(asset),
                ExpiresFrom = await TypedDate.InAsync(session, session.Get(from)),
                ExpiresBefore = await TypedDate.InAsync(session, session.Get(before)),
            };
            await lines.PrintAsync(
                session,
                _ => session.Client.ListGrantsAsync(session.Ledger, query, SynodClient.MaxPage, session.Cancel),
                (limit, list) => ShowAsync(session, list, limit));
        });
    }

    /// <summary>Prints the first grants. For a person, the sums follow, which include the grants beyond the limit.</summary>
    private static async Task ShowAsync(CommandSession session, ApiList<GrantSummary> list, int limit)
    {
        var shown = new List<GrantSummary>();
        var sums = new Dictionary<Asset, (BigInteger Left, long Count)>();
        await foreach (var grant in session.Output.IsJson ? list.Take(limit + 1) : list)
        {
            var (left, count) = sums.GetValueOrDefault(grant.Asset);
            sums[grant.Asset] = (left + grant.Left.Value, count + 1);
            if (shown.Count < limit)
            {
                shown.Add(grant);
            }
        }

        var calendar = await session.ShownCalendarAsync();
        var hidden = sums.Values.Sum(sum => sum.Count) - shown.Count;
        if (hidden > 0)
        {
            ListOptions.NoteMore(session, limit);
        }

        session.Output.Result(shown, SynodJson.Default.IReadOnlyListGrantSummary, console =>
        {
            console.WriteTable(
                ["expiry", "account", "transaction", ">left", ">reserved"],
                shown.Select(grant => new[]
                {
                    calendar.ShowInList(grant.ExpiresAt), grant.Account.Value, grant.Transaction.Value,
                    Texts.Money(grant.Left, grant.Asset), grant.Reserved.IsZero ? "" : Texts.Money(grant.Reserved, grant.Asset),
                }));
            console.WriteFields(
            [
                ("not shown", hidden == 0 ? null : $"{Texts.Number(hidden)} more, which the sums include"),
                .. sums.OrderBy(sum => sum.Key.Value, StringComparer.Ordinal)
                    .Select(sum => ("sum", (string?)$"{Texts.Money(sum.Value.Left, sum.Key)} left")),
            ]);
        });
    }
}
