using Spectre.Console;
using Synod.Client;

namespace Synod.Cli;

/// <summary><c>synod status</c>: the status of the service, for operators.</summary>
internal static class StatusCommand
{
    private const string Ready = "ready";

    public static Command Build(CommonOptions options) =>
        options.Online(new Command("status", "Show the status of the service: its processes, its storage and all shards."))
            .Does(options, async session =>
            {
                var status = await session.Client.ReadStatusAsync(session.Cancel);
                session.Output.Result(status, SynodJson.Default.ServiceDetails, console => Print(console, status));
                return status.Status == Ready ? ExitCode.Ok : ExitCode.Unavailable;
            });

    private static void Print(IAnsiConsole console, ServiceDetails status)
    {
        console.WriteFields([
            ("service", status.Status),
            ("copies", status.Copies?.Verdict),
            ("backup", status.LastBackup?.ToString() ?? "none is noted"),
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
        console.WriteTable(
            ["shard", "status", "leader", ">height", "newest block", ">lag", ">waiting", ">clock"],
            status.Shards.Select(shard => new[]
            {
                $"{shard.Ledger}/{shard.Shard}", shard.Status, shard.Leader ?? "", Texts.Number(shard.Height), $"{shard.Timestamp}",
                shard.Followers.Count == 0 ? "" : Texts.Number(shard.Followers.Max(follower => follower.Behind)),
                Texts.Number(shard.Waiting), shard.SecondsAhead == 0 ? "" : $"{shard.SecondsAhead:+0;-0} s",
            }));
    }

    // Removes duplicates: many shards may give the same reason, and a process's reason includes that of its acceptor.
    private static IEnumerable<string> ProblemsOf(ServiceDetails status)
    {
        var all = status.Processes.Select(process => process.Reason)
            .Concat(status.Processes.SelectMany(process => process.Acceptors.Select(acceptor => acceptor.Reason)))
            .Concat(status.Shards.Select(shard => shard.Reason))
            .OfType<string>().Distinct().ToArray();
        return all.Where(one => !all.Any(other => other != one && other.Contains(one, StringComparison.Ordinal)));
    }

    // The commit follows the plus sign; a few of its digits are enough.
    private static string VersionOf(ProcessDetails process) =>
        process.Version?.Split('+') is [var number, { Length: > 7 } commit] ? $"{number}+{commit[..7]}" : process.Version ?? "";

    private static string SizeOf(long bytes) => bytes < 10_000_000_000
        ? Texts.Number(bytes / 1_000_000) + " MB"
        : Texts.Number(bytes / 1_000_000_000) + " GB";
}
