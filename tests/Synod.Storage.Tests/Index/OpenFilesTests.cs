using Synod.Engine.Ports;

namespace Synod.Index.Tests;

/// <summary>The files of an index when only a few may be open.</summary>
public sealed class OpenFilesTests : IDisposable
{
    private const int MaxOpen = 3;
    private const int Files = 12;

    private readonly Scratch _scratch = new();

    public OpenFilesTests() => Directory.CreateDirectory(_scratch["index"]);

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public void A_thousand_files_are_written_and_read_with_three_open()
    {
        var directory = Open();
        var files = Enumerable.Range(1, 1_000).Select(i => directory.Create(Name(i))).ToArray();

        for (var i = 0; i < files.Length; i++)
        {
            files[i].Write([(byte)i], 0);
            Assert.InRange(directory.OpenFiles.Count, 1, MaxOpen);
        }

        for (var i = 0; i < files.Length; i++)
        {
            Assert.Equal((byte)i, ReadByte(files[i], 0));
            files[i].Flush();
            files[i].Dispose();
        }

        Assert.Equal(0, directory.OpenFiles.Count);
    }

    [Fact]
    public void A_file_that_is_closed_for_another_while_it_is_used_is_opened_again()
    {
        const int Rounds = 2_000;
        var directory = Open();
        var files = Enumerable.Range(1, Files).Select(i => directory.Create(Name(i))).ToArray();

        // One thread for each file, and each file closed by the others all the time.
        Parallel.For(0, Files, new ParallelOptions { MaxDegreeOfParallelism = Files }, i =>
        {
            for (var round = 0; round < Rounds; round++)
            {
                files[i].Write([(byte)(round + i)], round);
                Assert.Equal((byte)(round + i), ReadByte(files[i], round));
            }
        });

        Assert.InRange(directory.OpenFiles.Count, 1, MaxOpen);
    }

    [Fact]
    public void A_file_that_was_used_stays_open_before_one_that_was_not()
    {
        var directory = Open();
        var files = Enumerable.Range(1, MaxOpen).Select(i => directory.Create(Name(i))).ToArray();
        files[0].Write([1], 0);

        using var another = directory.Create(Name(MaxOpen + 1));

        Assert.Equal([true, false, true], files.Select(file => file.Handle is not null));
    }

    [Fact]
    public void A_closed_file_that_another_process_has_deleted_is_no_damage()
    {
        var directory = Open();
        var file = directory.Create(Name(1));
        directory.OpenFiles.Close(file);
        directory.Delete(file.Name);

        var error = Assert.Throws<StoreException>(() => ReadByte(file, 0));

        Assert.Contains(file.Name.FileName, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_flush_that_failed_is_not_made_good_by_one_that_finds_nothing_to_write()
    {
        var failures = 1;
        var directory = Open(_ =>
        {
            if (failures-- > 0)
            {
                throw new IOException("the disk failed");
            }
        });
        var file = directory.Create(Name(1));
        file.Write([1, 2, 3], 0);
        Assert.Throws<StoreException>(file.Flush);

        // After a failed flush the kernel marks the pages clean. So the bytes must be written again before the next flush.
        var path = Path.Combine(_scratch["index"], file.Name.FileName);
        File.SetLastWriteTimeUtc(path, DateTime.UnixEpoch);
        file.Flush();

        Assert.NotEqual(DateTime.UnixEpoch, File.GetLastWriteTimeUtc(path));
        Assert.Equal([1, 2, 3], LiveFile.Read(path));
    }

    private static SegmentName Name(int number) => new(SegmentKind.Run, 1, 1, (uint)number);

    private static byte ReadByte(SegmentFile file, long offset)
    {
        Span<byte> read = stackalloc byte[1];
        Assert.Equal(1, file.Read(read, offset));
        return read[0];
    }

    private SegmentDirectory Open(Action<Microsoft.Win32.SafeHandles.SafeFileHandle>? flush = null) => new(
        _scratch["index"],
        new SipKey(1, 2),
        new SegmentOptions { MaxOpenFiles = MaxOpen, Sync = flush ?? (_ => { }) },
        "Delete it.");
}
