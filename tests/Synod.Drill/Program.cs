using System.CommandLine;
using System.Diagnostics;
using Synod.Drill;

var on = new Option<StoreKind>("--on") { Description = "Where the votes are.", Required = true };
var size = new Option<int>("--size") { Description = "How many nodes or silos.", DefaultValueFactory = _ => 3 };
var accounts = new Option<int>("--accounts") { Description = "How many storage servers silos have.", DefaultValueFactory = _ => 3 };
var strikes = new Option<string>("--strikes") { Description = "Such as Kill:1+StoreHang:2/30,Freeze:3. By default, each kind of fault." };
var minutes = new Option<double?>("--minutes") { Description = "Draws strikes for so long instead." };
var seed = new Option<int?>("--seed") { Description = "The seed of all choices. By default 1, and a fresh one with --minutes." };
var build = new Option<string>("--build") { Description = "Another clone, whose Release build is drilled." };
var beside = new Option<string>("--beside") { Description = "Another clone, whose Release build only machine 1 runs." };
var patience = new Option<uint>("--patience") { Description = "Seconds that the healing may take.", DefaultValueFactory = _ => 200 };
var failoverAfter = new Option<string>("--failover-after") { Description = "That option of the machines. Raise it on a busy host." };
accounts.AcceptOnlyFromAmong("1", "3", "5");

var command = new RootCommand("Strikes a cluster of real processes, and checks its responses and its healing.")
{
    on, size, accounts, strikes, minutes, seed, build, beside, patience, failoverAfter,
};
command.SetAction(async parsed =>
{
    var duration = parsed.GetValue(minutes);
    var plan = new DrillPlan(parsed.GetValue(on), parsed.GetValue(size), parsed.GetValue(accounts), parsed.GetValue(build))
    {
        Beside = parsed.GetValue(beside),
        Seed = parsed.GetValue(seed) ?? (duration is null ? Effort.Seed : Random.Shared.Next()),
        Patience = TimeSpan.FromSeconds(parsed.GetValue(patience)),
        FailoverAfter = parsed.GetValue(failoverAfter),
    };
    Strike[] listed;
    try
    {
        plan.Validate();
        listed = parsed.GetValue(strikes) is not { } text ? plan.Tour()
            : duration is null ? plan.Parse(text)
            : throw new FormatException("Give --strikes or --minutes, not both.");
    }
    catch (FormatException wrong)
    {
        await Console.Error.WriteLineAsync(wrong.Message);
        return 2;
    }

    var clocks = listed.SelectMany(strike => strike.Faults).Where(fault => fault.Kind == FaultKind.Clock);
    plan = plan with { WrongClocks = [.. clocks.Select(fault => fault.Victim)] };
    PrivateNetwork.LeaveHost(plan.Store);
    var (log, elapsed) = (new FaultLog($"{plan.Store}-{DateTime.UtcNow:yyyyMMdd-HHmmss.fff}"), Stopwatch.StartNew());
    log.Report($"{plan.Size} machines on {plan.Store}, seed {plan.Seed}. The logs are in {log.Folder}.");
    await using var drill = new FaultDrill(plan, log);
    await drill.RunAsync(duration is null
        ? listed
        : plan.Draw(new Random(plan.Seed)).TakeWhile((_, number) => number == 0 || elapsed.Elapsed.TotalMinutes < duration));
    log.Report($"{log.Findings} findings in {elapsed.Elapsed.TotalSeconds:0} s.");
    return log.Findings == 0 ? 0 : 1;
});
return await command.Parse(args).InvokeAsync();
