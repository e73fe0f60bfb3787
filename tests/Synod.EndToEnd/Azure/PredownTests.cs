namespace Synod.Silo.Tests;

/// <summary>infra/predown.sh lets <c>azd down</c> go on only if azd would select this environment's deployment, or none.</summary>
[Trait("Tier", "Thorough")]
public sealed class PredownTests
{
    // The state, the name, the tags of the environment and the project, and the number of acceptors or the reason of a deployment.
    private const string Own = "Succeeded shop-1 shop app 3";
    private const string Production = "Succeeded shop-prod-2 shop-prod app 3";

    [TheoryIf(Has.Linux)]
    [InlineData(Production)]
    [InlineData("Failed workshop - - -")]
    [InlineData("Running shop-1 shop app 3", Production)]
    [InlineData("Succeeded shop-1 shop other-app 3", Production)]
    [InlineData("Succeeded shop-1 shop - -")]
    [InlineData("Succeeded shop-1 shop - 3", "Succeeded shop - - -")]
    public async Task An_environment_without_a_group_does_not_delete_that_of_another(params string[] deployments)
    {
        var (exitCode, _, error) = await RunAsync(hasGroup: false, deployments);

        Assert.Equal(1, exitCode);
        Assert.Contains("There is nothing to delete, since rg-shop does not exist.", error, StringComparison.Ordinal);
        Assert.Contains($"'{deployments[^1].Split(' ')[1]}'", error, StringComparison.Ordinal);
    }

    [TheoryIf(Has.Linux)]
    [InlineData(Production)]
    [InlineData("Succeeded bank-1 bank app 3")]
    [InlineData(Own, "Succeeded shop-3 shop - -")]
    public async Task A_group_that_azd_would_miss_is_left_to_az(params string[] deployments)
    {
        var (exitCode, _, error) = await RunAsync(hasGroup: true, deployments);

        Assert.Equal(1, exitCode);
        Assert.Contains("run 'az group delete --subscription subscription --name rg-shop'", error, StringComparison.Ordinal);
    }

    [TheoryIf(Has.Linux)]
    [InlineData(true, Own, Production)]
    [InlineData(true, "Failed shop-1 shop - 1", Production)]
    [InlineData(false, Own, Production)]
    [InlineData(false, Own, "Succeeded shop-3 shop app down", Production)]
    [InlineData(false, "Succeeded bank-1 bank app 3")]
    public async Task The_own_deployment_is_deleted_and_so_is_none(bool hasGroup, params string[] deployments)
    {
        var (exitCode, _, error) = await RunAsync(hasGroup, deployments);

        Assert.Equal((0, ""), (exitCode, error));
    }

    private static async Task<(int ExitCode, string Output, string Error)> RunAsync(bool hasGroup, string[] deployments)
    {
        await using var azure = new AzureSubscription();
        azure.Clone("id: shop-1", "shop");
        azure.ListedDeployments.AddRange(deployments);
        if (hasGroup)
        {
            azure.Groups["rg-shop"] = new() { Owner = "shop-1" };
        }

        return await azure.TryRunAsync("predown.sh");
    }
}
