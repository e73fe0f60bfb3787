using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Text;

namespace Synod.Hosting.Tests;

/// <summary>A service's output while its reader is stalled, and when the reader resumes.</summary>
[SuppressMessage("Reliability", "CA1001", Justification = "The writer's thread may wait for them after its test has ended.")]
public sealed class BackgroundWriterTests
{
    private const int Everything = 100;

    private readonly ConcurrentQueue<string> _read = new();
    private readonly SemaphoreSlim _reader = new(0);
    private readonly SemaphoreSlim _begun = new(0);

    [Fact]
    public async Task Writers_never_wait_and_dropped_messages_are_counted_in_their_place()
    {
        using var writer = Writer(maxWaitingChars: 8);
        writer.Write("a\n");
        await BegunAsync(1);

        // Nobody reads: "a" is being written, two lines wait, and there is no room for the others.
        foreach (var line in new[] { "bbb\n", "ccc\n", "ddd\n", "eee\n", "fff\n" })
        {
            writer.Write(line);
        }

        _reader.Release(3);
        await BegunAsync(3);
        writer.Write("g\n");
        _reader.Release(Everything);
        writer.End(Timeout.InfiniteTimeSpan);

        Assert.Equal(["a\n", "bbb\n", "ccc\n", "3 message(s) were dropped here, because the output was not being read.\n", "g\n"], _read);
    }

    [Fact]
    public void The_end_does_not_wait_for_a_reader_who_does_not_read()
    {
        using var writer = Writer();
        writer.Write("a\n");
        writer.Write("b\n");

        writer.End(TimeSpan.Zero);
        writer.Write("c\n");

        Assert.Empty(_read);
        _reader.Release(Everything);
    }

    [Fact]
    public void Lines_are_written_whole_however_they_come_and_the_last_one_too()
    {
        _reader.Release(Everything);
        using var writer = Writer();

        writer.Write("Listen");
        writer.Write("ing ");
        writer.Write('h');
        writer.Write("ere\nand there");
        writer.End(Timeout.InfiniteTimeSpan);

        Assert.Equal(["Listening here\n", "and there"], _read);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_reader_that_is_gone_or_a_full_heap_ends_nothing(bool isHeapFull)
    {
        var attempts = 0;
        using var writer = new BackgroundWriter(
            _ =>
            {
                attempts++;
                throw isHeapFull ? new InsufficientMemoryException() : new IOException("broken pipe");
            },
            Encoding.UTF8);

        writer.Write("a\n");
        writer.Write("b\n");
        writer.End(Timeout.InfiniteTimeSpan);

        Assert.Equal(2, attempts);
    }

    private BackgroundWriter Writer(int maxWaitingChars = 1_000) => new(
        bytes =>
        {
            _begun.Release();
            _reader.Wait();
            _read.Enqueue(Encoding.UTF8.GetString(bytes));
        },
        Encoding.UTF8,
        maxWaitingChars)
    {
        NewLine = "\n",
    };

    private async Task BegunAsync(int writes)
    {
        for (var i = 0; i < writes; i++)
        {
            await _begun.WaitAsync();
        }
    }
}
