using System.Diagnostics;
using System.Text.Json;

namespace Synod.Silo.Tests;

/// <summary>azd's first hooks on a computer that lacks the settings, with an <c>az</c> and an <c>azd</c> that are scripts.</summary>
[Trait("Tier", "Thorough")]
public sealed class KeptSettingsTests : IDisposable
{
    private static readonly string Infra = Checkout.PathOf("infra");

    private readonly Scratch _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [TheoryIf(Has.Linux)]
    [InlineData("preprovision.sh")]
    [InlineData("predeploy.sh")]
    public async Task A_hook_that_cannot_read_the_settings_fails(string hook)
    {
        var (exitCode, saved) = await RunAsync(hook, "[ $1 != deployment ]");

        Assert.Equal(1, exitCode);
        Assert.Empty(saved);
    }

    [FactIf(Has.Linux)]
    public async Task A_deployment_does_not_begin_without_the_hash_of_the_certificate() =>
        Assert.Equal(1, (await RunAsync("predeploy.sh", "true")).ExitCode);

    [TheoryIf(Has.Bicep)]
    [Trait("Tier", "Long")]
    [InlineData(@"case $* in *siloCount*) echo 5 ;; *Hash*) echo ab ;; *) printf '4\r\nbank\r\n5 * * * *\r\n900\r\nnew\r\n' ;; esac",
        "5|4|bank|5 * * * *|3300|new|ab")]
    [InlineData("case $* in *Hash*) echo ab ;; esac", "3|1|synod|0 * * * *|3300|ledgers|ab")]
    public async Task The_jobs_keep_their_settings_unless_a_variable_is_empty(string az, string expected)
    {
        var (exitCode, saved) = await RunAsync("predeploy.sh", az);
        string[] required =
        [
            "SERVICE_JOBS_IMAGE_NAME", "SYNOD_BACKUP_IDENTITY_NAME", "SYNOD_BLOBS", "SYNOD_STORE", "AZURE_ENV_NAME", "SYNOD_IDENTITY_NAME",
            "AZURE_CONTAINER_APPS_ENVIRONMENT_NAME", "AZURE_CONTAINER_REGISTRY_ENDPOINT",
        ];

        await Tool.RunAsync("env", [
            .. saved, .. required.Select(name => name + "=test"), "SYNOD_BACKUP_TIMEOUT=",
            "bicep", "build-params", Path.Combine(Infra, "jobs.bicepparam"), "--outfile", _scratch["jobs.json"], "--no-restore"]);

        using var json = JsonDocument.Parse(await File.ReadAllTextAsync(_scratch["jobs.json"]));
        var parameters = json.RootElement.GetProperty("parameters");
        string[] names = ["siloCount", "siloCpus", "serviceId", "backupCron", "backupTimeout", "backupFolder", "certificateHash"];
        Assert.Equal((0, expected), (exitCode, string.Join('|', names.Select(name => parameters.GetProperty(name).GetProperty("value")))));
    }

    private async Task<(int ExitCode, string[] Saved)> RunAsync(string hook, string az)
    {
        var saved = _scratch.Write("saved", "");
        var azd = _scratch.Write("azd", $"#!/bin/sh\necho \"$3=$4\" >>'{saved}'");
        await Tool.RunAsync("chmod", "+x", _scratch.Write("az", "#!/bin/sh\n[ $1 != group ] || exec echo false\n" + az), azd);
        var start = new ProcessStartInfo("sh", [Path.Combine(Infra, hook)]);
        start.Environment["PATH"] = $"{_scratch.Root}:{Environment.GetEnvironmentVariable("PATH")}";
        start.Environment["AZURE_SUBSCRIPTION_ID"] = start.Environment["AZURE_RESOURCE_GROUP"] = "test";
        start.Environment["AZURE_ENV_NAME"] = "bank";

        return ((await Tool.TryAsync(start)).ExitCode, await File.ReadAllLinesAsync(saved));
    }
}
