namespace Synod.Silo.Tests;

/// <summary>The decisions of infra/roll.sh, on silos that are only entries in a table.</summary>
[Trait("Tier", "Thorough")]
public sealed class RollScriptTests
{
    private const string InTurn = "stop 0, start 0, stop 1, start 1, stop 2, start 2";

    [TheoryIf(Has.Linux)]
    [InlineData("", InTurn)]
    [InlineData("--together", "stop 0, stop 1, stop 2, start 0, start 1, start 2")]
    [InlineData("--rebuild 1", "stop 1, start 1")]
    public async Task An_old_replica_has_ended_before_the_new_one_starts(string options, string events)
    {
        await using var apps = await Apps.DeployAsync();
        await apps.RollAsync("new", options.Split(' ', StringSplitOptions.RemoveEmptyEntries));
        Assert.Equal(events, apps.Story);
    }

    [FactIf(Has.Linux)]
    public async Task Missing_silos_come_first_and_revisions_that_reappear_are_deactivated()
    {
        await using var apps = await Apps.DeployAsync();
        (apps.Settings["SYNOD_SILO_COUNT"], apps.RevivesOldRevisions) = ("4", true);
        await apps.RollAsync("new");
        Assert.Equal("start 3, " + InTurn, apps.Story);
    }

    [FactIf(Has.Linux)]
    public async Task A_broken_image_takes_one_silo_however_often_it_is_deployed()
    {
        await using var apps = await Apps.DeployAsync();
        await apps.AssertFailsAsync("are not whole after 7200 s", "stop 0, start 0", "broken");
        await apps.AssertFailsAsync("silo-0 is not ready", "stop 0, start 0", "broken", "--force");
    }

    [FactIf(Has.Linux)]
    public async Task A_wrong_secret_takes_one_silo_and_a_missing_one_takes_none()
    {
        await using var apps = await Apps.DeployAsync();
        apps.Fails = line => line.Contains("secrets.bicep", StringComparison.Ordinal);
        await apps.AssertFailsAsync("'az keyvault secret set --vault-name kv --name NAME --file FILE'", "", "old");

        (apps.Fails, apps.SecretVersions["signing-key"]) = (_ => false, "wrong");
        await apps.AssertFailsAsync("silo-0 runs with secretVersions 'signing-key/1', but", "", "old", "--scale", "4");
        await apps.AssertFailsAsync("are not whole", "stop 0, start 0", "old");
        Assert.Equal(["signing-key/wrong", "signing-key/1", "signing-key/1"], Enumerable.Range(0, 3).Select(apps.SecretsOf));
    }

    [FactIf(Has.Linux)]
    public async Task A_secret_that_changes_during_a_rollout_waits_for_the_next()
    {
        await using var apps = await Apps.DeployAsync();
        apps.Fails = _ =>
        {
            apps.SecretVersions["login"] = apps.Events.Count == 0 ? "2" : "3";
            return false;
        };

        await apps.RollAsync("old");

        Assert.Equal(InTurn, apps.Story);
        Assert.All(Enumerable.Range(0, 3), silo => Assert.Equal("signing-key/1 login/2", apps.SecretsOf(silo)));
    }

    [FactIf(Has.Linux)]
    public async Task A_wait_is_announced_and_its_failure_shows_the_logs_that_can_be_read()
    {
        await using var apps = new Apps { Fails = line => line.Contains("--type system", StringComparison.Ordinal) };
        apps.Settings["SYNOD_SILO_COUNT"] = "1";

        var (_, output, error) = await apps.TryRollAsync("broken");

        Assert.Contains("Waiting up to 7200 s for /health/whole of https://silo-0.apps.test", output, StringComparison.Ordinal);
        Assert.Contains("A console line of silo-0\nroll.sh: The silos are not whole", error, StringComparison.Ordinal);
    }

    [FactIf(Has.Linux)]
    public async Task The_failover_timeout_is_checked_and_reaches_the_template()
    {
        await using var apps = new Apps();
        (apps.Settings["SYNOD_SILO_COUNT"], apps.Settings["SYNOD_FAILOVER_AFTER"]) = ("1", "5.5");
        await apps.AssertFailsAsync("from 0.1 to 5, which '5.5' is not", "", "new");

        apps.Settings["SYNOD_FAILOVER_AFTER"] = "1.5";
        apps.Fails = line => IsSiloWithout(line, "failoverAfter=1.5");
        await apps.RollAsync("new");
    }

