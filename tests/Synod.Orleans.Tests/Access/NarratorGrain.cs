using Synod.Grains;

namespace Synod.Orleans.Tests;

/// <summary>An application's grain that streams its response.</summary>
public interface INarrator : IGrainWithStringKey
{
    /// <summary>Describes the caller that began the stream, once in each item.</summary>
    IAsyncEnumerable<string> StreamCallerAsync(int items);
}

public sealed class NarratorGrain : Grain, INarrator
{
    public IAsyncEnumerable<string> StreamCallerAsync(int items) =>
        Enumerable.Repeat(ClerkGrain.Describe(GrainCaller.Current), items).ToAsyncEnumerable();
}
