using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using System.IO.Pipelines;
using Microsoft.AspNetCore.Connections;

namespace Synod.Grains.Tests;

/// <summary>The heap runs out while a silo writes a message to a connection.</summary>
public class WholeMessagesTests
{
    [Fact]
    public async Task Nothing_is_sent_after_half_a_message()
    {
        using var heap = new Heap();
        var pipe = new Pipe(new PipeOptions(heap));
        var output = new WholeMessages.GuardedPipe(new Ends(pipe.Reader, pipe.Writer)).Output;
        output.Write("whole"u8);
        await output.FlushAsync();

        heap.IsFull = true;
        Assert.Throws<OutOfMemoryException>(() => output.Write(new byte[1 << 20]));
        heap.IsFull = false;

        Assert.Throws<ConnectionAbortedException>(() => output.Write("next"u8));
        await Assert.ThrowsAsync<ConnectionAbortedException>(async () => await output.FlushAsync());
        Assert.Equal("whole"u8.ToArray(), (await pipe.Reader.ReadAsync()).Buffer.ToArray());
    }

    private sealed record Ends(PipeReader Input, PipeWriter Output) : IDuplexPipe;

    private sealed class Heap : MemoryPool<byte>
    {
        public bool IsFull { get; set; }

        public override int MaxBufferSize => int.MaxValue;

        [SuppressMessage("Usage", "CA2201", Justification = "It stands for the runtime's own exception.")]
        public override IMemoryOwner<byte> Rent(int minBufferSize = -1) =>
            IsFull ? throw new OutOfMemoryException() : Shared.Rent(minBufferSize);

        protected override void Dispose(bool disposing)
        {
            // The buffers belong to the shared pool.
        }
    }
}
