using System.Diagnostics;
using System.Net;
using System.Net.Http.Headers;
using Synod.Azurite;

namespace Synod.Silo.Tests;

/// <summary>The keys that <c>azd</c> makes for a new environment, by infra/signing-key.sh, with a vault that is a folder.</summary>
[Trait("Tier", "Thorough")]
public sealed class FirstKeyTests : IDisposable
{
    private const string Az = """
        #!/bin/sh
        # With the line ends of a Windows az under WSL.
        case "$*" in *"--subscription test"*) verb=$3 ;; *) exit 1 ;; esac
        [ "$verb" = list ] && ls "$VAULT" | sed 's/$/\r/' && exit
        while [ $# -gt 0 ]; do
          case "$1" in --name) name=$2 ;; --file) file=$2 ;; esac
          shift
        done
        [ "$verb" = show ] && printf '%s\r\n' "$(cat "$VAULT/$name")" && exit
        cp "$file" "$VAULT/$name"
        """;

    private const string Azd = """
        #!/bin/sh
        printf %s "$4" >"$VAULT/../$3"
        """;

    private readonly Scratch _scratch = new();

    private string Vault => _scratch["vault"];

    private string Hash => _scratch["SYNOD_FIRST_KEY"];

    public void Dispose() => _scratch.Dispose();

    [FactIf(Has.Azurite)]
    [Trait("Tier", "Long")]
    public async Task A_new_environment_is_locked_and_its_deployer_has_the_key()
    {
        await RunHookAsync();
        var key = await File.ReadAllTextAsync(Path.Combine(Vault, "first-key"));
        await RunHookAsync();
        Assert.Equal(key, await File.ReadAllTextAsync(Path.Combine(Vault, "first-key")));

        Assert.Equal("10m", await File.ReadAllTextAsync(_scratch["SYNOD_SLEEP_AFTER"]));

        await using var azurite = await AzuriteServer.StartAsync();
        await using var silo = await SiloProcess.StartAsync(
            azurite.ConnectionString, Path.Combine(Vault, "signing-key"), "--alone", "--first-key", await File.ReadAllTextAsync(Hash));
        using var http = new HttpClient { BaseAddress = new Uri(silo.Url) };
        Assert.Equal(HttpStatusCode.Unauthorized, (await http.GetAsync("/v1/keys")).StatusCode);
        http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", key);
        Assert.Contains("\"first\"", await http.GetStringAsync("/v1/keys"), StringComparison.Ordinal);
    }

    [FactIf(Has.Linux)]
    public async Task An_environment_that_has_a_signing_key_stays_as_it_is()
    {
        Directory.CreateDirectory(Vault);
        await File.WriteAllTextAsync(Path.Combine(Vault, "signing-key"), "old");
        await RunHookAsync();
        Assert.Equal(["signing-key"], Directory.GetFiles(Vault).Select(Path.GetFileName));
        Assert.False(File.Exists(Hash));
    }

    [FactIf(Has.Linux)]
    public async Task A_new_clone_gets_the_hash_of_the_first_key_in_the_vault()
    {
        await RunHookAsync();
        var hash = await File.ReadAllTextAsync(Hash);
        File.Delete(Hash);
        await RunHookAsync();
        Assert.Equal(hash, await File.ReadAllTextAsync(Hash));
    }

    private async Task RunHookAsync()
    {
        Directory.CreateDirectory(Vault);
        foreach (var (name, text) in new[] { ("az", Az), ("azd", Azd) })
        {
            var program = Path.Combine(Directory.CreateDirectory(_scratch["bin"]).FullName, name);
            await File.WriteAllTextAsync(program, text);
            if (!OperatingSystem.IsWindows())
            {
                File.SetUnixFileMode(program, UnixFileMode.UserRead | UnixFileMode.UserExecute | UnixFileMode.UserWrite);
            }
        }

        var start = new ProcessStartInfo("sh", [Path.Combine(Checkout.Root, "infra", "signing-key.sh")]);
        start.Environment["PATH"] = $"{_scratch["bin"]}:{Environment.GetEnvironmentVariable("PATH")}";
        start.Environment["VAULT"] = Vault;
        start.Environment["AZURE_KEY_VAULT_NAME"] = "kv-test";
        start.Environment["AZURE_ENV_NAME"] = start.Environment["AZURE_SUBSCRIPTION_ID"] = "test";
        using var hook = Process.Start(start)!;
        await hook.WaitForExitAsync();
        Assert.Equal(0, hook.ExitCode);
    }
}
