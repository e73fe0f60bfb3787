namespace Synod.Cli.Tests;

/// <summary><c>--encoding</c>, for a file in Windows-1252.</summary>
public sealed class EncodingOptionTests : IDisposable
{
    private const string Refusal = "line 2 is not valid utf-8. Name the file's encoding, as in --encoding windows-1252.";

    private readonly Scratch _directory = new();

    public EncodingOptionTests() => File.WriteAllBytes(Statement, Statements.All["windows-1252"].Content);

    private string Statement => _directory["statement"];

    private string Map => _directory["map.json"];

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task The_refusal_names_the_line_and_the_option_and_the_mapping_keeps_the_encoding()
    {
        var refused = await RunAsync("import", Statement, "--suggest", Map);
        Assert.Equal(ExitCode.Usage, refused.Code);
        Assert.Contains(Refusal, refused.Error, StringComparison.Ordinal);
        Assert.False(File.Exists(Map));

        await RunAsync("import", Statement, "--suggest", Map, "--yes", "--encoding", "windows-1252");

        AssertTexts(await RunAsync("import", Statement, "--map", Map, "--dry-run", "--json"));
    }

    [Fact]
    public async Task The_option_overrides_a_mapping_that_was_made_from_a_file_without_accents()
    {
        var plain = _directory.Write("plain", "Date,Reference,Type,Amount,Currency,Payee,Description\n2026-01-03,A0,Debit,1.00,EUR,A,a\n");
        await RunAsync("import", plain, "--suggest", Map, "--yes");

        var refused = await RunAsync("import", Statement, "--map", Map, "--dry-run");
        Assert.Equal(ExitCode.Usage, refused.Code);
        Assert.Contains(Refusal, refused.Error, StringComparison.Ordinal);

        AssertTexts(await RunAsync("import", Statement, "--map", Map, "--dry-run", "--json", "--encoding", "windows-1252"));
    }

    [Fact]
    public async Task A_file_in_UTF_8_is_refused_by_a_mapping_for_a_code_page_until_the_option_names_its_encoding()
    {
        await RunAsync("import", Statement, "--suggest", Map, "--yes", "--encoding", "windows-1252");
        var text = Synod.Import.TextEncodings.Of("windows-1252")!.GetString(Statements.All["windows-1252"].Content);
        string[] import = ["import", _directory.Write("utf-8", text), "--map", Map, "--dry-run", "--json"];

        var refused = await RunAsync(import);

        Assert.Equal(ExitCode.Usage, refused.Code);
        Assert.Contains("would garble its texts", refused.Out + refused.Error, StringComparison.Ordinal);
        Assert.Contains("--encoding utf-8", refused.Out + refused.Error, StringComparison.Ordinal);
        AssertTexts(await RunAsync([.. import, "--encoding", "utf-8"]));
    }

    [Fact]
    public async Task A_file_in_a_code_page_that_is_also_valid_UTF_8_is_read_as_the_option_says()
    {
        await File.WriteAllBytesAsync(Statement, [.. "Date,Text,Amount,Currency\n2026-01-03,Shop "u8, 0xC3, 0xA9, .. ",-1.00,EUR\n"u8]);
        await RunAsync("import", Statement, "--suggest", Map, "--yes", "--encoding", "gbk");

        var run = await RunAsync("import", Statement, "--map", Map, "--dry-run", "--json", "--encoding", "gbk");

        Assert.Equal("Shop 茅", run.Json.GetProperty("transactions")[0].GetProperty("metadata").GetProperty("Text").GetString());
    }

    [Theory]
    [InlineData("import")]
    [InlineData("import undo --ledger home")]
    [InlineData("reconcile --ledger home")]
    public async Task An_unknown_name_is_refused(string command)
    {
        var run = await RunAsync([.. command.Split(' '), Statement, "--map", Map, "--encoding", "utf-7"]);

        Assert.Equal(ExitCode.Usage, run.Code);
        Assert.Contains("Unknown encoding", run.Error, StringComparison.Ordinal);
    }

    private static void AssertTexts(CliRun run)
    {
        var metadata = run.Json.GetProperty("transactions")[0].GetProperty("metadata");
        Assert.Equal("Café “Ana”", metadata.GetProperty("Payee").GetString());
        Assert.Equal("Müsli – €30", metadata.GetProperty("Description").GetString());
    }

    private static Task<CliRun> RunAsync(params string[] args) => CliRun.Of(args, CliRun.NoNetwork);
}
