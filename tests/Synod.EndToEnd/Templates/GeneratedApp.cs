using System.Diagnostics;
using System.Text.RegularExpressions;

namespace Synod.EndToEnd;

/// <summary>What <c>dotnet new synod</c> writes into an empty folder, on a computer that has the packages and no checkout.</summary>
internal sealed class GeneratedApp(PackageFeed feed) : IDisposable
{
    /// <summary>What the inbox of <see cref="ChangeGrain"/> adds to each message.</summary>
    public const string MarkOfChange = " (new)";

    private readonly Scratch _home = new();

    /// <summary>The folder in which commands run.</summary>
    public string Folder => Directory.CreateDirectory(_home["projects"]).FullName;

    public string Temp => Directory.CreateDirectory(_home["tmp"]).FullName;

    public string this[string path] => Path.Combine(Folder, path);

    /// <summary>Runs commands that install and use the template, for a new user without package sources.</summary>
    public async Task CreateAsync(string commands)
    {
        Directory.CreateDirectory(_home[".nuget/NuGet"]);
        _home.Write(".nuget/NuGet/NuGet.Config", "<configuration><packageSources><clear /></packageSources></configuration>");
        var start = Shell(commands.Replace("/path/to/packages", feed.Folder, StringComparison.Ordinal));
        start.Environment["DOTNET_CLI_HOME"] = _home.Root;
        await Tool.RunAsync(start);
    }

    /// <summary>Creates the application Shop in <see cref="Folder"/> itself, and copies the packages as its README says.</summary>
    public Task CreateShopAsync(string store) => CreateAsync(
        "dotnet new install Synod.Templates --add-source /path/to/packages "
        + $"&& dotnet new synod --name Shop --output . --store {store} --packages /outside/the/build && cp -r /path/to/packages packages");

    // Synod's packages, user secrets and Aspire's logs stay in the test's folder. Other packages come from the machine's sources.
    public ProcessStartInfo Shell(string command) => new("sh", ["-c", command])
    {
        WorkingDirectory = Folder,
        Environment =
        {
            ["NUGET_PACKAGES"] = _home["restored"],
            ["NUGET_FALLBACK_PACKAGES"] = Checkout.PackageFolder,
            ["APPDATA"] = _home.Root,
            ["TMPDIR"] = Temp,
        },
    };

    public Task<string> RunAsync(string command) => Tool.RunAsync(Shell(command));

    public void Edit(string path, string old, string replacement)
    {
        var text = File.ReadAllText(this[path]);
        Assert.Contains(old, text, StringComparison.Ordinal);
        File.WriteAllText(this[path], text.Replace(old, replacement, StringComparison.Ordinal));
    }

    /// <summary>Makes the next version of the application.</summary>
    public void ChangeGrain() => Edit("Shop.Silo/InboxGrain.cs", "{happened.Subject}", "{happened.Subject}" + MarkOfChange);

    /// <summary>Runs the commands of the Dockerfile's first stage.</summary>
    public async Task<AppImage> BuildImageAsync(string tag)
    {
        var image = new AppImage(await File.ReadAllTextAsync(this["Dockerfile"]), _home["image-" + tag]);
        var firstStage = image.Dockerfile.Split("\nFROM ")[0];
        foreach (Match run in Regex.Matches(firstStage, "^RUN (.+)$", RegexOptions.Multiline))
        {
            await RunAsync(run.Groups[1].Value.Replace("/source", Folder).Replace("/publish", image.Folder));
        }

        return image;
    }

    public void Dispose() => _home.Dispose();
}

/// <summary>The image of an application.</summary>
/// <param name="Folder">The files that it has in <c>/app</c>.</param>
internal sealed record AppImage(string Dockerfile, string Folder)
{
    /// <summary>Its entry point, as a local process.</summary>
    public ProcessStartInfo Run(params string[] arguments)
    {
        var start = new ProcessStartInfo("bash", [Path.Combine(Folder, "entrypoint.sh"), .. arguments]);
        start.Environment["PATH"] = $"{Path.Combine(Folder, "tools")}:{Environment.GetEnvironmentVariable("PATH")}";
        foreach (Match variable in Regex.Matches(Dockerfile, @"\b([A-Z]+_[A-Z_]+)=(\S*)"))
        {
            start.Environment[variable.Groups[1].Value] = variable.Groups[2].Value.Replace("/app/", Folder + "/");
        }

        return start;
    }
}
