using System.Runtime;
using System.Security.Cryptography;
using Synod.Hosting;

namespace Synod.Server.Shared;

/// <summary>Records the methods that a start compiles, so that another core can compile them ahead of the next start.</summary>
/// <remarks>
/// .NET overwrites its profile in place and parses it in native code, so a torn file could crash every later start. It therefore gets a
/// private copy, and the stored profile has a checksum. .NET itself skips the methods of assemblies that have changed. It records
/// nothing on one CPU, or for the assemblies in a single file, so the image and the standalone executable gain nothing.
/// </remarks>
internal sealed class StartupProfile : IDisposable
{
    /// <summary>Set by <c>Runtime.props</c>. A process has one profile, which belongs to the application if Synod is its guest.</summary>
    private const string Switch = "Synod.StartupProfile";

    // Long enough for the first requests. Without a limit, a process that is killed would never save its profile.
    private static readonly TimeSpan RecordingTime = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();
    private readonly string _folder;
    private readonly string _stored;
    private readonly string _copy;
    private ITimer? _timer;
    private bool _hasEnded;

    private StartupProfile(string data)
    {
        _folder = Path.Combine(Path.GetFullPath(data), "startup");
        _stored = Path.Combine(_folder, "methods.profile");
        _copy = Path.Combine(_folder, Path.GetRandomFileName());
    }

    /// <summary>Plays the stored profile, and records a new one. Returns null if the program or its options have no place for it.</summary>
    /// <param name="data">The data directory, which need not exist yet.</param>
    public static StartupProfile? Begin(string? data)
    {
        if (data is null || !AppContext.TryGetSwitch(Switch, out var isOn) || !isOn)
        {
            return null;
        }

        var profile = new StartupProfile(data);
        IfPossible(profile.CopyIfWhole);
        ProfileOptimization.SetProfileRoot(profile._folder);
        ProfileOptimization.StartProfile(Path.GetFileName(profile._copy));
        IfPossible(() => File.Delete(profile._copy));
        return profile;
    }

    /// <summary>Call this once the start has succeeded. A failed start saves nothing, since the directory may not be a store's.</summary>
    public void Keep()
    {
        if (Directory.Exists(Path.GetDirectoryName(_folder)))
        {
            IfPossible(() => DurableFile.CreateDirectory(_folder));
            _timer = TimeProvider.System.CreateTimer(_ => Dispose(), null, RecordingTime, Timeout.InfiniteTimeSpan);
        }
    }

    /// <summary>Ends the recording.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            if (_hasEnded)
            {
                return;
            }

            _hasEnded = true;

            // Without a name, this only writes the recording.
            ProfileOptimization.StartProfile(null);
            if (_timer is not null)
            {
                _timer.Dispose();
                IfPossible(Save);
            }

            IfPossible(() => File.Delete(_copy));
        }
    }

    private static void IfPossible(Action useFiles)
    {
        try
        {
            useFiles();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentOutOfRangeException)
        {
            // The next start is merely slower. The last type is how .NET reports a file that passes the process's size limit.
        }
    }

    private void CopyIfWhole()
    {
        if (!File.Exists(_stored))
        {
            return;
        }

        var stored = SharedFile.ReadAllBytes(_stored).AsSpan();
        var length = stored.Length - SHA256.HashSizeInBytes;
        if (length > 0 && stored[length..].SequenceEqual(SHA256.HashData(stored[..length])))
        {
            File.WriteAllBytes(_copy, stored[..length]);
        }
    }

    private void Save()
    {
        File.AppendAllBytes(_copy, SHA256.HashData(SharedFile.ReadAllBytes(_copy)));
        FileOwner.Inherit(_copy);
        SharedFile.Replace(_copy, _stored);
    }
}
