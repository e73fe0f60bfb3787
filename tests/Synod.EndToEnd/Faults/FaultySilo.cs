using System.Globalization;

namespace Synod.Silo.Tests;

/// <summary>The successive processes of one silo, which all have the same HTTP address.</summary>
internal sealed class FaultySilo(int number, Scratch scratch, FaultLog log) : IAsyncDisposable
{
    private readonly string _logFile = Path.Combine(log.Folder, $"silo-{number}.log");
    private string _siloPort = Ports.Free();
    private ServerProcess? _process;

    public Uri Url { get; } = new("http://127.0.0.1:" + Ports.Free());

    /// <summary>True while it is meant to serve: from its addition on, except during its faults.</summary>
    public bool IsWanted { get; private set; }

    /// <summary>Starts it if it is wanted and does not run, as an orchestrator would. A silo that is declared dead ends itself.</summary>
    public async Task SuperviseAsync(string[] options)
    {
        if (!IsWanted || _process is { HasEnded: false })
        {
            return;
        }

        if (_process is not null)
        {
            log.Report($"Silo {number} has ended by itself, with code {await _process.EndAsync()}.");
            Assert.DoesNotContain("Unhandled exception.", await File.ReadAllTextAsync(_logFile), StringComparison.Ordinal);
            await DisposeAsync();
        }

        string[] command =
        [
            .. options, "--data", scratch["index-" + _siloPort], "--urls", Url.GetLeftPart(UriPartial.Authority),
            "--advertise", "127.0.0.1", "--silo-port", _siloPort, "--gateway-port", Ports.Free(),
        ];
        _process = ServerProcess.StartLogging(ServerProcess.Program("Synod.Silo.dll", command), _logFile);
    }

    public async Task BeginAsync(SiloFault fault)
    {
        IsWanted = fault == SiloFault.Added;
        switch (fault)
        {
            case SiloFault.Frozen:
                _process!.Suspend();
                break;
            case SiloFault.Removed:
                Assert.Equal(0, await _process!.StopAsync());
                break;
            case SiloFault.Killed or SiloFault.Lost:
                await DisposeAsync();
                break;
        }
    }

    public void Heal(SiloFault fault)
    {
        IsWanted = fault != SiloFault.Removed;
        if (fault == SiloFault.Frozen)
        {
            _process!.Resume();
        }
        else if (fault == SiloFault.Lost)
        {
            _siloPort = Ports.Free();
        }
    }

    /// <summary>True if its process has a socket on this local port. So all silos can name an account by one address.</summary>
    public bool Owns(int port)
    {
        if (_process is not { } process)
        {
            return false;
        }

        try
        {
            var (folder, suffix) = ($"/proc/{process.Id}", ":" + port.ToString("X4", CultureInfo.InvariantCulture));
            var open = new DirectoryInfo(folder + "/fd").GetFiles().Select(file => file.LinkTarget).ToHashSet();

            // The second column is the local address, and the tenth the inode.
            return Directory.GetFiles(folder + "/net", "tcp*").SelectMany(File.ReadLines)
                .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
                .Any(row => row[1].EndsWith(suffix, StringComparison.Ordinal) && open.Contains($"socket:[{row[9]}]"));
        }
        catch (IOException) when (process.HasEnded)
        {
            return false;
        }
    }

    /// <summary>Kills its process.</summary>
    public async ValueTask DisposeAsync()
    {
        await (_process?.DisposeAsync() ?? default);
        _process = null;
    }
}
