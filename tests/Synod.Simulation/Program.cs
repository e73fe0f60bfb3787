using System.Collections.Concurrent;
using System.CommandLine;
using System.Diagnostics;
using System.Text.Json;
using Synod.Simulation;

var seed = new Option<ulong?>("--seed") { Description = "The first seed; by default one that is drawn now." };
var runs = new Option<int>("--runs") { Description = "How many seeds, one after another.", DefaultValueFactory = _ => 1 };
var minutes = new Option<double?>("--minutes") { Description = "Goes on for so long instead." };
var threads = new Option<int>("--threads")
{
    Description = "How many runs at a time, each on a thread of its own.",
    DefaultValueFactory = _ => Environment.ProcessorCount,
};
var without = new Option<string[]>("--without") { Description = "A class of faults to leave out; may be repeated." };
without.AcceptOnlyFromAmong([.. FaultMix.Without.Keys]);
var clients = new Option<int?>("--clients") { Description = "At most so many clients." };
var operations = new Option<int?>("--operations") { Description = "At most so many operations a client." };
var kinds = Simulations.All.ToDictionary(one => one.Kind, one => new Option<bool>(one.Flag) { Description = one.Description });
var members = new Option<bool>("--members") { Description = "The members of a consortium, with as many faulty as their protocol bears." };
var tooManyFaulty = new Option<bool>("--too-many-faulty") { Description = "With --members: f + 1 are faulty. A fork must convict them." };
var ticking = new Option<bool>("--ticking") { Description = "The clock also advances at each reading." };
var list = new Option<bool>("--list") { Description = "Prints the flags of each simulation, as a JSON array." };
var transcript = new Option<bool>("--transcript") { Description = "Prints what happened." };
var quiet = new Option<bool>("--quiet") { Description = "Prints failures and the sum only." };
var bug = new Option<string?>("--bug")
{
    Description = "Runs seeds from 1 on against code with this seeded bug, until it is caught; several with commas, or \"all\".",
};
var writeHints = new Option<bool>("--write-hints") { Description = "With --bug: records the seeds that caught the bugs." };
var explore = new Option<string?>("--explore") { Description = "Explores the scenes whose names begin with this text, or \"all\"." };
var deeper = new Option<int>("--deeper") { Description = "With --explore: allows this many more deviations." };

var command = new RootCommand("Simulates whole deployments under faults, one seed a run.")
{
    seed, runs, minutes, threads, without, clients, operations, transcript, quiet, bug, writeHints, list, members, tooManyFaulty, ticking,
    explore, deeper,
};
kinds.Values.ToList().ForEach(command.Add);
command.SetAction(parsed =>
{
    if (parsed.GetValue(list))
    {
        var ofKinds = Simulations.All.SelectMany(one => new[] { one.Flag, $"{one.Flag} {ticking.Name}" });
        string[] flags = [.. ofKinds, members.Name, $"{members.Name} {tooManyFaulty.Name}"];
        Console.WriteLine(JsonSerializer.Serialize(flags));
        return 0;
    }

    if (parsed.GetValue(ticking) && (parsed.GetValue(members) || parsed.GetValue(bug) is not null))
    {
        Console.Error.WriteLine($"{ticking.Name} does not work with {members.Name} or {bug.Name}.");
        return 1;
    }

    if (parsed.GetValue(explore) is { } scenes)
    {
        return Explore(scenes == "all" ? "" : scenes, parsed.GetValue(deeper)) ? 0 : 1;
    }

    if (parsed.GetValue(bug) is { } name)
    {
        var bugs = name == "all" ? BugCatalog.Caught : [.. name.Split(',').Distinct().Select(BugCatalog.Find)];
        return RunBugs(bugs, parsed.GetValue(writeHints)) ? 0 : 1;
    }

    var duration = parsed.GetValue(minutes) * TimeSpan.FromMinutes(1);
    if (parsed.GetValue(members))
    {
        var (from, watch) = (checked((int?)parsed.GetValue(seed)) ?? Random.Shared.Next(1 << 30), Stopwatch.StartNew());
        var seeds = duration is null
            ? Enumerable.Range(from, parsed.GetValue(runs))
            : Enumerable.InfiniteSequence(from, 1).TakeWhile(_ => watch.Elapsed < duration);
        var found = Synod.Consensus.Simulation.Campaign.Run(seeds, parsed.GetValue(tooManyFaulty));
        Console.WriteLine(found);
        return found.Failures.Count == 0 ? 0 : 1;
    }

    var chosen = kinds.Keys.Where(kind => parsed.GetValue(kinds[kind])).ToArray();
    chosen = chosen is [SimulationKind.Sets, SimulationKind.Machines] ? [SimulationKind.MachineSets] : chosen;
    if (chosen.Length > 1)
    {
        Console.Error.WriteLine($"Choose one simulation: {string.Join(" or ", chosen.Select(kind => kinds[kind].Name))}.");
        return 1;
    }

    var first = parsed.GetValue(seed) ?? (ulong)Random.Shared.NextInt64();
    var campaign = new Campaign(Console.Out)
    {
        First = new RunOptions(first, chosen.SingleOrDefault())
        {
            Without = parsed.GetValue(without) ?? [],
            MaxClients = parsed.GetValue(clients),
            MaxOperations = parsed.GetValue(operations),
            IsTicking = parsed.GetValue(ticking),
            KeepTranscript = parsed.GetValue(transcript),
        },
        Runs = duration is null ? parsed.GetValue(runs) : null,
        Duration = duration,
        Threads = parsed.GetValue(threads),
        IsQuiet = parsed.GetValue(quiet),
    };

    // Compiling the patch pays only for many runs.
    var isClean = campaign.First is { Kind: SimulationKind.Consortium, KeepTranscript: false, IsTicking: false }
        && campaign is { Runs: >= 50 and { } count }
        ? MemoizedProofs.Run(first, count, campaign.Threads, campaign.IsQuiet)
        : campaign.Run();
    return isClean ? 0 : 1;
});
return command.Parse(args).Invoke();

static bool Explore(string prefix, int deeper)
{
    var (results, watch) = (new List<SceneResult>(), Stopwatch.StartNew());
    foreach (var result in Scenes.Explore(prefix, deeper))
    {
        results.Add(result);
        Console.WriteLine($"{watch.Elapsed.TotalSeconds:0.0} s  {result.Name}: {result.States} states. {result.Violation}");
    }

    var violated = results.Count(result => result.Violation is not null);
    Console.WriteLine($"{results.Count} scenes, {violated} violated, {results.Sum(result => (long)result.States)} states");
    return results.Count > 0 && violated == 0;
}

static bool RunBugs(IReadOnlyList<SeededBug> bugs, bool writesHints)
{
    var caught = new ConcurrentDictionary<string, int>();
    var oneByOne = Partitioner.Create(bugs, EnumerablePartitionerOptions.NoBuffering);
    Parallel.ForEach(oneByOne, new ParallelOptions { MaxDegreeOfParallelism = Environment.ProcessorCount }, bug =>
    {
        var (seed, found) = BuggyCampaign.Run(bug);
        if (seed is not null)
        {
            caught[bug.Name] = (int)seed;
        }

        var verdict = seed is null
            ? $"NOT caught by {bug.Checker} in {bug.MaxSeeds} seeds"
            : $"caught by {bug.Checker} at seed {seed}";
        Console.WriteLine($"{bug.Name}: {verdict} ({string.Join(", ", found.Select(f => $"{f.Key}: {f.Value}"))})");
    });

    if (writesHints)
    {
        SeedHints.Update(caught);
    }

    return caught.Count == bugs.Count;
}
