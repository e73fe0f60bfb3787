using System.Diagnostics;
using System.Text.Json;

namespace Synod.Silo.Tests;

/// <summary>Bicep checks the templates against the types of Azure's resources. It reports a wrong property only as a warning.</summary>
[Trait("Tier", "Thorough")]
public sealed class TemplateTests
{
    private static readonly string Infra = Checkout.PathOf("infra");

    [FactIf(Has.Bicep)]
    public async Task All_templates_compile_without_a_warning()
    {
        using var scratch = new Scratch();
        var (exitCode, _, error) = await Tool.TryAsync(
            new ProcessStartInfo("bicep", ["build", "--pattern", "*.bicep", "--outdir", scratch.Root, "--no-restore"])
            {
                WorkingDirectory = Infra,
            });

        Assert.True(exitCode == 0 && error.Length == 0, error);
        Assert.Equal(Directory.GetFiles(Infra, "*.bicep").Length, Directory.GetFiles(scratch.Root, "*.json").Length);
    }

    [TheoryIf(Has.Bicep)]
    [Trait("Tier", "Long")]
    [InlineData("", "123", "false", 0)]
    [InlineData("4, 2,3", "234", "true", 5)]
    [InlineData("2,3,3", null, "false", 0)]
    [InlineData("1,2,3,4", null, "false", 0)]
    public async Task Each_listed_account_gets_the_role_for_the_note_of_backups_and_a_lock_unless_locks_are_off(
        string numbers, string? accounts, string deletionLocks, int locks)
    {
        using var scratch = new Scratch();
        var parameters = scratch.Write("main.bicepparam", $"""
            using '{Path.GetRelativePath(scratch.Root, Infra)}/main.bicep'
            param environmentName = 'bank'
            param location = 'westeurope'
            param principalId = 'deployer'
            param acceptorAccounts = 3
            param acceptorNumbers = '{numbers}'
            param deletionLocks = '{deletionLocks}'
            """);

        // A snapshot evaluates the templates without Azure.
        var (exitCode, _, error) = await Tool.TryAsync(new ProcessStartInfo(
            "bicep", ["snapshot", parameters, "--mode", "overwrite", "--subscription-id", $"{Guid.Empty}", "--location", "westeurope"]));

        if (accounts is null)
        {
            Assert.Contains("needs 3 different numbers", error, StringComparison.Ordinal);
            return;
        }

        Assert.True(exitCode == 0, error);
        using var snapshot = JsonDocument.Parse(await File.ReadAllTextAsync(scratch["main.snapshot.json"]));
        var resources = snapshot.RootElement.GetProperty("predictedResources").EnumerateArray();
        Assert.Equal(locks, resources.Count(resource => resource.GetRawText().Contains("CanNotDelete", StringComparison.Ordinal)));
        var roles = resources
            .Where(resource => resource.GetProperty("type").GetString() == "Microsoft.Authorization/roleAssignments")
            .Select(role => role.GetProperty("id").GetString()!).Where(id => id.Contains("SynodStore", StringComparison.Ordinal));
        Assert.Equal(accounts, string.Concat(roles.Select(id => id.Split("stsynod")[1][0]).Order()));
    }
}
