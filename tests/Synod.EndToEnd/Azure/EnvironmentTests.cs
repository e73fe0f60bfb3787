namespace Synod.Silo.Tests;

/// <summary>The life of an environment, from its first deployment to its deletion, and other applications in its subscription.</summary>
[Trait("Tier", "Long")]
public sealed class EnvironmentTests
{
    // What version 1.10 derives from the test's subscription, environment and region. Another one would abandon deployed accounts.
    private const string Token = "brbfdr2qv3d7w";
    private const string Shop = "id: shop-1";
    private const string Provisioning = "Succeeded bank-1 bank app 3";

    private static readonly string[] InTurn = ["stop 0", "start 0", "stop 1", "start 1", "stop 2", "start 2"];

    [FactIf(Has.Bicep)]
    public async Task A_first_deployment_has_three_acceptors_and_locks_and_a_second_one_from_a_new_clone_keeps_them()
    {
        await using var azure = Open();
        await azure.ProvisionAsync();
        await azure.DeployAsync("1");

        var group = azure.Groups["rg-bank"];
        Assert.Equal("shop-1", group.Owner);
        Assert.Equal(Named("kv-", "stbackup", "stgrains", "stsynod1", "stsynod2", "stsynod3"), group.Locked);
        Assert.Equal(["start 0", "stop 0", "start 0", "start 1", "start 2"], azure.Events);
        var store = azure.Deployments["silo-0"]["store"];
        Assert.Equal(3, store.Split(' ').Length);

        azure.Clone(Shop, "bank");
        azure.SecretVersions["login"] = "2";
        await azure.ProvisionAsync();
        await azure.DeployAsync("2");

        Assert.Equal(InTurn, azure.Events);
        Assert.All(azure.Deployments.Values, silo => Assert.Equal(store, silo["store"]));
        Assert.Equal(
            [
                "https://kv.vault.test/secrets/signing-key/1", "https://kv.vault.test/secrets/gateway-certificate/1",
                "https://kv.vault.test/secrets/login/2",
            ],
            await azure.ReadSecretUrlsAsync("silo-2"));
    }

    [FactIf(Has.Bicep)]
    public async Task A_recovered_group_is_provisioned_again_but_no_lost_account_is_recreated_unasked()
    {
        await using var azure = Open();
        await azure.ProvisionAsync();
        var lost = azure.Groups["rg-bank"];

        var group = azure.Groups["rg-bank"] = new() { Owner = "shop-1" };
        group.Accounts.UnionWith(Named("stsynod1", "stsynod2", "stsynod3"));
        await AssertRefusedAsync(azure, "preprovision.sh", $"no longer in rg-bank: stbackup{Token},stgrains{Token}.");
        group.Accounts.Add("stgrains" + Token);
        await AssertRefusedAsync(azure, "preprovision.sh", $"'azd env set SYNOD_RECREATE_ACCOUNTS stbackup{Token}'");
        azure.Settings["SYNOD_RECREATE_ACCOUNTS"] = "stbackup" + Token;
        await azure.ProvisionAsync();

        Assert.Equal(lost.Accounts, group.Accounts);
        Assert.Equal(lost.Locked, group.Locked);
        Assert.Equal("", azure.Settings["SYNOD_RECREATE_ACCOUNTS"]);
    }

    [FactIf(Has.Bicep)]
    public async Task An_environment_of_1_10_keeps_its_one_acceptor_and_gets_the_tag_and_the_locks()
    {
        await using var azure = await OpenEnvironmentOf110Async();
        var group = azure.Groups["rg-bank"];
        string[] accounts = [.. group.Accounts];

        // In 1.10 an empty variable meant one account, and false was the default.
        (azure.Settings["SYNOD_ACCEPTOR_ACCOUNTS"], azure.Settings["SYNOD_PROTECT"]) = ("", "false");
        await AssertRefusedAsync(azure, "predeploy.sh", "Run 'azd provision'");
        await azure.ProvisionAsync();
        await azure.RunHookAsync("predeploy.sh");
        Assert.Contains("needs a full stop", (await azure.TryRollAsync("registry.test/2")).Error, StringComparison.Ordinal);
        await azure.RollAsync("registry.test/2", "--together");

        Assert.Equal("shop-1", group.Owner);
        Assert.Equal(accounts, group.Accounts);
        Assert.Equal(Named("kv-", "stbackup", "stgrains", "stsynod1"), group.Locked);
        Assert.All(azure.Deployments.Values, silo => Assert.Equal($"https://stsynod1{Token}.test", silo["store"]));
    }

    [FactIf(Has.Bicep)]
    public async Task A_clone_that_has_never_deployed_gets_an_environment_of_1_10_only_with_an_id_and_a_claim()
    {
        await using var azure = await OpenEnvironmentOf110Async();
        azure.Clone("", "bank");
        await AssertRefusedAsync(azure, "preprovision.sh", "Add this line, and commit it: id: app-");

        azure.Clone(Shop, "bank");
        azure.Refresh();
        await AssertRefusedAsync(azure, "preprovision.sh", "'azd env set SYNOD_CLAIM_GROUP rg-bank'");
        await AssertRefusedAsync(azure, "predown.sh", "names no application");

        azure.Settings["SYNOD_CLAIM_GROUP"] = "rg-bank";
        await azure.ProvisionAsync();
        Assert.Equal(("shop-1", $"https://stsynod1{Token}.test"), (azure.Groups["rg-bank"].Owner, azure.Settings["SYNOD_STORE"]));
    }

