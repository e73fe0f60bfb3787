using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using Orleans.GrainDirectory;
using Orleans.Placement;
using Orleans.Runtime.GrainDirectory;

namespace Synod.Orleans.Tests;

public interface INamesake : IGrainWithStringKey
{
    Task<string> ClassAsync();
}

public abstract class Namesake : Grain, INamesake
{
    public Task<string> ClassAsync() => Task.FromResult(GetType().Name);
}

// Orleans names their types "ledger", "directory" and so on. They are in every silo of these tests.
public sealed class LedgerGrain : Namesake;

public sealed class DirectoryGrain : Namesake;

public sealed class ShardGrain : Namesake;

public sealed class SlotGrain : Namesake;

public sealed class StandbyGrain : Namesake;

public sealed class SiloGrain : Namesake;

public interface ITillGrain : IGrainWithStringKey
{
    Task PayAsync(string id);

    /// <summary>Pays, then calls another till, and returns the names in the request context of that call.</summary>
    Task<string[]> PayAndCallAsync(string id);

    Task<string[]> ContextAsync();

    Task<SiloAddress> SiloAsync();
}

[PreferLocalPlacement]
public class TillGrain : Grain, ITillGrain
{
    public Task PayAsync(string id) => Bank.SubmitAsync(GrainFactory, Bank.Pay(id));

    public async Task<string[]> PayAndCallAsync(string id)
    {
        await PayAsync(id);
        return await GrainFactory.GetGrain<ITillGrain>("another").ContextAsync();
    }

    public Task<string[]> ContextAsync() => Task.FromResult(RequestContext.Keys.ToArray());

    public Task<SiloAddress> SiloAsync() => Task.FromResult(GrainContext.Address.SiloAddress!);
}

public interface IListedGrain : IGrainWithStringKey
{
    Task<SiloAddress> SiloAsync();
}

[GrainDirectory(TheirDirectory.Name)]
[PreferLocalPlacement]
public sealed class ListedGrain : Grain, IListedGrain
{
    public Task<SiloAddress> SiloAsync() => Task.FromResult(GrainContext.Address.SiloAddress!);
}

/// <summary>A directory outside of the silos, as one in Redis is.</summary>
internal sealed class TheirDirectory : IGrainDirectory
{
    public const string Name = "theirs";

    private readonly ConcurrentDictionary<GrainId, GrainAddress> _entries = new();
    private int _lookups;

    public int Lookups => _lookups;

    public Task<GrainAddress?> Register(GrainAddress address) =>
        Task.FromResult<GrainAddress?>(_entries.GetOrAdd(address.GrainId, address));

    public Task<GrainAddress?> Lookup(GrainId grainId)
    {
        Interlocked.Increment(ref _lookups);
        return Task.FromResult(_entries.GetValueOrDefault(grainId));
    }

    public Task Unregister(GrainAddress address) => Task.FromResult(_entries.TryRemove(address.GrainId, out _));

    public Task UnregisterSilos(List<SiloAddress> siloAddresses) => Task.CompletedTask;
}

/// <summary>A cache that keeps nothing, and notes the types of the grains that it is asked about.</summary>
internal sealed class TheirCache : IGrainDirectoryCache
{
    public ConcurrentBag<string> Asked { get; } = [];

    public IEnumerable<(GrainAddress ActivationAddress, int Version)> KeyValues => [];

    public bool LookUp(GrainId key, [NotNullWhen(true)] out GrainAddress? result, out int version)
    {
        (result, version) = (null, 0);
        return Note(key);
    }

    public void AddOrUpdate(GrainAddress value, int version) => Note(value.GrainId);

    public bool Remove(GrainId key) => Note(key);

    public bool Remove(GrainAddress key) => Note(key.GrainId);

    public void Clear() => Asked.Clear();

    private bool Note(GrainId grain)
    {
        Asked.Add(grain.Type.ToString()!);
        return false;
    }
}
