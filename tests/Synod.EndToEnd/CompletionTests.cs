using Synod.Cli;

namespace Synod.EndToEnd;

/// <summary>docs/reference/cli.md, "Completion".</summary>
public sealed class CompletionTests
{
    [Theory]
    [InlineData("", "account", "show")]
    [InlineData("--json account", "show", "account")]
    [InlineData("account show @missing --ledger list", "--json", "show")]
    [InlineData("acceptors --data add", "replace", "--at")]
    [InlineData("watch --kind", "posted", "--json")]
    [InlineData("serve --log", "json", "--data")]
    [InlineData("completion", "zsh", "account")]
    public async Task Words_follow_from_the_line(string line, string offered, string absent)
    {
        var words = (await CliRun.Of(["__complete", .. line.Split(' ')], CliRun.NoNetwork)).Out.Split('\n');

        Assert.Contains(offered, words);
        Assert.DoesNotContain(absent, words);
    }

    [Fact]
    public async Task An_unknown_shell_is_told_the_known_ones()
    {
        var run = await CliRun.Of("completion csh");

        Assert.Equal(ExitCode.Usage, run.Code);
        Assert.Contains("powershell", run.Error, StringComparison.Ordinal);
    }

    [FactIf(Has.Linux)]
    [Trait("Tier", "Thorough")]
    public async Task Bash_completes_with_the_script() => Assert.Equal("replace remove rename\n", await Tool.RunAsync(
        "bash", "-c",
        """
        synod() { dotnet "$0" "$@"; }
        eval "$(synod completion bash)"
        COMP_WORDS=(synod acceptors re) COMP_CWORD=2
        _synod synod re acceptors
        echo "${COMPREPLY[*]}"
        """,
        Path.Combine(AppContext.BaseDirectory, "synod.dll")));
}
