using Microsoft.Extensions.DependencyInjection;
using Orleans.Configuration;

namespace Synod.TestKit;

/// <summary>Settings for the many silos that live for a moment in a test's process.</summary>
internal static class TestSilos
{
    /// <summary>Orleans allocates these caches up front, 18 MB by default. Each silo's start forces a collection that scans all.</summary>
    public static void ShrinkDirectoryCaches(this IServiceCollection services) =>
        services.Configure<GrainDirectoryOptions>(directory => directory.CacheSize = 16_384);
}
