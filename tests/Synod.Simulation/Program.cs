using System.Collections.Concurrent;
using System.CommandLine;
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
var machines = new Option<bool>("--machines") { Description = "Three machines without a ledger: first starts, texts, lost disks." };
var followers = new Option<bool>("--followers") { Description = "A follower of two sources, of which one is a fork of the other." };
var setbacks = new Option<bool>("--setbacks") { Description = "Restores and promotions, with a follower and a reader of events." };
var witnesses = new Option<bool>("--witnesses") { Description = "Forked servers with one key, and witnesses of which one lies." };
var failover = new Option<bool>("--failover") { Description = "Three or five silos with nothing but the rule that demotes them." };
var sets = new Option<bool>("--sets") { Description = "The acceptors change: those of a ledger, or of the three machines." };
var members = new Option<bool>("--members") { Description = "The members of a consortium, with as many faulty as their protocol bears." };
var tooManyFaulty = new Option<bool>("--too-many-faulty") { Description = "With --members: f + 1 are faulty. A fork must convict them." };
var consortium = new Option<bool>("--consortium") { Description = "Whole members with a ledger, whose list changes." };
var transcript = new Option<bool>("--transcript") { Description = "Prints what happened." };
var quiet = new Option<bool>("--quiet") { Description = "Prints failures and the sum only." };
var bug = new Option<string?>("--bug")
{
    Description = "Runs seeds from 1 on against code with this seeded bug, until it is caught; several with commas, or \"all\".",
};

var command = new RootCommand("Simulates whole deployments under faults, one seed a run.")
{
    seed, runs, minutes, threads, without, clients, operations, machines, followers, setbacks, witnesses,
    failover, sets, members, tooManyFaulty, consortium, transcript,
    quiet, bug,
};
command.SetAction(parsed =>
{
    if (parsed.GetValue(bug) is { } name)
    {
        return RunBugs(name == "all" ? BugCatalog.Caught : [.. name.Split(',').Select(BugCatalog.Find)]) ? 0 : 1;
    }

    if (parsed.GetValue(members))
    {
        var found = Synod.Members.Simulation.Campaign.Run(
            checked((int)(parsed.GetValue(seed) ?? 1)), parsed.GetValue(runs), parsed.GetValue(tooManyFaulty));
        Console.WriteLine(found);
        return found.Failures.Count == 0 ? 0 : 1;
    }

    var first = parsed.GetValue(seed) ?? (ulong)Random.Shared.NextInt64();
    var campaign = new Campaign(Console.Out)
    {
        First = new RunOptions(first)
        {
            IsOfMachines = parsed.GetValue(machines),
            IsOfSetbacks = parsed.GetValue(setbacks),
            IsOfWitnesses = parsed.GetValue(witnesses),
            IsOfFollowers = parsed.GetValue(followers),
            IsOfFailover = parsed.GetValue(failover),
            IsOfConsortium = parsed.GetValue(consortium),
            ChangesSets = parsed.GetValue(sets),
            Without = parsed.GetValue(without) ?? [],
            MaxClients = parsed.GetValue(clients),
            MaxOperations = parsed.GetValue(operations),
            KeepTranscript = parsed.GetValue(transcript),
        },
        Runs = parsed.GetValue(minutes) is null ? parsed.GetValue(runs) : null,
        Duration = parsed.GetValue(minutes) is { } limit ? TimeSpan.FromMinutes(limit) : null,
        Threads = parsed.GetValue(threads),
        IsQuiet = parsed.GetValue(quiet),
    };

    // Compiling the patch pays only for many runs.
    var isClean = campaign is { First: { IsOfConsortium: true, KeepTranscript: false }, Runs: >= 50 and { } count }
        ? MemoizedProofs.Run(first, count, campaign.Threads, campaign.IsQuiet)
        : campaign.Run();
    return isClean ? 0 : 1;
});
return command.Parse(args).Invoke();

static bool RunBugs(IReadOnlyList<SeededBug> bugs)
{
    var areCaught = true;
    var oneByOne = Partitioner.Create(bugs, EnumerablePartitionerOptions.NoBuffering);
    Parallel.ForEach(oneByOne, new ParallelOptions { MaxDegreeOfParallelism = Environment.ProcessorCount }, bug =>
    {
        var (seed, found) = BuggyCampaign.Run(bug);
        if (seed is null)
        {
            areCaught = false;
        }

        var verdict = seed is null
            ? $"NOT caught by {bug.Checker} in {bug.MaxSeeds} seeds"
            : $"caught by {bug.Checker} at seed {seed}";
        Console.WriteLine($"{bug.Name}: {verdict} ({string.Join(", ", found.Select(f => $"{f.Key}: {f.Value}"))})");
    });

    return areCaught;
}
