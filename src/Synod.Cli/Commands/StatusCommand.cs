using Spectre.Console;
using Synod.Client;

namespace Synod.Cli;

/// <summary><c>synod status</c>: the status of the service, for operators.</summary>
internal static class StatusCommand
{
    private const string Ready = "ready";
    private const string Stopped = "stopped";

    // With more shards than this, only those in trouble are listed.
    private const int MaxShards = 80;

    // A reason may name its shard, so there may be thousands of different reasons.
    private const int MaxReasons = 10;

    // A leader pushes its blocks to the standby in groups.
    private const int NormalLag = Synod.Engine.Shards.BlockGroups.MaxBlocks;

    public static Command Build(CommonOptions options) =>
        options.Online(new Command("status", "Show the status of the service: its processes, its storage and all shards."))
            .Does(options, async session =>
            {
                var status = await session.Client.ReadStatusAsync(session.Cancel);
                session.Output.Result(status, SynodJson.Default.ServiceDetails, console => Print(console, status));
                return status is { Status: Ready, Following: not false } ? ExitCode.Ok : ExitCode.Unavailable;
            });

    internal static void Print(IAnsiConsole console, ServiceDetails status)
    {
        console.WriteFields([
            ("service", status.Status + ScopeOf(status) + (status.Following == false ? ", but it is not following any source" : "")),
            ("copies", status.Copies?.Verdict),
            .. DescribeVotes(status.MissingVotes).Select(line => ("votes", (string?)line)),
            ("backup", status.LastBackup?.ToString() ?? (status.Warnings.Any(IsOfUnreadBackup) ? "not known" : "none recorded")),
            ("format", status.Format is { } format ? Texts.Number(format) : null),
            ("ledgers", status.Sleep is { } sleep ? TextOf(sleep) : null),
            .. (status.Followers ?? []).Select(follower => ("follower", (string?)TextOf(follower))),
            .. (status.Witnessed ?? []).Select(line => ("witnessed", (string?)line)),
            .. (status.Mending ?? []).Select(line => ("mending", (string?)line)),
            .. ProblemsOf(status).Where(problem => !status.Warnings.Any(warning => warning.EndsWith(problem, StringComparison.Ordinal)))
                .Select(problem => ("problem", (string?)problem)),
            .. status.Warnings.Select(warning => ("warning", (string?)warning))]);
        console.WriteTable(
            ["process", "status", "version", ">leads", ">acceptors", ">free", "disk"],
            status.Processes.Select(process => new[]
            {
                process.Name, process.Status, VersionOf(process), Texts.Number(status.Shards.Count(shard => shard.Leader == process.Name)),
                $"{process.Acceptors.Count(acceptor => acceptor.Answers)} of {process.Acceptors.Count}",
                process.Disk is { } disk ? SizeOf(disk.FreeBytes) : "", process.Disk?.Path ?? "",
            }));
        PrintShards(console, status.Shards);
    }

    private static IEnumerable<string> DescribeVotes(IReadOnlyList<string>? missing) => missing switch
    {
        null => [],
        [] => ["Every acceptor has every vote."],
        _ => ["Some may be missing. Take no acceptor down until they are repaired.", .. missing.Take(MaxReasons)],
    };

    private static bool IsOfUnreadBackup(string warning) => warning.StartsWith(Gateway.LastBackup.NotKnown, StringComparison.Ordinal);

    // The service's status is that of its worst part, which may be a single tenant's ledger.
    private static string ScopeOf(ServiceDetails status)
    {
        var failing = status.Shards.Where(shard => shard.Status != Ready).ToArray();
        var isContained = status.Status == Stopped && status.Processes.All(process => process.Status == Ready)
            && Array.TrueForAll(failing, shard => shard.Status == Stopped && shard.Ledger != LedgerName.Directory);
        var ledgers = failing.Select(shard => shard.Ledger).Distinct().ToArray();
        if (!isContained || ledgers.Length == 0)
        {
            return "";
        }

        return ledgers is [var only] ? $" only for the ledger '{only}'" : $" only for {Texts.Number(ledgers.Length)} ledgers";
    }

    private static void PrintShards(IAnsiConsole console, IReadOnlyList<ShardDetails> shards)
    {
        var ordered = shards.OrderByDescending(TroubleOf).ToArray();
        var listed = shards.Count <= MaxShards ? shards.Count : Math.Min(MaxShards, shards.Count(shard => TroubleOf(shard) > 0));
        if (listed > 0)
        {
            PrintTable(console, ordered[..listed]);
        }

        if (listed < shards.Count)
        {
            var counts = ordered[listed..].CountBy(shard => shard.Status).Select(some => $"{Texts.Number(some.Value)} {some.Key}");
            console.WriteFields([(listed > 0 ? "other shards" : "shards", string.Join(", ", counts) + "; --json lists all")]);
        }
    }

    // 2 if it does not answer, 1 if its standby or its clock is off, else 0.
    private static int TroubleOf(ShardDetails shard) =>
        shard.Status != Ready ? 2 : shard.SecondsAhead != 0 || shard.Followers.Any(follower => follower.Behind > NormalLag) ? 1 : 0;

    private static void PrintTable(IAnsiConsole console, ShardDetails[] shards)
    {
        console.WriteTable(
            ["shard", "status", "leader", ">height", "newest block", ">lag", ">waiting", ">clock"],
            shards.Select(shard => new[]
            {
                $"{shard.Ledger}/{shard.Shard}", shard.Status, shard.Leader ?? "", Texts.Number(shard.Height),
                shard.Timestamp == default(Timestamp) ? "" : $"{shard.Timestamp}",
                shard.Followers.Count == 0 ? "" : Texts.Number(shard.Followers.Max(follower => follower.Behind)),
                Texts.Number(shard.Waiting), shard.SecondsAhead == 0 ? "" : $"{shard.SecondsAhead:+0;-0} s",
            }));
    }

    // Removes duplicates: many shards may give the same reason, and a process's reason includes that of its acceptor.
    private static IEnumerable<string> ProblemsOf(ServiceDetails status)
    {
        var all = status.Processes.Select(process => process.Reason)
            .Concat(status.Processes.SelectMany(process => process.Acceptors.Select(acceptor => acceptor.Reason)))
            .Concat(status.Shards.Select(shard => shard.Reason).OfType<string>().Distinct().Take(MaxReasons))
            .OfType<string>().Distinct().ToArray();
        return all.Where(one => !all.Any(other => other != one && other.Contains(one, StringComparison.Ordinal)));
    }

    private static string TextOf(SleepDetails sleep) =>
        $"{Texts.Number(sleep.Awake)} awake, {Texts.Number(sleep.Asleep)} asleep, {Texts.Number(sleep.Overdue)} overdue"
        + (sleep.SweptKey is null ? "; a sweep is waking each ledger once" : "");

    private static string TextOf(NotedFollower follower) => follower.Address
        + (!follower.Answers ? " does not answer" : follower.NewestBlock is { } newest ? $", newest block {newest}" : "");

    // The commit follows the plus sign; a few of its digits are enough.
    private static string VersionOf(ProcessDetails process) =>
        process.Version?.Split('+') is [var number, { Length: > 7 } commit] ? $"{number}+{commit[..7]}" : process.Version ?? "";

    private static string SizeOf(long bytes) => bytes < 10_000_000_000
        ? Texts.Number(bytes / 1_000_000) + " MB"
        : Texts.Number(bytes / 1_000_000_000) + " GB";
}