    [FactIf(Has.Bicep)]
    public async Task A_second_application_cannot_touch_the_group_of_the_first_and_gets_its_own_under_another_name()
    {
        await using var azure = Open();
        await azure.ProvisionAsync();

        azure.Clone("id: 'shop-2' # Of the same name.", "bank");
        azure.Refresh();
        (azure.Settings["SYNOD_CLAIM_GROUP"], azure.Settings["SERVICE_JOBS_IMAGE_NAME"]) = ("rg-bank", "registry.test/other");
        foreach (var script in new[] { "preprovision.sh", "predeploy.sh", "roll.sh", "predown.sh" })
        {
            await AssertRefusedAsync(azure, script, "rg-bank belongs to the application 'shop-1', and this one is 'shop-2'");
        }

        azure.Clone("id: 'shop-2' # Of the same name.", "other");
        await azure.ProvisionAsync();
        Assert.Equal(("shop-1", "shop-2"), (azure.Groups["rg-bank"].Owner, azure.Groups["rg-other"].Owner));
        Assert.Empty(azure.Groups["rg-bank"].Accounts.Intersect(azure.Groups["rg-other"].Accounts));
    }

    [FactIf(Has.Linux)]
    public async Task A_clone_with_the_repositorys_id_gets_the_deployment_of_another_clone_only_with_a_claim()
    {
        await using var azure = Open();
        var group = azure.Groups["rg-bank"] = new() { Owner = "synod" };
        azure.Clone("id: synod", "bank");
        await azure.RunHookAsync("preprovision.sh");
        group.Accounts.UnionWith(Named("stsynod1"));
        azure.Refresh();
        await azure.RunHookAsync("predeploy.sh");

        azure.Clone("id: synod", "bank");
        azure.Refresh();
        foreach (var script in new[] { "preprovision.sh", "predeploy.sh", "predown.sh" })
        {
            await AssertRefusedAsync(azure, script, "from another clone of Synod");
        }

        azure.Settings["SYNOD_CLAIM_GROUP"] = "rg-bank";
        await azure.RunHookAsync("predeploy.sh");
    }

    [TheoryIf(Has.Linux)]
    [InlineData("preprovision.sh")]
    [InlineData("predown.sh")]
    public async Task A_group_of_something_else_is_never_adopted(string hook)
    {
        await using var azure = Open();
        azure.Groups["rg-bank"] = new() { Accounts = { "photos" } };
        azure.Settings["SYNOD_CLAIM_GROUP"] = "rg-bank";

        await AssertRefusedAsync(azure, hook, "holds no Synod deployment");
    }

    [TheoryIf(Has.Linux)]
    [InlineData("group exists")]
    [InlineData("group show")]
    [InlineData("lock list")]
    [InlineData("deployment sub list")]
    public async Task A_deletion_does_not_begin_while_the_owner_or_the_locks_are_unknown(string call)
    {
        await using var azure = Open();
        azure.Groups["rg-bank"] = new() { Owner = "shop-1" };
        azure.ListedDeployments.Add(Provisioning);
        azure.Fails = line => line.Contains(call, StringComparison.Ordinal);

        Assert.Equal(1, (await azure.TryRunAsync("predown.sh")).ExitCode);
    }

    [FactIf(Has.Linux)]
    public async Task A_deletion_begins_only_after_the_locks_are_removed()
    {
        await using var azure = Open();
        azure.Groups["rg-bank"] = new() { Owner = "shop-1", Locked = { "kv", "st" } };
        azure.ListedDeployments.Add(Provisioning);
        await AssertRefusedAsync(azure, "predown.sh", "--ids /kv/locks/synod-protect /st/locks/synod-protect\n");

        azure.Groups["rg-bank"].Locked.Clear();
        await azure.RunHookAsync("predown.sh");
    }

    private static AzureSubscription Open()
    {
        var azure = new AzureSubscription { SecretVersions = { ["gateway-certificate"] = "1", ["login"] = "1" } };
        azure.Clone(Shop, "bank");
        return azure;
    }

    // With the defaults of that version, on the computer that deployed it.
    private static async Task<AzureSubscription> OpenEnvironmentOf110Async()
    {
        var azure = Open();
        var group = azure.Groups["rg-bank"] = new() { Owner = "shop-1" };
        group.Accounts.UnionWith(Named("stbackup", "stblobs", "stgrains", "stsynod1"));
        azure.History["bank"] = new() { ["acceptorAccounts"] = "1", ["acceptorNumbers"] = "", ["indexGib"] = "0", ["protect"] = "false" };
        azure.Refresh();
        await azure.DeployAsync("1");

        group.Owner = "";
        Assert.All(azure.Deployments.Values, silo => Assert.True(silo.Remove("siloProtocol") && silo.Remove("secretVersions")));
        return azure;
    }

    private static string[] Named(params string[] prefixes) => Array.ConvertAll(prefixes, prefix => prefix + Token);

    private static async Task AssertRefusedAsync(AzureSubscription azure, string script, string message)
    {
        var (exitCode, _, error) = await azure.TryRunAsync(script);
        Assert.Equal(1, exitCode);
        Assert.Contains(message, error, StringComparison.Ordinal);
        Assert.Empty(azure.Events);
    }
}
