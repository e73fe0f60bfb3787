using System.Text.RegularExpressions;

namespace Synod.Scenarios.Year;

/// <summary>Runs backups, and checks by their requests to the tables which ledgers they read, and how they have chosen them.</summary>
internal sealed partial class Backups(Deployment deployment)
{
    /// <summary>Runs the first backup of a week, which must compare the heads of all ledgers.</summary>
    /// <param name="unchanged">Ledgers without a block since the last run began. It must skip those that sleep.</param>
    public Task ByHeadsAsync(string[] unchanged) => RunAsync(readsHeads: true, changed: [], unchanged);

    /// <summary>Runs a later backup of that week, which must read change rows and no heads.</summary>
    /// <param name="changed">Ledgers with a block since the last run ended. It must read their votes.</param>
    /// <param name="unchanged">Ledgers without a block since the last run began. It must skip those that sleep.</param>
    public Task ByChangeRowsAsync(string[] changed, string[] unchanged) => RunAsync(readsHeads: false, changed, unchanged);

    // A key of Azure, or a parameter of PostgreSQL.
    [GeneratedRegex(@"_slot_(?<ledger>[^_]+)_|\$2 = '(?<ledger>[^'/]+)/\d+'")]
    private static partial Regex LedgerOfVotes();

    private async Task RunAsync(bool readsHeads, string[] changed, string[] unchanged)
    {
        // A backup reads every awake ledger, so only a sleeping one shows that it skips.
        var before = await Eventually.ReadAsync(
            deployment.ReadSleepRowsAsync, rows => unchanged.Count(rows.Armed.Contains) <= unchanged.Length / 2, "idle ledgers to sleep");
        var reads = await deployment.BackUpAsync();
        var awake = (await deployment.ReadSleepRowsAsync()).AwakeSince(before);

        var ledgers = reads.Select(read => LedgerOfVotes().Match(read)).Where(match => match.Success)
            .Select(match => match.Groups["ledger"].Value).ToHashSet();
        string[] missed = [.. changed.Except(ledgers)];
        string[] needless = [.. unchanged.Except(awake).Intersect(ledgers)];
        Require(HasRead("_head_") == readsHeads, readsHeads ? "has not read the heads" : "has read the heads");
        Require(readsHeads || HasRead("_change_"), "has not read the change rows");
        Require(missed.Length == 0, "has skipped changed ledgers: " + string.Join(' ', missed));
        Require(needless.Length == 0, "has read unchanged ledgers that slept: " + string.Join(' ', needless));

        bool HasRead(string partition) => reads.Any(read => read.Contains(partition, StringComparison.Ordinal));
        void Require(bool holds, string otherwise) =>
            Assert.True(holds, $"The backup of {deployment.Now:s} {otherwise}. Its reads:\n{string.Join('\n', reads)}");
    }
}
