using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Runtime.GrainDirectory;

namespace Synod.Grains;

/// <summary>
/// Replaces Orleans' cache of grain locations, which all grain directories of a silo share. The locations of Synod's grains are computed at
/// each lookup, and never cached. All other grains use the cache that the silo would have without Synod.
/// </summary>
internal sealed class LocationCache(ComputedDirectory ours, [FromKeyedServices(ComputedDirectory.Name)] IGrainDirectoryCache others)
    : IGrainDirectoryCache
{
    public IEnumerable<(GrainAddress ActivationAddress, int Version)> KeyValues => others.KeyValues;

    /// <summary>Registers this class as a wrapper around the cache that is already registered, or around Orleans' default cache.</summary>
    public static void AddTo(IServiceCollection services)
    {
        var registered = services.LastOrDefault(
            service => service.ServiceType == typeof(IGrainDirectoryCache) && !service.IsKeyedService);
        services.AddKeyedSingleton(ComputedDirectory.Name, (provider, _) => (IGrainDirectoryCache)(registered switch
        {
            null => DefaultOf(provider),
            { ImplementationInstance: { } instance } => instance,
            { ImplementationFactory: { } factory } => factory(provider),
            _ => ActivatorUtilities.CreateInstance(provider, registered.ImplementationType!),
        }));
        services.AddSingleton<IGrainDirectoryCache, LocationCache>();
    }

    public bool LookUp(GrainId key, [NotNullWhen(true)] out GrainAddress? result, out int version)
    {
        if (!ComputedDirectory.Has(key))
        {
            return others.LookUp(key, out result, out version);
        }

        result = ours.Find(key);
        version = 0;
        return result is not null;
    }

    public void AddOrUpdate(GrainAddress value, int version)
    {
        if (!ComputedDirectory.Has(value.GrainId))
        {
            others.AddOrUpdate(value, version);
        }
    }

    public bool Remove(GrainId key) => !ComputedDirectory.Has(key) && others.Remove(key);

    public bool Remove(GrainAddress key) => !ComputedDirectory.Has(key.GrainId) && others.Remove(key);

    public void Clear() => others.Clear();

    // Creates Orleans' default cache. The silo's configured caching strategy is ignored, because the strategy "custom" would resolve to
    // this class again. Orleans ignores it for named directories too.
    private static IGrainDirectoryCache DefaultOf(IServiceProvider services)
    {
        var options = services.GetRequiredService<IOptions<GrainDirectoryOptions>>().Value;
        return GrainDirectoryCacheFactory.CreateGrainDirectoryCache(
            services, new GrainDirectoryOptions { CacheSize = options.CacheSize, MaximumCacheTTL = options.MaximumCacheTTL });
    }
}
