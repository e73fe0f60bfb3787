using System.Security.Cryptography;

namespace Synod.EndToEnd;

[Trait("Tier", "Long")]
public sealed class StartupProfileTests : IDisposable
{
    private readonly Scratch _scratch = new();

    private string Folder => Path.Combine(_scratch.Data, "startup");

    private string Profile => Path.Combine(Folder, "methods.profile");

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public async Task A_torn_or_foreign_profile_is_replaced()
    {
        await ServeAsync();
        var recorded = ReadWhole();
        var noise = new byte[recorded.Length];
        new Random(1).NextBytes(noise);
        byte[][] others = [[], recorded[..1000], [.. recorded[..1000], .. noise], [.. noise, .. SHA256.HashData(noise)]];

        foreach (var other in others)
        {
            await File.WriteAllBytesAsync(Profile, other);
            await ServeAsync();
            Assert.NotEqual(other, ReadWhole());
        }
    }

    [Fact]
    public async Task A_server_runs_where_it_cannot_write_the_profile()
    {
        await ServeAsync();

        // Permissions would not stop root.
        Directory.Delete(Folder, recursive: true);
        await File.WriteAllTextAsync(Folder, "mine");
        await ServeAsync();

        Assert.Equal("mine", await File.ReadAllTextAsync(Folder));
    }

    [Fact]
    public async Task A_refused_start_leaves_no_profile()
    {
        Directory.CreateDirectory(_scratch.Data);

        var (exitCode, _) = await ServerProcess.RunToEndAsync(_scratch.Data, "--must-exist");

        Assert.Equal(1, exitCode);
        Assert.Empty(Directory.GetFileSystemEntries(_scratch.Data));
    }

    private async Task ServeAsync()
    {
        await using var server = await ServerProcess.StartAsync(_scratch.Data);
        Assert.Equal(0, await server.StopAsync());
    }

    private byte[] ReadWhole()
    {
        Assert.Equal([Profile], Directory.GetFiles(Folder));
        var stored = File.ReadAllBytes(Profile);
        Assert.Equal(SHA256.HashData(stored.AsSpan(..^32)), stored[^32..]);
        return stored;
    }
}
