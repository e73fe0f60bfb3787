namespace Synod.SeededBugs;

/// <summary>Synod.Engine: the key log.</summary>
internal static class KeyBugs
{
    private const string Log = "Synod.Engine.KeyLog";

    public static IReadOnlyList<SeededBug> All { get; } =
    [
        Of(
            "revocation-skipped", "A process that reads several slots at once skips a revocation in the first.",
            new(Log, "page.SelectMany(RecordsOf)",
                "page.SelectMany(RecordsOf).SkipWhile(record => page.Count > 1 && record.Step == KeyStep.Revoked)")),
        Of(
            "marker-over-a-newer-text", "The marker replaces a text that has changed since its import.",
            new(Log, "texts.ReplaceAsync(text,", "texts.ReplaceAsync(await texts.ReadAsync(cancellationToken),")),
        Of(
            "old-keys-count-forever", "A process that cannot read the key log goes on with the keys that it has.",
            new("Synod.Engine.AccessControl", "> Timeouts.KeyLog", "> TimeSpan.MaxValue")),
    ];

    private static SeededBug Of(string name, string harm, SourceEdit edit) =>
        new() { Name = name, Checker = Checkers.KeysHold, MaxSeeds = 200, Kind = SimulationKind.Keys, Harm = harm, Edits = [edit] };
}
