using System.CommandLine;

namespace Synod.Benchmarks;

/// <summary><c>machines</c>: measurements of three nodes alone.</summary>
internal static class MachinesCommand
{
    public static Command Build()
    {
        var directory = LoadOptions.Of<string?>("--directory", "The directory for data, on a disk. It is deleted afterwards.", null);
        return new Command("machines", "Three nodes on this computer.") { directory, new FaultsCommand(directory).Build() };
    }
}
