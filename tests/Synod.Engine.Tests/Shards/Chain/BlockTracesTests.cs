using Synod.Proofs;

namespace Synod.Engine.Tests;

public class BlockTracesTests
{
    [Fact]
    public void An_entry_has_the_trace_of_its_own_request_until_newer_blocks_fill_the_limit()
    {
        var traces = new BlockTraces(maxRequests: 3);
        traces.Add(Block(1), [new(10, 11, "a"), new(13, 13, "b")]);
        traces.Add(Block(2), [new(14, 14, "c")]);

        Assert.Equal("- a a - b -", string.Join(' ', Enumerable.Range(9, 6).Select(entry => traces.Find(Block(1), (ulong)entry) ?? "-")));

        traces.Add(Block(3), [new(15, 15, "d")]);

        Assert.Null(traces.Find(Block(1), 10));
        Assert.Equal("c", traces.Find(Block(2), 14));
        Assert.Equal("d", traces.Find(Block(3), 15));
    }

    private static Hash256 Block(byte number) => Hash256.Of([number]);
}