    [TheoryIf(Has.Linux)]
    [InlineData("", "start 0, stop 0, start 0", 1)]
    [InlineData("false", "start 0, stop 0, start 0", 1)]
    [InlineData("true", "start 0", 0)]
    public async Task Only_the_first_revision_of_an_unprotected_environment_may_create_a_store(string protect, string events, int creators)
    {
        var calls = new List<string>();
        await using var apps = new Apps();
        (apps.Settings["SYNOD_SILO_COUNT"], apps.Settings["SYNOD_PROTECT"]) = ("1", protect);
        apps.Fails = line =>
        {
            calls.Add(line);
            return false;
        };

        await apps.RollAsync("old");
        Assert.Equal((events, "true"), (apps.Story, apps.Deployments["silo-0"]["mustExist"]));
        await apps.RollAsync("new");
        await apps.RollAsync("new", "--together");
        await apps.DeleteAppsAsync();
        await apps.RollAsync("new");

        Assert.Equal(creators, calls.Count(line => line.Contains("mustExist=false", StringComparison.Ordinal)));
    }

    [FactIf(Has.Linux)]
    public async Task An_unset_variable_keeps_what_is_deployed_and_an_empty_one_clears_it()
    {
        await using var apps = new Apps();
        (string Variable, string Parameter, string Value)[] settings =
        [
            ("SYNOD_SILO_CPUS", "siloCpus", "4"), ("SYNOD_FAILOVER_AFTER", "failoverAfter", "2"),
            ("SYNOD_SLEEP_AFTER", "sleepAfter", "10m"), ("SYNOD_CONSOLE_SCOPE", "consoleScope", "openid $(exit) 'a=b' *"),
        ];
        Array.ForEach(settings, setting => apps.Settings[setting.Variable] = setting.Value);
        apps.Settings["SYNOD_SILO_COUNT"] = "1";
        await apps.RollAsync("old");
        Array.ForEach(settings, setting => apps.Settings.Remove(setting.Variable));
        await apps.RollAsync("old", "--scale", "2");
        apps.Settings.Remove("SYNOD_SILO_COUNT");

        await apps.RollAsync("new");

        Assert.Equal("stop 0, start 0, stop 1, start 1", apps.Story);
        Assert.All(apps.Deployments.Values, silo => Assert.All(settings, setting => Assert.Equal(setting.Value, silo[setting.Parameter])));

        apps.Settings["SYNOD_SLEEP_AFTER"] = apps.Settings["SYNOD_SILO_CPUS"] = "";
        await apps.RollAsync("new");
        Assert.All(apps.Deployments.Values, silo => Assert.Equal(("", "1"), (silo["sleepAfter"], silo["siloCpus"])));
    }

    [FactIf(Has.Linux)]
    public async Task An_unset_variable_stops_no_silo_if_its_deployed_value_is_in_doubt()
    {
        await using var apps = await Apps.DeployAsync();
        apps.Fails = line => line.Contains("group show --name silo-2", StringComparison.Ordinal);
        await apps.AssertFailsAsync("The settings of silo-2 cannot be read", "", "new");

        apps.Fails = _ => false;
        apps.Deployments["silo-0"]["maxFormat"] = "12";
        await apps.AssertFailsAsync("SYNOD_MAX_FORMAT is not set here, and the silos differ: silo-1 has '', and another '12'.", "", "new");

        // An older template lacks the parameter.
        apps.Deployments["silo-1"].Remove("maxFormat");
        apps.Deployments["silo-2"].Remove("maxFormat");
        await apps.RollAsync("new", "--rebuild", "2");
        Assert.Equal("12", apps.Deployments["silo-2"]["maxFormat"]);
    }

    [FactIf(Has.Linux)]
    public async Task A_silo_that_is_down_is_replaced_first_and_two_need_force()
    {
        await using var apps = await Apps.DeployAsync();
        apps.Images[2] = "broken";
        await apps.AssertFailsAsync("the others are not whole", "", "old", "--rebuild", "0");
        await apps.RollAsync("new");
        Assert.Equal("stop 2, start 2, stop 0, start 0, stop 1, start 1", apps.Story);

        apps.Images[1] = apps.Images[2] = "broken";
        await apps.AssertFailsAsync("The silos 1 2 are not ready", "", "new");
        await apps.RollAsync("new", "--force");
        Assert.Equal("stop 1, start 1, stop 2, start 2, stop 0, start 0", apps.Story);
    }

