using System.Text.RegularExpressions;

namespace Synod.Cli.Tests.Accidents;

/// <summary>Keeps a site in service. It does only what messages say, and declares nothing false.</summary>
/// <param name="log">Gets each message that it acts on.</param>
internal sealed partial class Operator(Site site, Scratch files, Action<string> log)
{
    private int _backups;
    private string _newestBackup = "";

    /// <summary>The place of the store that should serve.</summary>
    public int Place { get; private set; }

    /// <summary>Makes the regular backup of the running service.</summary>
    public async Task BackUpAsync()
    {
        _newestBackup = files[$"backup-{++_backups}"];
        await Books.RunAsync(site.Url, ["backup", "-o", _newestBackup, .. site.BackupKeyOptions, .. site.Location]);
    }

    /// <summary>Moves the running service to a new place, without a loss.</summary>
    public async Task MoveAsync()
    {
        await BackUpAsync();
        await site.StopAsync();
        await RestoreAsync(_newestBackup, "--nothing-lost");
    }

    /// <summary>Starts the site, and follows its messages until it serves.</summary>
    /// <param name="mount">Brings back a volume that is only unmounted; null if there is none.</param>
    public async Task StartAsync(Func<Task>? mount = null)
    {
        var (serves, output) = await site.StartAsync();
        if (serves)
        {
            await ReplaceLostAcceptorAsync(output);
            return;
        }

        log(output);
        if (Says(output, "was replaced") && site.Place != Place)
        {
            site.Place = Place;
            await RequireStartAsync();
        }
        else if (Says(output, "Mount the volume") && mount is not null)
        {
            await mount();
            await RequireStartAsync();
        }
        else if (site is EmbeddedSite application && CopyCode().Match(output) is { Success: true } code)
        {
            application.AcceptCopy = code.Groups["code"].Value;
            await ResumeAsync();
        }
        else if (Promotion().Match(output) is { Success: true } promotion)
        {
            var line = CliRun.Split(promotion.Groups["line"].Value);
            Assert.Contains("--accept-revocations-lost", (await Books.TryRunAsync(site.Url, line)).Error, StringComparison.Ordinal);
            var note = (await Books.RunAsync(site.Url, [.. line, "--accept-revocations-lost"])).Error;
            Assert.Contains("synod key import BACKUP", note, StringComparison.Ordinal);
            await ResumeAsync();
        }
        else
        {
            Assert.Contains("'synod restore --replace --after-loss'", output, StringComparison.Ordinal);
            await RestoreAsync(Says(output, "run 'synod backup'") ? await RescueAsync() : _newestBackup, "--after-loss");
        }
    }

    private static bool Says(string output, string words) => output.Contains(words, StringComparison.Ordinal);

    [GeneratedRegex("'synod (?<line>promote --data [^']+ --after-loss)'")]
    private static partial Regex Promotion();

    [GeneratedRegex("--accept-copy (?<code>[0-9a-f]+)")]
    private static partial Regex CopyCode();

    [GeneratedRegex(@"'synod acceptors replace (?<number>\d+) --data DIR'")]
    private static partial Regex Replacement();

    private async Task ReplaceLostAcceptorAsync(string output)
    {
        if (Replacement().Match(output) is { Success: true } advice)
        {
            log(output);
            await Books.RunAsync(site.Url, ["acceptors", "replace", advice.Groups["number"].Value, .. site.Location]);
        }
    }

    // The backup of stopped nodes exits with 3, since it reads only one of them.
    private async Task<string> RescueAsync()
    {
        var rescue = files[$"backup-{++_backups}"];
        log($"{await Books.TryRunAsync(site.Url, ["backup", "-o", rescue, .. site.Location])}");
        return rescue;
    }

    private async Task RestoreAsync(string backup, string declaration)
    {
        site.Place = ++Place;
        string[] options = ["--replace", declaration, .. site.RestoreKeyOptions];
        await Task.WhenAll(site.RestoreLines(backup).Select(line => Books.RunAsync(site.Url, [.. line, .. options])));
        await ResumeAsync();
    }

    // The runbook's steps after a restore or a promotion.
    private async Task ResumeAsync()
    {
        await RequireStartAsync();
        if (site.IsServer)
        {
            await Books.RunAsync(site.Url, "key", "import", _newestBackup, "--accept-revocations-lost");
        }

        await BackUpAsync();
    }

    private async Task RequireStartAsync()
    {
        var (serves, output) = await site.StartAsync();
        Assert.True(serves, output);
    }
}
