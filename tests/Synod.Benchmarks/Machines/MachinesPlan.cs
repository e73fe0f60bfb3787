using System.Net;

namespace Synod.Benchmarks;

/// <summary>How machines are started.</summary>
/// <param name="Parent">The parent of their directories; null for the system's place.</param>
/// <param name="Program">The path of <c>synod.dll</c>.</param>
/// <param name="Addresses">The address of each machine.</param>
internal sealed record MachinesPlan(string? Parent, string Program, IReadOnlyList<IPAddress> Addresses)
{
    /// <summary>The words before <c>dotnet</c> in a machine's command line.</summary>
    public Func<int, string[]> Launcher { get; init; } = _ => [];

    /// <summary>Gets every line that a machine prints, with the machine's number. It is called on many threads.</summary>
    public Action<string>? Log { get; init; }

    /// <summary>Loopback addresses. They are drawn at random, so that two runs do not meet.</summary>
    public static IPAddress[] Loopback(int count)
    {
        var (second, third) = ((byte)Random.Shared.Next(1, 255), (byte)Random.Shared.Next(256));
        return [.. Enumerable.Range(1, count).Select(last => new IPAddress([127, second, third, (byte)last]))];
    }
}
