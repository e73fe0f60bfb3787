using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;

namespace Synod.Grains.Tests;

public class StandbyFeedTests
{
    [Fact]
    public void Orleans_copies_an_array_of_arrays_whole_and_tags_each_byte_of_an_array_of_memories()
    {
        using var services = new ServiceCollection().AddSerializer().BuildServiceProvider();
        var serializer = services.GetRequiredService<Serializer>();
        var block = new byte[1_000];

        Assert.InRange(serializer.SerializeToArray<byte[][]>([block]).Length, 1_000, 1_100);
        Assert.InRange(serializer.SerializeToArray<ReadOnlyMemory<byte>[]>([block]).Length, 2_000, 2_100);
    }
}
