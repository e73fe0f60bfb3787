using System.Runtime.Versioning;
using static Synod.Cli.Tests.Following;

namespace Synod.Cli.Tests;

/// <summary>Other users of the host cannot read the books.</summary>
[UnsupportedOSPlatform("windows")]
public sealed class OtherUsersTests : IDisposable
{
    // 755 in octal.
    private const UnixFileMode Usual = (UnixFileMode)0b111_101_101;

    private readonly Scratch _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [TheoryIf(Has.Linux)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_store_its_other_disks_its_backup_and_a_restored_copy_are_hidden(bool foldersExist)
    {
        string[] folders = [_scratch.Data, _scratch["two"], _scratch["three"], _scratch["backup"], _scratch["restored"]];
        foreach (var folder in foldersExist ? folders : [])
        {
            File.SetUnixFileMode(Directory.CreateDirectory(folder).FullName, Usual);
        }

        await FillAsync();
        await RunAsync("", $"restore {_scratch["backup"]} --data {_scratch["restored"]}");

        Assert.All(folders, AssertHidden);
    }

    [FactIf(Has.Linux)]
    public async Task The_next_start_and_backup_hide_what_an_older_version_left_and_keep_the_groups_rights()
    {
        await FillAsync();
        foreach (var path in Directory.GetFileSystemEntries(_scratch.Root, "*", SearchOption.AllDirectories))
        {
            File.SetUnixFileMode(path, Usual);
        }

        await (await RunningServer.StartCopyAsync(_scratch.Data)).DisposeAsync();
        await BackUpAsync();

        Assert.All([_scratch.Data, _scratch["two"], _scratch["three"], _scratch["backup"]], AssertHidden);
        Assert.True(File.GetUnixFileMode(_scratch.Data).HasFlag(UnixFileMode.GroupRead));
    }

    private static void AssertHidden(string folder)
    {
        var books = Directory.GetFiles(folder, "*", SearchOption.AllDirectories)
            .Where(file => File.ReadAllBytes(file).AsSpan().IndexOf("customers:42"u8) >= 0).ToArray();
        Assert.NotEmpty(books);
        Assert.DoesNotContain(books, file => File.GetUnixFileMode(file).HasFlag(UnixFileMode.OtherRead) && IsReachable(file));

        bool IsReachable(string path) => path == folder
            || (Path.GetDirectoryName(path)! is var parent && File.GetUnixFileMode(parent).HasFlag(UnixFileMode.OtherExecute)
                && IsReachable(parent));
    }

    private async Task FillAsync()
    {
        await using var server = await RunningServer.StartAsync(_scratch.Data);
        await server.OpenBankAsync();
        await RunAsync("", $"acceptors add --at {_scratch["two"]} --at {_scratch["three"]} --data {_scratch.Data}");
        await BackUpAsync();
        await server.StopAsync();
    }

    private Task<CliRun> BackUpAsync() => RunAsync("", $"backup --data {_scratch.Data} -o {_scratch["backup"]} --key-kept-elsewhere");
}
