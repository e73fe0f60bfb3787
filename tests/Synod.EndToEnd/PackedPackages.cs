using System.Diagnostics;

namespace Synod.EndToEnd;

/// <summary>A folder outside of the checkout whose only package source has Synod's packages.</summary>
public sealed class PackedPackages(PackageFeed feed) : IAsyncLifetime, IDisposable
{
    private readonly Scratch _scratch = new();

    public string this[string name] => _scratch[name];

    public async Task InitializeAsync()
    {
        // The build has restored their dependencies on this machine. These packages themselves do not stay on it.
        await File.WriteAllTextAsync(_scratch["nuget.config"], $"""
            <configuration>
              <config><add key="globalPackagesFolder" value="restored" /></config>
              <fallbackPackageFolders><clear /><add key="machine" value="{Checkout.PackageFolder}" /></fallbackPackageFolders>
              <packageSources><clear /><add key="synod" value="{feed.Folder}" /></packageSources>
            </configuration>
            """);
    }

    /// <summary>Copies the sources of a sample into a folder of the same name.</summary>
    public void CopySample(string name)
    {
        var sample = Checkout.PathOf($"samples/{name}");
        var files = Directory.EnumerateFiles(sample, "*", SearchOption.AllDirectories).Select(file => Path.GetRelativePath(sample, file));
        foreach (var file in files.Where(file => !file.Split(Path.DirectorySeparatorChar).Any(part => part is "bin" or "obj" or "data")))
        {
            var copy = _scratch[Path.Combine(name, file)];
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(Path.Combine(sample, file), copy);
        }
    }

    /// <summary>Runs a program in the folder. It must succeed.</summary>
    /// <returns>Its output.</returns>
    public async Task<string> RunAsync(string program, params string[] arguments)
    {
        using var process = Process.Start(new ProcessStartInfo(program, arguments)
        {
            WorkingDirectory = _scratch.Root,
            Environment = { ["ASPNETCORE_URLS"] = "http://127.0.0.1:0" },
            RedirectStandardOutput = true,
        })!;
        var output = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        Assert.True(process.ExitCode == 0, output);
        return output;
    }

    public Task DisposeAsync() => Task.CompletedTask;

    public void Dispose() => _scratch.Dispose();
}
