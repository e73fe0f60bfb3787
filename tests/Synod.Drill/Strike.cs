using System.Globalization;

namespace Synod.Drill;

/// <summary>The README has a line on each. Those from <see cref="StoreDown"/> on hit a storage server, and the others a machine.</summary>
internal enum FaultKind
{
    Kill,
    Restart,
    Lose,
    Replace,
    Freeze,
    Slow,
    FullDisk,
    Clock,
    Blackout,
    Isolate,
    Link,
    OneWay,
    VotePort,
    SiloPort,
    StoreDown,
    StoreHang,
    StoreCut,
    StoreLost,
    StoreStall,
}

/// <summary>A fault of the machine or the storage server with this number, from 1.</summary>
internal sealed record Fault(FaultKind Kind, int Victim)
{
    public bool IsOfStore => Kind >= FaultKind.StoreDown;

    public bool IsOfNetwork => Kind is >= FaultKind.Isolate and <= FaultKind.SiloPort;

    /// <summary>True if it hits all machines or all servers, so that no work can be done.</summary>
    public bool IsTotal => Kind is FaultKind.Blackout or FaultKind.StoreStall;

    public static Fault Parse(string text) =>
        (text + ":1").Split(':') is [var name, var victim, ..]
        && Enum.TryParse<FaultKind>(name, ignoreCase: true, out var kind) && Enum.IsDefined(kind) && int.TryParse(victim, out var number)
            ? new(kind, number)
            : throw new FormatException($"'{text}' is not KIND:NUMBER. The kinds are {string.Join(", ", Enum.GetNames<FaultKind>())}.");

    public override string ToString() => IsTotal ? $"{Kind}" : $"{Kind}:{Victim}";
}

/// <summary>Faults that overlap. They are healed in their order.</summary>
/// <param name="Seconds">They last at least this long, and until the cluster has done each kind of work under them.</param>
internal sealed record Strike(Fault[] Faults, uint Seconds)
{
    /// <summary>The faults that keep a machine from all votes for longer than it may accept API keys, or neglect its timers.</summary>
    public Fault[] LastingCuts => [.. Faults.Where(fault => fault.Kind == FaultKind.VotePort && Seconds >= 70)];

    /// <summary>Reads a text such as <c>Kill:1+StoreHang:2/30</c>.</summary>
    public static Strike Parse(string text) =>
        (text + "/5").Split('/') is [var faults, var time, ..] && uint.TryParse(time, CultureInfo.InvariantCulture, out var seconds)
            ? new([.. faults.Split('+').Select(Fault.Parse)], seconds)
            : throw new FormatException($"'{text}' needs whole seconds after its slash.");

    public override string ToString() => $"{string.Join('+', Faults.AsEnumerable())}/{Seconds}";
}
