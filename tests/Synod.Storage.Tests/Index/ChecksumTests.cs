using System.Numerics;

namespace Synod.Index.Tests;

/// <summary>The checksum of a long buffer equals the one computed byte by byte.</summary>
public class ChecksumTests
{
    [Fact]
    public void Bytes_of_any_length_have_the_checksum_that_is_computed_byte_by_byte()
    {
        var random = new Random(1);
        foreach (var length in (int[])[.. Enumerable.Range(0, 40), 4_096, 70_001])
        {
            var bytes = new byte[length];
            random.NextBytes(bytes);
            var seed = (ulong)random.NextInt64();
            var crc = BitOperations.Crc32C(uint.MaxValue, seed);
            foreach (var b in bytes)
            {
                crc = BitOperations.Crc32C(crc, b);
            }

            var checksum = Checksum.Of(seed, bytes);
            Assert.Equal(~crc, checksum);
        }
    }
}
