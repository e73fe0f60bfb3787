using System.Diagnostics;
using System.Formats.Tar;
using System.IO.Compression;
using System.Text.Json;

namespace Synod.EndToEnd;

/// <summary>The container images, as far as they can be tested without a container engine.</summary>
[Trait("Tier", "Thorough")]
public class ImageTests
{
    [FactIf(Has.Linux)]
    [Trait("Tier", "Long")]
    public async Task The_image_has_a_server_that_serves()
    {
        using var scratch = new Scratch();
        await using var registry = await BaseImageRegistry.StartAsync();
        var archive = Path.Combine(scratch.Root, "synod.tar.gz");
        await PublishAsync(registry.Image, archive);

        var image = Path.Combine(scratch.Root, "image");
        await ExtractAsync(archive, image);
        using var manifest = JsonDocument.Parse(await File.ReadAllTextAsync(Path.Combine(image, "manifest.json")));
        var about = manifest.RootElement[0];
        using var settings = JsonDocument.Parse(
            await File.ReadAllTextAsync(Path.Combine(image, about.GetProperty("Config").GetString()!)));
        var run = settings.RootElement.GetProperty("config");
        var files = Path.Combine(scratch.Root, "files");
        foreach (var layer in about.GetProperty("Layers").EnumerateArray())
        {
            await ExtractAsync(Path.Combine(image, layer.GetString()!), files);
        }

        Assert.Equal("synod:latest", about.GetProperty("RepoTags")[0].GetString());
        Assert.Equal(["dotnet", "/app/Synod.Server.dll"], TextsOf(run, "Entrypoint"));
        Assert.Equal(["--urls", "http://0.0.0.0:8080", "--data", "/home/app/data"], TextsOf(run, "Cmd"));
        await using var server = await ServerProcess.StartProgramAsync(
            Path.Combine(files, "app", "Synod.Server.dll"), "Listening on ", "--urls", "http://127.0.0.1:0", "--data", scratch.Data);
        Assert.Equal(0, await server.StopAsync());
    }

    [TheoryIf(Has.Linux)]
    [InlineData("", "silo")]
    [InlineData("--store x --alone", "silo --store x --alone")]
    [InlineData("@options", "silo @options")]
    [InlineData("--version", "--version")]
    [InlineData("acceptors replace 2", "acceptors replace 2")]
    [InlineData("serve --first-key @hash", "serve --first-key @hash --urls http://0.0.0.0:8080")]
    [InlineData("serve --urls=http://[::]:1", "serve --urls=http://[::]:1")]
    public async Task The_image_of_the_Dockerfile_runs_a_silo_unless_a_command_comes_first(string arguments, string expected)
    {
        using var scratch = new Scratch();
        await Tool.RunAsync("chmod", "+x", scratch.Write("synod", "#!/bin/sh\nprintf %s \"$*\""));
        var entry = Checkout.PathOf("infra/entrypoint.sh");
        var start = new ProcessStartInfo("bash", [entry, .. arguments.Split(' ', StringSplitOptions.RemoveEmptyEntries)])
        {
            Environment = { ["PATH"] = scratch.Root, ["SYNOD_URLS"] = "http://0.0.0.0:8080" },
        };

        Assert.Equal(expected, await Tool.RunAsync(start));
    }

    [TheoryIf(Has.Linux)]
    [InlineData("silo", "", "0")]
    [InlineData("serve", "", "0")]
    [InlineData("serve", "64", "64")]
    [InlineData("health", "", "")]
    public async Task Only_servers_and_silos_of_the_image_count_calls_from_their_start(string command, string given, string expected)
    {
        using var scratch = new Scratch();
        await Tool.RunAsync("chmod", "+x", scratch.Write("synod", "#!/bin/sh\nprintf %s \"$DOTNET_TC_CallCountingDelayMs\""));
        var start = new ProcessStartInfo("bash", [Checkout.PathOf("infra/entrypoint.sh"), command])
        {
            Environment = { ["PATH"] = scratch.Root, ["DOTNET_TC_CallCountingDelayMs"] = given },
        };

        Assert.Equal(expected, await Tool.RunAsync(start));
    }

    [TheoryIf(Has.Linux)]
    [InlineData("", "application ")]
    [InlineData("silo --store x", "application --store x")]
    [InlineData("backup --store x", "synod backup --store x")]
    public async Task The_image_of_an_application_runs_its_own_silo_and_synod_for_the_jobs(string arguments, string expected)
    {
        using var scratch = new Scratch();
        const string Program = "#!/bin/sh\nprintf %s \"${0##*/} $*\"";
        await Tool.RunAsync("chmod", "+x", scratch.Write("synod", Program), scratch.Write("application", Program));
        var entry = Checkout.PathOf("infra/entrypoint.sh");
        var start = new ProcessStartInfo("bash", [entry, .. arguments.Split(' ', StringSplitOptions.RemoveEmptyEntries)])
        {
            Environment = { ["PATH"] = scratch.Root, ["SILO_PROGRAM"] = scratch["application"] },
        };

        Assert.Equal(expected, await Tool.RunAsync(start));
    }

    private static string[] TextsOf(JsonElement settings, string name) =>
        [.. settings.GetProperty(name).EnumerateArray().Select(text => text.GetString()!)];

    private static Task<string> PublishAsync(string baseImage, string archive) => Tool.RunAsync(
        "dotnet", "publish", Checkout.PathOf("src/Synod.Server"), "--no-build", "-c", Checkout.Configuration,
        "-t:PublishContainer", "-p:ContainerBaseImage=" + baseImage, "-p:ContainerArchiveOutputPath=" + archive);

    private static async Task ExtractAsync(string archive, string folder)
    {
        Directory.CreateDirectory(folder);
        await using var file = File.OpenRead(archive);
        var isCompressed = file.ReadByte() == 0x1F;
        file.Position = 0;
        await using Stream bytes = isCompressed ? new GZipStream(file, CompressionMode.Decompress) : file;
        await TarFile.ExtractToDirectoryAsync(bytes, folder, overwriteFiles: true);
    }
}
