namespace Synod.Storage.Memory.Tests;

public class MemoryStoreTests
{
    [Fact]
    public void Two_stores_share_neither_name_nor_key()
    {
        using MemoryStore one = new(), other = new(acceptors: 3);

        Assert.Equal((1, 3), (one.Acceptors.Count, other.Acceptors.Distinct().Count()));
        Assert.NotEqual(one.Origin, other.Origin);
        Assert.NotEqual(one.Signer.PublicKey.ToArray(), other.Signer.PublicKey.ToArray());
    }

    [Theory]
    [InlineData(2, null)]
    [InlineData(1, "two words")]
    public void Options_that_a_directory_refuses_are_refused(int acceptors, string? origin) =>
        Assert.Throws<ArgumentException>(() => new MemoryStore(acceptors, origin));
}
