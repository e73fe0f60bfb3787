namespace Synod.Drill;

internal enum StoreKind
{
    Nodes,
    Azurite,
    Postgres,
}

/// <summary>The cluster of a drill, and the strikes that it must bear.</summary>
/// <param name="Build">Another clone; null for this build.</param>
internal sealed record DrillPlan(StoreKind Store, int Size, int Accounts, string? Build)
{
    // Victims rotate, because a silo that is demoted again soon rests twice as long. In 25 s a frozen one is declared dead.
    private const string NodesTour =
        "Kill:1+Clock:2,Blackout,Freeze:3/25,Isolate:2,Slow:1+OneWay:1,FullDisk:3,VotePort:2,SiloPort:1,Restart:3,Link:2,Lose:1";

    // The hang outlasts the minute after which a silo that cannot read the keys refuses them all. After 90 s without the store, a silo
    // no longer hears of deaths and joins. A storage server is lost early, while its replacement has few blocks to copy.
    private const string SilosTour =
        "Kill:1+StoreDown:1/20,Blackout,Isolate:2,Freeze:3+StoreHang:1/65,Lose:2+StoreLost:1,Slow:1+OneWay:1,VotePort:2+Clock:3,"
        + "FullDisk:3+StoreCut:2,SiloPort:1,Restart:2,Link:3,StoreStall/10,VotePort:1+Replace:2/120";

    /// <summary>Another clone, whose build only machine 1 runs.</summary>
    public string? Beside { get; init; }

    /// <summary>The seed of the drawn strikes, and of the clients' choices.</summary>
    public int Seed { get; init; }

    public TimeSpan Patience { get; init; }

    /// <summary>The value of the machines' <c>--failover-after</c>; null for their default.</summary>
    public string? FailoverAfter { get; init; }

    /// <summary>The machines whose clocks can be set. Only they load libfaketime, which slows a process down.</summary>
    public int[] WrongClocks { get; init; } = [];

    /// <summary>
    /// The time between two races of a kind. Azurite gets fewer: they would overload two processors, and each strike would take minutes.
    /// </summary>
    public TimeSpan RacePause => TimeSpan.FromSeconds(Store == StoreKind.Azurite ? 12 : 4);

    public bool IsNodes => Store == StoreKind.Nodes;

    public string Cli => PathOf("Synod.Cli", "synod.dll");

    public string Program => IsNodes ? Cli : PathOf("Synod.Silo", "Synod.Silo.dll");

    public string? ProgramBeside => Beside is null ? null : (this with { Build = Beside }).Program;

    /// <exception cref="FormatException">It cannot run here.</exception>
    public void Validate()
    {
        var server = Store switch { StoreKind.Azurite => Has.Azurite, StoreKind.Postgres => Has.Postgres, _ => Has.Linux };
        var problem = Size is < 3 or > 32 || (IsNodes && Size is not (3 or 5 or 7)) ? "--size takes 3, 5 or 7 nodes, or 3 to 32 silos."
            : !File.Exists(Cli) ? $"{Cli} is missing. Run 'dotnet build -c Release' in {Build}."
            : Beside is not null && !File.Exists(ProgramBeside) ? $"{ProgramBeside} is missing. Run 'dotnet build -c Release' in {Beside}."
            : ThisMachine.Lacks(Has.Namespaces | Has.FakeTime | server);
        if (problem is not null)
        {
            throw new FormatException(problem);
        }
    }

    /// <summary>Each kind of fault that applies.</summary>
    public Strike[] Tour() =>
    [
        .. (IsNodes ? NodesTour : SilosTour).Split(',').Select(Strike.Parse)
            .Select(strike => strike with { Faults = [.. strike.Faults.Where(Applies)] }),
    ];

    public Strike[] Parse(string text)
    {
        Strike[] strikes = [.. text.Split(',').Select(Strike.Parse)];
        return strikes.SelectMany(strike => strike.Faults).FirstOrDefault(fault => !Applies(fault)) is { } wrong
            ? throw new FormatException($"{wrong} does not apply to {Size} {(IsNodes ? "nodes" : $"silos with --accounts {Accounts}")}.")
            : strikes;
    }

    /// <summary>Endless strikes. Each has a fault of a process, of its network or of a storage server, or several of these.</summary>
    public IEnumerable<Strike> Draw(Random random)
    {
        while (true)
        {
            var machine = random.Next(Size) + 1;
            var (process, network) = (Any(machine, fault => !fault.IsOfNetwork && !fault.IsOfStore), Any(machine, one => one.IsOfNetwork));

            // An isolated silo takes its storage server along, so the others must stay.
            var server = network is [{ Kind: FaultKind.Isolate }] ? machine : random.Next(Accounts) + 1;

            // The network heals first, because a replaced machine has to join.
            Fault[] faults = [.. network, .. process, .. Any(server, fault => fault.IsOfStore)];
            if (faults.Length == 1 || (faults.Length > 1 && !faults.Any(fault => fault.IsTotal)))
            {
                yield return new(faults, random.GetItems<uint>([5, 5, 5, 25, 25, 65], 1)[0]);
            }
        }

        Fault[] Any(int victim, Func<Fault, bool> selects) =>
        [
            .. Enum.GetValues<FaultKind>().Select(kind => new Fault(kind, victim)).Where(selects).Where(Applies)
                .Where(fault => fault.Kind != FaultKind.Replace)
                .Where(fault => fault.Kind != FaultKind.Clock || WrongClocks.Contains(victim))
                .OrderBy(_ => random.Next()).Take(random.Next(2)),
        ];
    }

    /// <summary>True if the sound machines lose an acceptor by this fault.</summary>
    public bool TakesAnAcceptor(Fault fault) => IsNodes
        ? fault.Kind is FaultKind.Kill or FaultKind.Restart or FaultKind.Lose or FaultKind.Freeze or FaultKind.Isolate or FaultKind.VotePort
        : fault.Kind is FaultKind.StoreDown or FaultKind.StoreHang or FaultKind.StoreLost
            || (fault.Kind == FaultKind.Isolate && Accounts > 1 && fault.Victim <= Accounts);

    private bool Applies(Fault fault) => fault.Victim >= 1 && fault.Victim <= Size && !(IsNodes && fault.Kind == FaultKind.Replace)
        && (!fault.IsOfStore || (!IsNodes && fault.Victim <= Accounts && (Accounts > 1 || fault.IsTotal)));

    private string PathOf(string project, string file) => Build is null
        ? Path.Combine(AppContext.BaseDirectory, file)
        : Path.GetFullPath(Path.Combine(Build, "src", project, "bin/Release/net10.0", file));
}
