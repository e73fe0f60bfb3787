using System.CommandLine;

namespace Synod.Benchmarks;

/// <summary><c>versus</c>: measures small requests with several builds of the server or of the silo, in turn.</summary>
internal static class VersusCommand
{
    public static Command Build()
    {
        var programs = new Argument<string[]>("programs")
        {
            Description = "The synod.dll, Synod.Server.dll or Synod.Silo.dll of each build. The others are compared with the first.",
            Arity = ArgumentArity.OneOrMore,
        };
        var only = LoadOptions.Of("--loads", "Only the loads whose names have one of these texts, with semicolons between them.", "");
        var rounds = LoadOptions.Of("--rounds", "How often each build is measured with each load.", 10);
        var seconds = LoadOptions.Of("--duration", "Seconds of one measurement.", 1.0);
        var warmUp = LoadOptions.Of("--warm-up", "Rounds before those that are measured.", 3);
        var real = LoadOptions.Of("--real", "Payments have a fee, a reference and metadata.", false);
        var machines = LoadOptions.Of("--machines", "Each build runs as three machines, and each load goes to its leader.", false);
        var keys = LoadOptions.Of("--keys", "Servers ask for an access key.", false);
        var tracing = LoadOptions.Of("--tracing", "Traces are sent to a collector in this process, which drops them.", false);
        var follower = LoadOptions.Of("--follower", "Each server is measured twice: alone, and with a follower.", false);
        var blobs = LoadOptions.Of("--index-blobs", "Each silo is measured twice: with a local index, and with one in blobs.", false);
        var grants = LoadOptions.Of("--grants", "Each server is measured twice: without grants, and with every payment drawing.", false);
        var many = LoadOptions.Of("--many-grants", "Like --grants on 100 accounts, and a third time with 1,000 grants on each.", false);
        var copies = LoadOptions.Of<string?>(
            "--follower-directory", "Where followers keep their copies: another disk, or memory, to spare the server's disk.", null);
        var directory = LoadOptions.Of<string?>("--directory", "Where stores are made, on a disk. They are deleted afterwards.", null);
        var json = LoadOptions.Of<string?>("--json", "A file for the result.", null);
        var command = new Command("versus", "Loads on several builds, which stay up and get short rounds in turn.")
        {
            programs, only, rounds, seconds, warmUp, real, machines, keys, tracing, follower, blobs, grants, many, copies, directory, json,
        };
        command.SetAction(async (parsed, stop) =>
        {
            var texts = parsed.GetRequiredValue(only).Split(';');
            var loads = VersusLoad.All.Where(load => texts.Any(text => load.Name.Contains(text, StringComparison.Ordinal)));
            if (parsed.GetValue(many))
            {
                loads = loads.Select(load => load with { Plan = load.Plan with { Accounts = VersusPlan.AccountsWithManyGrants } });
            }

            var plan = new VersusPlan(
                parsed.GetRequiredValue(programs),
                [.. loads.Select(load => load with { Plan = load.Plan with { IsReal = parsed.GetValue(real) } })],
                Rounds.Checked(parsed.GetValue(rounds)), parsed.GetValue(warmUp), TimeSpan.FromSeconds(parsed.GetValue(seconds)),
                parsed.GetValue(keys), parsed.GetValue(directory))
            {
                IsOnMachines = parsed.GetValue(machines),
                HasFollowers = parsed.GetValue(follower),
                HasIndexBlobs = parsed.GetValue(blobs),
                HasGrants = parsed.GetValue(grants) || parsed.GetValue(many),
                HasManyGrants = parsed.GetValue(many),
                ReplicaDirectory = parsed.GetValue(copies),
            };
            if (plan.Problem() is { } problem)
            {
                throw new BenchmarkException(problem, ExitCode.Usage);
            }

            await using var collector = parsed.GetValue(tracing) ? await TraceSink.StartAsync(stop) : null;
            collector?.ServeAllPrograms();
            var report = await VersusBench.RunAsync(plan, stop);
            collector?.RequireTraces();
            report.WriteTo(parsed.InvocationConfiguration.Output);
            await JsonFile.WriteAsync(parsed.GetValue(json), report, stop);
        });
        return command;
    }
}