    [TheoryIf(Has.Linux)]
    [Trait("Tier", "Long")]
    [InlineData("group validate")]
    [InlineData("job start")]
    [InlineData("revision deactivate --name silo-1")]
    [InlineData("replica list --name silo-1")]
    [InlineData("group create --name silo-1")]
    [InlineData("silo-1 --query properties.latestReadyRevisionName")]
    public async Task A_run_that_was_interrupted_is_completed_by_the_next(string call)
    {
        await using var apps = await Apps.DeployAsync();
        apps.Fails = line => line.Contains(call, StringComparison.Ordinal);
        Assert.Equal(1, (await apps.TryRollAsync("new")).ExitCode);

        apps.Fails = _ => false;
        await apps.RollAsync("new");
        Assert.Equal(["new", "new", "new"], apps.Images.Values);
        Assert.Equal(2, apps.FewestRunning);
    }

    [FactIf(Has.Linux)]
    public async Task A_failed_read_between_a_stop_and_a_start_is_repeated()
    {
        await using var apps = await Apps.DeployAsync();
        var failures = 0;
        apps.Fails = line => line.Contains("replica list --name silo-1", StringComparison.Ordinal) && ++failures <= 3;
        await apps.RollAsync("new");
        Assert.Equal(InTurn, apps.Story);
    }

    [TheoryIf(Has.Linux)]
    [InlineData("https://blobs.test", "", "Creating the store")]
    [InlineData("https://blobs.test", "index", "Creating the store")]
    [InlineData("", "", "The index is on the silos' own disks")]
    public async Task An_index_that_is_not_in_blobs_gets_a_notice(string blobs, string share, string firstLine)
    {
        await using var apps = new Apps();
        (apps.Settings["SYNOD_INDEX_BLOBS"], apps.Settings["SYNOD_INDEX_STORAGE"], apps.Settings["SYNOD_SILO_COUNT"]) = (blobs, share, "1");
        Assert.StartsWith(firstLine, (await apps.TryRollAsync("new")).Output, StringComparison.Ordinal);
    }

    [FactIf(Has.Linux)]
    public async Task An_index_on_a_file_share_stops_no_silo()
    {
        await using var apps = await Apps.DeployAsync();
        apps.Settings["SYNOD_INDEX_STORAGE"] = "index";
        await apps.AssertFailsAsync("'azd env set SYNOD_INDEX_GIB 0'", "", "new");
    }

    // The apps of 2.0 have the tag 5, and earlier ones have none.
    [TheoryIf(Has.Linux)]
    [InlineData("5")]
    [InlineData(null)]
    public async Task Silos_of_another_protocol_are_replaced_only_together(string? protocol)
    {
        const string Refusal = "such as 2.0: 0 1 2. The upgrade needs a full stop";
        await using var apps = await Apps.DeployAsync();
        foreach (var silo in apps.Deployments.Values)
        {
            Assert.True(silo.Remove("siloProtocol"));
            if (protocol is not null)
            {
                silo["siloProtocol"] = protocol;
            }
        }

        await apps.AssertFailsAsync(Refusal, "", "new");
        await apps.AssertFailsAsync(Refusal, "", "new", "--force");
        await apps.AssertFailsAsync(Refusal, "", "new", "--rebuild", "1");
        await apps.AssertFailsAsync(Refusal, "", "new", "--scale", "4");
        await apps.AssertFailsAsync("run 'azd deploy'", "", "old", "--together");

        // A silo beyond the count would keep the new ones from starting.
        apps.Settings["SYNOD_SILO_COUNT"] = "2";
        await apps.RollAsync("new", "--together");
        Assert.Equal("stop 0, stop 1, stop 2, start 0, start 1", apps.Story);

        await apps.RollAsync("next");
        Assert.Equal("stop 0, start 0, stop 1, start 1", apps.Story);
    }

    [FactIf(Has.Linux)]
    public async Task Bad_input_stops_no_silo()
    {
        await using var apps = await Apps.DeployAsync();
        await apps.AssertFailsAsync("Usage:", "", "new", "--together", "--force");
        await apps.AssertFailsAsync("--rebuild is a number from 0 to 99, which '../1' is not.", "", "new", "--rebuild", "../1");
        await apps.AssertFailsAsync("has no image yet", "", "");
        apps.Settings["SYNOD_SILO_COUNT"] = "2";
        await apps.AssertFailsAsync("--scale 2' removes it.", "", "new", "--rebuild", "2");
        await apps.AssertFailsAsync("There is no silo-4.", "", "new", "--rebuild", "4");
        apps.Settings["SYNOD_SILO_COUNT"] = "0";
        await apps.AssertFailsAsync("SYNOD_SILO_COUNT is a number from 1 to 100", "", "new");
    }

