using System.Diagnostics;
using System.Net;
using System.Net.Http.Headers;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Runtime.Messaging;
using Synod.Client;
using Synod.Orleans;

namespace Synod.Silo.Tests;

/// <summary>The keys that <c>azd</c> makes for a new environment, by infra/signing-key.sh, with a vault that is a folder.</summary>
[Trait("Tier", "Thorough")]
public sealed class FirstKeyTests : IDisposable
{
    private const string Az = """
        #!/bin/sh
        # Like a Windows az under WSL, it prints carriage returns and finds no absolute path.
        case "$*" in *"--subscription test"*) verb=$3 ;; *) exit 1 ;; esac
        [ "$verb" = list ] && ls "$VAULT" | sed 's/$/\r/' && exit
        while [ $# -gt 0 ]; do
          case "$1" in --name) name=$2 ;; --file) file=$2 ;; esac
          shift
        done
        [ "$verb" = show ] && printf '%s\r\n' "$(cat "$VAULT/$name")" && exit
        case $file in /*) exit 1 ;; esac
        cp "$file" "$VAULT/$name"
        """;

    private const string Azd = """
        #!/bin/sh
        printf %s "$4" >"$VAULT/../$3"
        """;

    private readonly Scratch _scratch = new();

    private string Vault => _scratch["vault"];

    private string Clone => _scratch["My Projects"];

    private string Hash => _scratch["SYNOD_FIRST_KEY"];

    private string CertificateHash => _scratch["SYNOD_CERTIFICATE_HASH"];

    public void Dispose() => _scratch.Dispose();

    [FactIf(Has.Azurite)]
    [Trait("Tier", "Long")]
    [Trait("Store", "Any")]
    public async Task A_new_environment_is_locked_and_its_deployer_has_the_key()
    {
        await RunHookAsync();
        var key = await File.ReadAllTextAsync(Path.Combine(Vault, "first-key"));
        await RunHookAsync();
        Assert.Equal(key, await File.ReadAllTextAsync(Path.Combine(Vault, "first-key")));

        Assert.Equal("10m", await File.ReadAllTextAsync(_scratch["SYNOD_SLEEP_AFTER"]));

        await using var tables = await TableServer.StartAsync();
        await using var silo = await SiloProcess.StartAsync(
            tables.ConnectionString, Path.Combine(Vault, "signing-key"), "--alone", "--first-key", await File.ReadAllTextAsync(Hash));
        using var http = new HttpClient { BaseAddress = new Uri(silo.Url) };
        Assert.Equal(HttpStatusCode.Unauthorized, (await http.GetAsync("/v1/keys")).StatusCode);
        http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", key);
        Assert.Contains("\"first\"", await http.GetStringAsync("/v1/keys"), StringComparison.Ordinal);
    }

    [FactIf(Has.Azurite)]
    [Trait("Tier", "Long")]
    public async Task A_client_app_sends_its_key_only_to_silos_with_the_certificate_of_the_vault()
    {
        await RunHookAsync();
        var key = await File.ReadAllTextAsync(Path.Combine(Vault, "first-key"));
        var hash = await File.ReadAllTextAsync(CertificateHash);
        var other = new string('0', hash.Length);
        await using var tables = await TableServer.StartAsync();
        await using var silo = await SiloProcess.StartAsync(
            tables.ConnectionString, Path.Combine(Vault, "signing-key"),
            "--first-key", await File.ReadAllTextAsync(Hash), "--certificate", Path.Combine(Vault, "gateway-certificate"));

        await CallAsync(cluster => cluster.Gateways = [$"{hash}@{silo.Gateway}"]);
        await CallAsync(cluster => (cluster.Gateways, cluster.CertificateHashes) = ([silo.Gateway], [other, hash.ToUpperInvariant()]));
        await AssertFailsAsync(cluster => cluster.Gateways = [silo.Gateway]);
        await AssertFailsAsync(cluster => cluster.Gateways = [$"{other}@{silo.Gateway}"]);
        await AssertFailsAsync(cluster =>
        {
            cluster.Gateways = [$"{hash}@{silo.Gateway}"];
            cluster.ValidateCertificate = (_, _, _, _) => false;
        });

        Task AssertFailsAsync(Action<SynodClusterOptions> connect) => Assert.ThrowsAsync<ConnectionFailedException>(
            () => CallAsync(connect + (cluster => cluster.StartTimeout = TimeSpan.Zero)));

        async Task CallAsync(Action<SynodClusterOptions> connect)
        {
            using var app = new HostBuilder().UseOrleansClient(client => client.UseSynod(connect + (cluster => cluster.Key = key))).Build();
            await app.StartAsync();
            Assert.Equal("first", (await app.Services.GetRequiredService<ISynodClient>().ReadCallerAsync()).Name);
            await app.StopAsync();
        }
    }

