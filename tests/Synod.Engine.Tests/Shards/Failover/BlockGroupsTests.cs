namespace Synod.Engine.Tests;

public sealed class BlockGroupsTests
{
    private readonly ManualTime _time = new();
    private readonly List<(int First, int Count)> _pushed = [];
    private readonly BlockGroups _groups;
    private ulong _height;

    public BlockGroupsTests() => _groups = new((first, blocks) => _pushed.Add(((int)first, blocks.Length)), _time);

    [Fact]
    public void Small_blocks_are_pushed_sixteen_at_a_time()
    {
        Add(40);

        Assert.Equal([(1, 16), (17, 16)], _pushed);
    }

    [Fact]
    public void Blocks_that_the_standby_has_polled_are_never_pushed()
    {
        Add(15);
        _time.Advance(TimeSpan.FromSeconds(61));
        Add(16);

        Assert.Equal([(16, 16)], _pushed);
    }

    [Fact]
    public void A_rewritten_slot_drops_the_held_blocks_and_the_next_block_goes_at_once()
    {
        Add(5);
        _groups.Add(3, new byte[1], mayWait: true);
        Add(2);

        Assert.Equal([(3, 1), (6, 1)], _pushed);
    }

    [Theory]
    [InlineData(BlockGroups.MaxBytes, true)]
    [InlineData(1, false)]
    public void A_large_or_urgent_block_takes_the_held_ones_with_it(int bytes, bool mayWait)
    {
        Add(2);
        _groups.Add(3, new byte[bytes], mayWait);

        Assert.Equal([(1, 3)], _pushed);
    }

    private void Add(int count)
    {
        for (var i = 0; i < count; i++)
        {
            _groups.Add(++_height, new byte[500], mayWait: true);
        }
    }
}