    [FactIf(Has.Linux)]
    public async Task Scaling_restarts_no_running_silo_and_saves_the_addresses()
    {
        await using var apps = await Apps.DeployAsync();
        await apps.RollAsync("old", "--scale", "5");
        Assert.Equal(("start 3, start 4", "5"), (apps.Story, apps.Settings["SYNOD_SILO_COUNT"]));

        await apps.RollAsync("old", "--scale", "2");
        Assert.Equal(("stop 4, delete 4, stop 3, delete 3, stop 2, delete 2", "2"), (apps.Story, apps.Settings["SYNOD_SILO_COUNT"]));
        Assert.Equal("""["https://silo-0.apps.test","https://silo-1.apps.test"]""", apps.Settings["SYNOD_SILO_URLS"]);
        Assert.Equal(
            $"""["{ContainerApps.CertificateHash}@10.0.0.4:30000","{ContainerApps.CertificateHash}@10.0.0.4:30001"]""",
            apps.Settings["SYNOD_SILO_GATEWAYS"]);
    }

    [FactIf(Has.Linux)]
    public async Task Scaling_refuses_bad_input_and_an_environment_that_differs_from_the_running_silos()
    {
        await using var apps = await Apps.DeployAsync();
        await apps.AssertFailsAsync("--scale is a number from 1 to 100, which '0' is not.", "", "old", "--scale", "0");
        await apps.AssertFailsAsync("Usage:", "", "old", "--scale", "4", "--force");
        await apps.AssertFailsAsync("silo-0 runs with image 'old', but this azd environment has 'new'.", "", "new", "--scale", "4");

        apps.Settings["SYNOD_CONSOLE_SCOPE"] = "openid a=b";
        await apps.RollAsync("old", "--rebuild", "0");
        await apps.AssertFailsAsync("silo-1 runs with consoleScope '', but", "", "old", "--scale", "4");
        Assert.False(apps.Settings.ContainsKey("SYNOD_SILO_COUNT"));
    }

    [FactIf(Has.Linux)]
    public async Task Scaling_refuses_a_silo_whose_last_deployment_has_left_the_old_revision()
    {
        await using var apps = new Apps { RevivesOldRevisions = true };
        apps.Settings["SYNOD_SILO_COUNT"] = "1";
        await apps.RollAsync("old");
        apps.Fails = line => apps.Images.Count == 0 && !line.Contains("replica list", StringComparison.Ordinal);
        await apps.AssertFailsAsync("silo-0 was not deployed", "stop 0", "new");

        apps.Fails = _ => false;
        await apps.AssertFailsAsync("silo-0 does not run its last deployment", "", "new", "--scale", "2");
    }

    [FactIf(Has.Linux)]
    public async Task Scaling_in_stops_a_silo_only_while_the_cluster_is_whole()
    {
        await using var apps = await Apps.DeployAsync();
        apps.Fails = _ =>
        {
            apps.Images[0] = apps.Images.Count == 3 ? "old" : "broken";
            return false;
        };
        await apps.AssertFailsAsync("are not whole", "stop 2, delete 2", "old", "--scale", "1");
        await apps.AssertFailsAsync("are not whole", "", "old", "--scale", "1");
        Assert.False(apps.Settings.ContainsKey("SYNOD_SILO_COUNT"));
    }

    [TheoryIf(Has.Linux)]
    [Trait("Tier", "Long")]
    [InlineData("5", "group create --name silo-3", "5", "start 4")]
    [InlineData("2", "revision deactivate", "2", "stop 2, delete 2")]
    [InlineData("2", "revision deactivate", "3", "stop 2, start 2")]
    [InlineData("2", "containerapp delete", "2", "")]
    public async Task Scaling_that_was_interrupted_is_completed_or_undone(string first, string call, string second, string events)
    {
        await using var apps = await Apps.DeployAsync();
        apps.Fails = line => line.Contains(call, StringComparison.Ordinal);
        Assert.Equal(1, (await apps.TryRollAsync("old", "--scale", first)).ExitCode);

        apps.Fails = _ => false;
        await apps.RollAsync("old", "--scale", second);
        Assert.Equal((events, second), (apps.Story, apps.Settings["SYNOD_SILO_COUNT"]));
    }

