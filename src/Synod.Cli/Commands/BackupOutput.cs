namespace Synod.Cli;

/// <summary>Prints the result of a backup or a restore.</summary>
internal static class BackupOutput
{
    public static void Print(this BackupReport report, CommandSession session) =>
        session.Output.Result(report, CliJson.Default.BackupReport, console => console.WriteFields(
        [
            ("shards", Texts.Number(report.Shards)), ("entries", Texts.Number(report.Entries)),
            ("blocks copied", Texts.Number(report.Copied)),
            ("blocks in doubt", report.InDoubt > 0 ? Texts.Number(report.InDoubt) : null),
            ("grain storage", report.GrainStorage),
            .. (report.Ends ?? []).Select(end => (end.Shard, (string?)$"ends with block {end.Height} of {end.Time}")),
        ]));
}
