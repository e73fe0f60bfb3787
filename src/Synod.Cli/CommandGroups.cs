using System.Text.RegularExpressions;

namespace Synod.Cli;

/// <summary>The commands of <c>synod</c>, in the groups and the order of its help.</summary>
internal static class CommandGroups
{
    public static (string Title, Command[] Commands)[] Build(CommonOptions options) =>
    [
        ("Payments",
        [
            TransferCommand.Build(options), TransactionCommands.Build(options), GrantCommands.Build(options), BatchCommand.Build(options),
        ]),
        ("Ledgers and reports",
        [
            LedgerCommands.Build(options), AccountCommands.Build(options), ChartCommands.Build(options), BalancesCommand.Build(options),
            ReportCommand.Build(options), JournalCommand.Build(options),
        ]),
        ("Integration",
        [
            WatchCommand.Build(options), WebhookCommands.Build(options), SubscriptionCommands.Build(options), ImportCommand.Build(options),
            ReconcileCommand.Build(options), MirrorCommand.Build(options),
        ]),
        ("Proofs and audits",
        [
            ReceiptCommands.Build(options), StatementCommands.Build(options), CheckpointCommand.Build(options),
            ExportCommand.Build(options), AuditCommand.Build(options),
        ]),
        ("Running a service",
        [
            ServeCommand.Build(options), ServeCommand.BuildSilo(options), StatusCommand.Build(options), HealthCommand.Build(options),
            AcceptorCommands.Build(options), ConsortiumCommands.Build(options), ClockCommand.Build(options),
        ]),
        ("Security",
        [
            KeyCommands.Build(options), WhoAmICommand.Build(options), SigningKeyCommands.Build(options),
            SigningKeyCommands.BuildWitness(options), EraseCommand.Build(options),
        ]),
        ("Backup and storage",
        [
            new BackupCommand().Build(options), RestoreCommand.Build(options), new MendCommand().Build(options),
            PromoteCommand.Build(options), new StoreCommands().Build(options), new IndexCommands().Build(options),
            DeleteOldIndexCommand.Build(options), GrainStorageCommands.Build(options),
        ]),
        ("Tools", [ConsoleCommand.Build(options), BenchCommand.Build(options), CompletionCommand.Build(options)]),
    ];

    /// <summary>Puts each group's title above its first command. The parser has no public way to change the layout of its help.</summary>
    public static string AddTitles(string help, CommonOptions options) => Build(options).Aggregate(
        Regex.Replace(help, @"\r?\nCommands:\r?\n", ""),
        (text, group) => Regex.Replace(text, $"(?m)^(?=  {group.Commands[0].Name} )", $"\n{group.Title}:\n"));
}