    [FactIf(Has.Linux)]
    public async Task The_store_is_upgraded_after_all_checks_and_while_no_silo_runs()
    {
        await using var apps = new Apps { StoreAllows = _ => false };
        (apps.Settings["SYNOD_SILO_COUNT"], apps.Settings["SYNOD_MAX_FORMAT"]) = ("2", "12");
        await apps.RollAsync("old");
        apps.Settings["SYNOD_MAX_FORMAT"] = "11";
        await apps.AssertFailsAsync("SYNOD_MAX_FORMAT is at least 12", "", "new");
        (apps.Settings["SYNOD_SILO_COUNT"], apps.Settings["SYNOD_MAX_FORMAT"]) = ("1", "");
        await apps.AssertFailsAsync("would keep running", "", "old", "--upgrade-store");
        apps.Settings["SYNOD_SILO_COUNT"] = "2";
        await apps.AssertFailsAsync("runs with image 'old'", "", "new", "--upgrade-store");
        await apps.AssertFailsAsync("no silo was stopped", "check", "old", "--upgrade-store");

        apps.StoreAllows = _ => true;
        await apps.RollAsync("old", "--upgrade-store");
        Assert.Equal("check, stop 0, stop 1, upgrade, start 0, start 1", apps.Story);
        await apps.RollAsync("old", "--upgrade-store");
        Assert.Equal("check, upgrade", apps.Story);

        apps.Settings["SYNOD_STORE"] = "https://one.test";
        await apps.AssertFailsAsync("is for a store on several accounts", "", "old", "--upgrade-store");
    }

    [FactIf(Has.Linux)]
    public async Task An_upgrade_of_the_store_that_keeps_failing_starts_no_silo_and_is_completed_by_the_next()
    {
        await using var apps = new Apps { StoreAllows = run => run == "check" };
        apps.Settings["SYNOD_SILO_COUNT"] = "1";
        await apps.RollAsync("old");
        await apps.AssertFailsAsync(
            "ALL SILOS ARE STOPPED. Within minutes, Log Analytics has the cause: "
            + "query \"ContainerAppConsoleLogs | where ContainerGroupName startswith 'Failed'\"",
            "check, stop 0, upgrade, upgrade, upgrade, upgrade", "old", "--upgrade-store");
        await apps.AssertFailsAsync("None of the first 2 silos runs", "", "old", "--scale", "2");

        apps.StoreAllows = _ => true;
        await apps.RollAsync("old", "--upgrade-store");
        Assert.Equal("check, upgrade, start 0", apps.Story);
    }

    private static bool IsSiloWithout(string call, string setting) =>
        call.Contains("silos.bicep", StringComparison.Ordinal) && !call.Split(' ').Contains(setting);

    private sealed class Apps : ContainerApps
    {
        /// <summary>The image of each running silo. One with "broken" opens its port, and is never ready.</summary>
        /// <remarks>A secret of the version "wrong" breaks any image.</remarks>
        public Dictionary<int, string> Images { get; } = [];

        public int FewestRunning { get; private set; } = int.MaxValue;

        public string Story => string.Join(", ", Events);

        public static async Task<Apps> DeployAsync()
        {
            var apps = new Apps();
            await apps.RollAsync("old");

            // A first deployment stops the revision that has created the store.
            apps.FewestRunning = int.MaxValue;
            return apps;
        }

        public string SecretsOf(int silo) => Deployments[$"silo-{silo}"]["secretVersions"];

        public async Task AssertFailsAsync(string message, string events, string image, params string[] options)
        {
            var (exitCode, _, error) = await TryRollAsync(image, options);
            Assert.NotEqual(0, exitCode);
            Assert.Contains(message, error, StringComparison.Ordinal);
            Assert.Equal(events, Story);
        }

        protected override Task<bool> StartAsync(int silo, string image) =>
            Task.FromResult(Images.TryAdd(silo, SecretsOf(silo).Contains("/wrong", StringComparison.Ordinal) ? "broken" : image));

        protected override Task StopAsync(int silo)
        {
            Images.Remove(silo);
            FewestRunning = Math.Min(FewestRunning, Images.Count);
            return Task.CompletedTask;
        }

        protected override Task<bool> CheckAsync(int[] silos, string[] options) => Task.FromResult(
            options.Contains("--whole") ? !Images.ContainsValue("broken") : silos.All(silo => Images[silo] != "broken"));
    }
}
