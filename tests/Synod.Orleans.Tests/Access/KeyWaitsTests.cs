using System.Reflection;
using Microsoft.Extensions.Time.Testing;
using Synod.Grains;

namespace Synod.Orleans.Tests;

public sealed class KeyWaitsTests
{
    [Fact]
    public void Wrong_keys_stop_the_waits_of_one_grain_for_a_while()
    {
        var time = new FakeTimeProvider();
        var waits = new KeyWaits(time);
        var grain = DispatchProxy.Create<IGrainContext, Empty>();

        for (var miss = 0; miss < KeyWaits.MaxMisses; miss++)
        {
            Assert.True(waits.Allow(grain));
            waits.CountMiss(grain);
        }

        Assert.False(waits.Allow(grain));
        Assert.True(waits.Allow(DispatchProxy.Create<IGrainContext, Empty>()));
        time.Advance(KeyWaits.Window);
        Assert.True(waits.Allow(grain));
    }

    public class Empty : DispatchProxy
    {
        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) => null;
    }
}
