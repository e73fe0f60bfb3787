using System.CommandLine;
using System.Globalization;

namespace Synod.Cli;

/// <summary><c>synod erase</c>: erases metadata, and says where else it may be (docs/operate/erasure.md).</summary>
internal static class EraseCommand
{
    public static Command Build(CommonOptions options) => new("erase", "Erase metadata permanently.")
    {
        Build(
            options, "account", "Erase all metadata that an account ever had.",
            Parsed.Argument("ACCOUNT", "The account id.", id => new MetadataOwner(AccountId.Parse(id)))),
        Build(
            options, "transaction", "Erase the metadata of a transaction.",
            Parsed.Argument("TRANSACTION", "The transaction id.", id => new MetadataOwner(TransactionId.Parse(id)))),
        BuildAuthor(options),
    };

    /// <summary>Names the acceptors that an erasure did not reach, if any, and returns the command's exit code.</summary>
    public static ExitCode ReportMissing(CommandSession session, IReadOnlyList<int>? missing, string erased)
    {
        if (missing is null or [])
        {
            return ExitCode.Ok;
        }

        session.Output.Note(
            $"The erasure is incomplete: acceptor {string.Join(", ", missing)} did not respond, and may still have {erased}. "
            + "Run this command again when it is back.");
        return ExitCode.Unavailable;
    }

    private static Command BuildAuthor(CommonOptions options)
    {
        var name = KeyCommands.Name();
        return options.Online(new Command("author", "Erase the name of a revoked API key.") { name }).Does(options, async session =>
        {
            var missing = await session.Client.EraseAuthorNameAsync(session.Get(name), session.Cancel);
            var from = missing is [] ? "this service" : "the acceptors that respond";
            session.Output.Note(
                $"The name of the key '{session.Get(name)}' is erased from {from}. "
                + "It may remain in logs, in backups of the keys, and on retired nodes that 'synod status' lists. "
                + "On PostgreSQL it also remains in dead rows and the WAL.");
            session.Output.Result(new AuthorErasureReport(session.Get(name), missing), CliJson.Default.AuthorErasureReport, _ => { });
            return ReportMissing(session, missing, "the name");
        });
    }

    private static Command Build(CommonOptions options, string name, string description, Argument<MetadataOwner> owner) =>
        options.Online(new Command(name, description) { owner, options.Ledger }).Does(options, async session =>
        {
            var erasure = await session.Client.EraseMetadataAsync(session.Ledger, session.Get(owner), session.Cancel);
            var webhooks = await session.Client.ListWebhooksAsync(session.Ledger, session.Cancel);
            var retired = erasure.RetiredAcceptors ?? [];
            string[] elsewhere =
            [
                "backups: back up to the same folder again, and delete all other copies",
                "exports, and whatever else was made of answers",
                "mirrors: the next synod mirror erases it there",
                "a store or mirror on PostgreSQL: dead rows until VACUUM FULL, the WAL and its archives, replicas, and statement logs",
                .. (erasure.Followers ?? []).Select(url => $"the read replica {url}, and its own replicas: until they have caught up"),
                .. webhooks.Select(webhook => $"the receiver of the webhook {webhook.Id}: {webhook.Url}"),
            ];
            var report = new ErasureReport(
                session.Get(owner).ToString(), erasure.Entries, erasure.MissingAcceptors, [.. retired, .. elsewhere]);
            session.Output.Result(report, CliJson.Default.ErasureReport, console =>
            {
                // A table would wrap the command that a retired acceptor's sentence advises.
                console.WriteFields(
                [
                    ("erased", report.Erased), ("entries with metadata", erasure.Entries.ToString(CultureInfo.InvariantCulture)),
                    .. retired.Select(sentence => ("not reached", (string?)sentence)),
                ]);
                console.WriteTable(["what this does not reach"], elsewhere.Select(place => new[] { place }));
            });
            return ReportMissing(session, erasure.MissingAcceptors, "the metadata");
        });
}
