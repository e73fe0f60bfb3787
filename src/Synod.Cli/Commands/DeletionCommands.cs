using System.CommandLine;
using Spectre.Console;
using Synod.Client;

namespace Synod.Cli;

/// <summary><c>synod ledger</c>: delete, undelete, purge. None of them takes its ledger from the environment.</summary>
internal static class DeletionCommands
{
    public static Command BuildDelete(CommonOptions options) => Build(
        options, new("delete", "Seal a ledger: it takes no new writes, and can be purged after the service's grace period."),
        (session, ledger) => session.Client.DeleteLedgerAsync(ledger, session.Cancel));

    public static Command BuildUndelete(CommonOptions options) => Build(
        options, new("undelete", "Reopen a sealed ledger."),
        (session, ledger) => session.Client.UndeleteLedgerAsync(ledger, session.Cancel));

    public static Command BuildPurge(CommonOptions options)
    {
        var yes = new Option<bool>("--yes") { Description = "Do not ask for the ledger's name. Required in a script." };
        var export = Parsed.Option(
            "--export", "FILE", "Purge only if this export passes the audit and is up to date.", Parsed.Path);
        var force = new Option<bool>("--force")
        {
            Description = "With --yes: purge without --export although scheduled transactions are open, or have posted since the seal.",
        };
        var command = new Command("purge", "Permanently destroy a sealed ledger after its grace period.") { yes, export, force };
        return Build(
            options, command, (session, ledger) => PurgeAsync(session, ledger, session.Get(yes), session.Get(export), session.Get(force)));
    }

    /// <summary>A ledger's deletion; null if the caller may not see it.</summary>
    public static async Task<DeletionDetails?> TryReadAsync(CommandSession session, LedgerName ledger)
    {
        try
        {
            return await session.Client.ReadDeletionAsync(ledger, session.Cancel);
        }
        catch (SynodProblemException e) when (e.Status == 403)
        {
            return null;
        }
    }

    public static void Show(CommandSession session, DeletionDetails deletion) =>
        session.Output.Result(deletion, SynodJson.Default.DeletionDetails, console => Print(console, deletion));

    public static IEnumerable<(string, string?)> FieldsOf(DeletionDetails deletion) =>
    [
        ("deleted by", deletion.ByName ?? deletion.By),
        ("deleted at", deletion.At?.ToString()),
        ("purge after", deletion.PurgeAfter?.ToString()),
        ("missing acceptors", deletion.MissingAcceptors.Count > 0 ? string.Join(", ", deletion.MissingAcceptors) : null),
        .. deletion.RetiredAcceptors.Select(sentence => ("retired acceptor", (string?)sentence)),
        .. deletion.Followers.Select(address => ("follower", (string?)address)),
    ];

    private static Command Build(CommonOptions options, Command command, Func<CommandSession, LedgerName, Task<DeletionDetails>> run)
    {
        var name = Parsed.Argument("NAME", "The ledger name.", LedgerName.Parse);
        command.Add(name);
        return options.Online(command).Does(options, async session =>
        {
            var deletion = await run(session, session.Get(name));
            Show(session, deletion);
            if (deletion.State == LedgerState.Sealed)
            {
                session.Output.Note($"Its data stays until you run: synod ledger purge {deletion.Name}{session.ServerArgument}");
                await new SealedBooks(session, deletion.Name).WarnOfScheduledAsync();
            }
            else if (deletion.State == LedgerState.Deleted)
            {
                session.Output.Note(
                    "Its data is being destroyed. "
                    + $"The purge is complete when 'synod ledger show {deletion.Name}{session.ServerArgument}' says purged.");
            }
        });
    }

    private static async Task<DeletionDetails> PurgeAsync(
        CommandSession session, LedgerName ledger, bool isConfirmed, string? export, bool isForced)
    {
        var answers = isConfirmed ? null
            : session.Host.In ?? throw CliException.Usage("A purge cannot be undone. In a script, confirm it with --yes.");
        var books = new SealedBooks(session, ledger);
        var exported = export is null ? null : await books.AuditAsync(export);
        var deletion = await session.Client.ReadDeletionAsync(ledger, session.Cancel);
        var scheduled = deletion.State == LedgerState.Sealed ? await books.DescribeScheduledAsync() : null;
        if (deletion is { State: LedgerState.Sealed, At: { } sealedAt })
        {
            string?[] found = [scheduled, export is null ? await books.DescribePostedAsync(sealedAt) : null];
            string[] losses = [.. found.OfType<string>()];
            if (losses.Length > 0 && isConfirmed && export is null && !isForced)
            {
                throw SealedBooks.Refusal(
                    string.Join(". ", losses), "Export the ledger now, and pass the file with --export. To do without it, add --force.");
            }

            Array.ForEach(losses, loss => session.Output.Note($"Warning: {loss}."));
        }

        if (answers is not null)
        {
            Confirm(session.Host, answers, ledger);
        }

        if (export is not null && deletion.State < LedgerState.Ending)
        {
            await books.RequireExportedAsync(export, exported!);
        }
        else if (export is not null)
        {
            session.Output.Note($"Warning: the purge has begun already, so '{export}' is not compared with the ledger.");
        }

        // The user has accepted the loss of the scheduled transactions only if the warning has named them, or with --force.
        return await session.Client.PurgeLedgerAsync(ledger, force: isForced || scheduled is not null, session.Cancel);
    }

    private static void Confirm(CliHost host, TextReader answers, LedgerName ledger)
    {
        host.Error.Write($"This permanently destroys all accounts and transactions of '{ledger}'. Type the ledger's name to continue: ");
        if (answers.ReadLine()?.Trim() != ledger.Value)
        {
            throw new CliException(ExitCode.Refused, "That is not the ledger's name. Nothing was purged.");
        }
    }

    private static void Print(IAnsiConsole console, DeletionDetails deletion)
    {
        console.WriteFields([("ledger", deletion.Name.Value), ("state", Texts.Of(deletion.State)), .. FieldsOf(deletion)]);
        if (deletion.Checkpoints.Count > 0)
        {
            console.WriteTable(
                [">shard", ">height", ">entries", "hash"],
                deletion.Checkpoints.Select(last => new[]
                {
                    Texts.Number(last.Shard), Texts.Number(last.Height), Texts.Number(last.Entries), last.Hash.ToString(),
                }));
        }
    }
}