    [FactIf(Has.Linux)]
    public async Task An_environment_that_has_a_signing_key_gets_only_a_certificate()
    {
        Directory.CreateDirectory(Vault);
        await File.WriteAllTextAsync(Path.Combine(Vault, "signing-key"), "old");
        await RunHookAsync();
        Assert.Equal(["gateway-certificate", "signing-key"], Directory.GetFiles(Vault).Select(Path.GetFileName).Order());
        Assert.Equal("old", await File.ReadAllTextAsync(Path.Combine(Vault, "signing-key")));
        Assert.False(File.Exists(Hash));
    }

    [TheoryIf(Has.Linux)]
    [InlineData("SYNOD_FIRST_KEY")]
    [InlineData("SYNOD_CERTIFICATE_HASH")]
    public async Task A_new_clone_gets_the_hashes_of_the_secrets_in_the_vault(string variable)
    {
        await RunHookAsync();
        var hash = await File.ReadAllTextAsync(_scratch[variable]);
        File.Delete(_scratch[variable]);
        await RunHookAsync();
        Assert.Equal(hash, await File.ReadAllTextAsync(_scratch[variable]));
    }

    [FactIf(Has.Linux)]
    public async Task The_hook_leaves_no_key_in_the_clone()
    {
        await RunHookAsync();
        Assert.True(File.Exists(Path.Combine(Vault, "signing-key")));
        Assert.Empty(Directory.GetFileSystemEntries(Path.Combine(Clone, ".azure")));
    }

    [FactIf(Has.Linux)]
    public async Task A_new_environment_warns_of_an_old_backup()
    {
        await RunHookAsync();
        Assert.Equal("3h", await File.ReadAllTextAsync(_scratch["SYNOD_WARN_BACKUP_AGE"]));
    }

    [FactIf(Has.Linux)]
    public async Task A_schedule_of_its_own_gets_no_default_age_for_backups()
    {
        await RunHookAsync(backupCron: "0 3 * * *");
        Assert.False(File.Exists(_scratch["SYNOD_WARN_BACKUP_AGE"]));
    }

    private async Task RunHookAsync(string backupCron = "")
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

        const string script = "infra/signing-key.sh";
        Directory.CreateDirectory(Path.Combine(Clone, "infra"));
        File.Copy(Checkout.PathOf(script), Path.Combine(Clone, script), overwrite: true);
        var start = new ProcessStartInfo("sh", [script]) { WorkingDirectory = Clone };
        start.Environment["SYNOD_BACKUP_CRON"] = backupCron;
        start.Environment["PATH"] = $"{_scratch["bin"]}:{Environment.GetEnvironmentVariable("PATH")}";
        start.Environment["VAULT"] = Vault;
        start.Environment["AZURE_KEY_VAULT_NAME"] = "kv-test";
        start.Environment["AZURE_ENV_NAME"] = start.Environment["AZURE_SUBSCRIPTION_ID"] = "test";
        using var hook = Process.Start(start)!;
        await hook.WaitForExitAsync();
        Assert.Equal(0, hook.ExitCode);
    }
}
