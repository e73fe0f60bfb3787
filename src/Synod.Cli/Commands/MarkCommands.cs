using Synod.Client;

namespace Synod.Cli;

/// <summary><c>synod transaction mark</c> and <c>metadata</c>: a transaction's metadata after it was made.</summary>
internal static class MarkCommands
{
    public static Command BuildMark(CommonOptions options)
    {
        var id = TransactionCommands.IdArgument();
        var metadata = MetadataOption.Create("The KEY=VALUE pairs to set. Other pairs are kept.");
        var remove = MetadataOption.CreateKeys("--remove", "The metadata keys to remove.");
        var revision = MetadataOption.CreateRevision();
        var command = new Command("mark", "Update a transaction's metadata, even in a closed period.")
        {
            id, options.Ledger, metadata, remove, revision,
        };
        return options.Online(command).Does(options, async session =>
        {
            var change = new ChangeMetadata(session.Get(id), session.MetadataOf(metadata))
            {
                Remove = new(session.Get(remove) ?? []),
                Revision = session.Get(revision),
            };
            if (CommandSyntax.Problem(change) is { } problem)
            {
                throw CliException.Usage(problem);
            }

            var marked = await session.Client.ChangeMetadataAsync(session.Ledger, change, session.Cancel);
            await TransactionCommands.ShowAsync(session, new AccountAssets(session), marked);
        });
    }

    public static Command BuildHistory(CommonOptions options)
    {
        var id = TransactionCommands.IdArgument();
        var command = new Command("metadata", "Show all versions of a transaction's metadata, oldest first.") { id, options.Ledger };
        return options.Online(command).Does(options, async session =>
        {
            var history = await session.Client.ReadMetadataHistoryAsync(session.Ledger, session.Get(id), session.Cancel);
            var calendar = await session.ShownCalendarAsync();
            session.Output.Result(history, SynodJson.Default.MetadataHistory, console => console.WriteTable(
                [">revision", "since", "by", "metadata"],
                history.Versions.Select(version => new[]
                {
                    Texts.Number(version.Revision), calendar.Show(version.Timestamp), version.By.Name ?? version.By.Author ?? "",
                    Texts.Pairs(version.Metadata) ?? "",
                })));
        });
    }
}
