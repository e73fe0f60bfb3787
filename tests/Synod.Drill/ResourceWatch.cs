using System.Collections.Concurrent;

namespace Synod.Drill;

/// <summary>Checks that a fault costs each machine a bounded amount, however long it lasts, and that the cost is given back.</summary>
/// <remarks>A machine of another build, beside the drilled one, is not judged.</remarks>
internal sealed class ResourceWatch
{
    // Leaders move, and pools keep some connections. A leak of one for each block passes these within a long strike.
    private const int Slack = 60;
    private const int SlackUnderFault = 150;
    private const int LinesForEachFault = 100;

    private readonly ConcurrentQueue<(string Machine, string Line)> _lines = new();
    private readonly FaultyCluster _cluster;
    private readonly FaultLog _log;
    private Dictionary<string, int> _start = [];

    public ResourceWatch(FaultyCluster cluster, FaultLog log)
    {
        (_cluster, _log) = (cluster, log);
        cluster.Machines.Log += (machine, line) =>
        {
            if (machine.Program is null)
            {
                _lines.Enqueue((machine.Name, line));
            }
        };
    }

    /// <summary>Notes the most that any machine uses under load and without a fault.</summary>
    public async Task StartAsync() =>
        _start = (await MeasureAsync()).GroupBy(use => use.Resource).ToDictionary(uses => uses.Key, uses => uses.Max(use => use.Count));

    public async Task<IEnumerable<string>> FindGrowthAsync(bool isUnderFault) =>
        from use in await MeasureAsync()
        where use.Count > _start[use.Resource] + (isUnderFault ? SlackUnderFault : Slack)
        select $"{use.Machine} has {use.Count} {use.Resource} {(isUnderFault ? "under" : "after")} the faults. "
            + $"The most at the start was {_start[use.Resource]}.";

    /// <summary>Checks the machines' output since the last call.</summary>
    public void CheckLogs(int faults)
    {
        var taken = new List<(string Machine, string Line)>();
        while (_lines.TryDequeue(out var line))
        {
            taken.Add(line);
        }

        foreach (var lines in taken.Where(one => IsCounted(one.Line)).GroupBy(one => one.Machine, one => one.Line))
        {
            var size = $"{lines.Key} has logged {lines.Count()} lines of {lines.Sum(line => line.Length) / 1000} kB";
            _log.Note(size);
            _log.Fail(lines.Where(IsBug).Take(1).Select(line => $"{lines.Key} has logged: {line}"));
            if (lines.Count() > faults * LinesForEachFault)
            {
                var most = lines.GroupBy(line => string.Concat(line.Where(char.IsLetter).Take(40))).MaxBy(alike => alike.Count())!;
                _log.Fail($"{size}, and {most.Count()} are like this: {string.Concat(most.First().Take(240))}");
            }
        }
    }

    // A silo that is declared dead ends with one stack trace, which has hundreds of lines.
    private static bool IsCounted(string line) => !line.StartsWith("   at ", StringComparison.Ordinal);

    private static bool IsBug(string line) =>
        line.StartsWith("Unhandled exception.", StringComparison.Ordinal) || line.Contains(" crit: Synod", StringComparison.Ordinal);

    // The index grows with the payments, and caches a handle for each segment, up to a limit that LimitsTests checks.
    // A second handle is a leak, and so is one of a deleted segment.
    private static bool IsIndexSegment(string target) => Path.GetFileName(Path.GetDirectoryName(target)) == "index" && File.Exists(target);

    private static string DescribeGrains(string sample) => $"{FaultyCluster.ValueOf(sample)} {sample.Split("type=\"")[^1].Split('"')[0]}";

    private static bool IsOurs(string grains) => !grains.Contains(" sys.", StringComparison.Ordinal);

    private async Task<List<(string Machine, string Resource, int Count)>> MeasureAsync()
    {
        var uses = new List<(string, string, int)>();
        foreach (var machine in _cluster.Sound.Where(machine => machine.Program is null))
        {
            string[] types = [.. (await _cluster.ReadMetricsAsync(machine))["orleans_catalog_activations"]];
            var activations = types is []
                ? throw new InvalidOperationException("The metrics have no count of activations.")
                : types.Sum(FaultyCluster.ValueOf);
            _log.Note($"Grains of {machine.Name}: {string.Join(", ", types.Select(DescribeGrains).Where(IsOurs))}");
            var open = new DirectoryInfo($"/proc/{machine.Process.Id}/fd").GetFileSystemInfos().Select(file => file.LinkTarget ?? "")
                .Where(target => !target.EndsWith(".dll", StringComparison.Ordinal) && !target.EndsWith(".pdb", StringComparison.Ordinal))
                .ToLookup(target => target.StartsWith("socket:", StringComparison.Ordinal));
            uses.Add((machine.Name, "activations", activations));
            uses.Add((machine.Name, "connections", open[true].Count()));
            uses.Add((machine.Name, "open files", open[false].Count() - open[false].Distinct().Count(IsIndexSegment)));
        }

        _log.Note(string.Join(' ', uses));
        return uses;
    }
}
