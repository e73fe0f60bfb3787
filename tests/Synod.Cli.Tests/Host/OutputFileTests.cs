using System.Diagnostics;
using System.IO.Pipes;
using System.Runtime.Versioning;

namespace Synod.Cli.Tests;

public sealed class OutputFileTests : IDisposable
{
    private readonly Scratch _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void An_older_file_stays_until_the_new_one_is_whole_and_for_good_if_that_never_is()
    {
        var path = _directory.Write("file", "old");
        using (var file = OutputFile.Create(path))
        {
            file.Stream.Write("new"u8);
            file.Stream.Flush();
            Assert.Equal("old", File.ReadAllText(path));
        }

        Assert.Equal("old", File.ReadAllText(path));
        Write(path);
        Assert.Equal("new", File.ReadAllText(path));
        Assert.Equal([path], Directory.EnumerateFileSystemEntries(_directory.Root));
    }

    [TheoryIf(Has.Unix)]
    [InlineData("old")]
    [InlineData("missing")]
    public void A_link_stays_a_link_and_its_file_is_written(string target)
    {
        _directory.Write("old", "old");
        File.CreateSymbolicLink(_directory["link"], target);

        Write(_directory["link"]);

        Assert.Equal(target, new FileInfo(_directory["link"]).LinkTarget);
        Assert.Equal("new", File.ReadAllText(_directory[target]));
    }

    [FactIf(Has.Unix)]
    [UnsupportedOSPlatform("windows")]
    public void A_file_keeps_its_mode()
    {
        const UnixFileMode Mode = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupWrite | UnixFileMode.OtherWrite;
        var path = _directory.Write("file", "old");
        File.SetUnixFileMode(path, Mode);

        Write(path);

        Assert.Equal(Mode, File.GetUnixFileMode(path));
    }

    [FactIf(Has.Linux | Has.Root)]
    [Trait("Tier", "Thorough")]
    public async Task A_file_of_somebody_else_stays_his()
    {
        var path = _directory.Write("file", "old and longer");
        using var giving = Process.Start("chown", ["12345:12345", path]);
        await giving.WaitForExitAsync();

        Write(path);

        Assert.Equal("12345:12345", FileStatus.Of(path)!.Owner);
        Assert.Equal("new", await File.ReadAllTextAsync(path));
        Assert.Equal([path], Directory.EnumerateFileSystemEntries(_directory.Root));
    }

    [FactIf(Has.Unix)]
    public void A_pipe_is_written_and_never_replaced()
    {
        using var pipe = new AnonymousPipeServerStream(PipeDirection.In);
        var name = "/dev/fd/" + pipe.GetClientHandleAsString();
        using (var file = OutputFile.Create(name))
        {
            Assert.False(file.Replaces);
            file.Stream.Write("new"u8);
            file.Complete();
        }

        var read = new byte[3];
        pipe.ReadExactly(read);
        Assert.Equal("new"u8, read);
    }

    [FactIf(Has.Unix)]
    public void Without_the_systems_help_a_file_is_known_by_its_full_name()
    {
        var path = _directory.Write("file", "");
        File.CreateSymbolicLink(_directory["link"], "file");

        Assert.Equal(FileStatus.OfName(path), FileStatus.OfName(_directory["link"]));
        Assert.Equal(FileStatus.OfName(path), FileStatus.OfName(_directory["./nowhere/../file"]));
        Assert.NotEqual(FileStatus.OfName(path), FileStatus.OfName(_directory.Write("other", "")));
        Assert.Null(FileStatus.OfName(_directory["missing"]));
    }

    private static void Write(string path)
    {
        using var file = OutputFile.Create(path);
        file.Stream.Write("new"u8);
        file.Complete();
    }
}
