using System.Text;
using Synod.Hosting;
using Synod.Storage.Sqlite;
using static Synod.Cli.Tests.Following;
using static Synod.Cli.Tests.LockedBank;

namespace Synod.Cli.Tests;

/// <summary>The passphrase that an operator keeps in a safe opens the backup's keys.</summary>
[Trait("Tier", "Thorough")]
public sealed class PassphraseTests : IAsyncLifetime, IDisposable
{
    private const string Words = "Zwölf grüne Bäume stehen am Fluss";

    private readonly Scratch _scratch = new();

    private string Folder => _scratch["backup"];

    private string SavedKey => Path.Combine(Folder, "signing.key");

    private string OwnKey => Path.Combine(_scratch.Data, "signing.key");

    private string BackUp => $"backup --data {_scratch.Data} -o {Folder}";

    public async Task InitializeAsync() => await (await StartAsync(_scratch.Data)).DisposeAsync();

    public Task DisposeAsync() => Task.CompletedTask;

    public void Dispose() => _scratch.Dispose();

    [Theory]
    [InlineData("iso-8859-1", Words + "\r\n", "is not UTF-8")]
    [InlineData("utf-16", "without a byte order mark", "is not UTF-8")]
    [InlineData("utf-8", Words + " \r\n", "ends with white space")]
    public async Task No_key_is_saved_under_a_passphrase_that_cannot_be_typed_again(string encoding, string text, string words)
    {
        await RefuseAsync($"{BackUp} {WithKey(Encoding.GetEncoding(encoding).GetBytes(text))} --new-passphrase", words);

        Assert.False(File.Exists(SavedKey));
        Assert.Contains("the ledgers are sound", (await RunAsync("", $"backup verify {Folder}")).Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Words_in_utf_16_with_a_byte_order_mark_can_be_typed_again()
    {
        await RunAsync("", $"{BackUp} {WithKey([.. Encoding.Unicode.Preamble, .. Encoding.Unicode.GetBytes(Words + "\r\n")])}");

        await RunAsync("", $"backup verify {Folder} {WithKey(Words)}");
    }

    [Fact]
    public async Task A_key_that_version_2_saved_under_a_file_in_a_code_page_opens_with_that_file()
    {
        var file = Encoding.Latin1.GetBytes(Words + "\r\n");
        var saved = EncryptedSigningKey.Encrypt(OwnKey, "Zw\uFFFDlf gr\uFFFDne B\uFFFDume stehen am Fluss");
        await RunAsync("", $"{BackUp} --key-kept-elsewhere");
        await File.WriteAllTextAsync(SavedKey, saved);

        await RefuseAsync($"{BackUp} {WithKey(file)}", "--new-passphrase");
        await RunAsync("", $"restore {Folder} --data {_scratch["restored"]} --replace --after-loss {WithKey(file)}");

        Assert.Equal(await File.ReadAllTextAsync(OwnKey), await File.ReadAllTextAsync(_scratch["restored/signing.key"]));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Another_passphrase_replaces_the_saved_key_only_on_request(bool hasKeyChanged)
    {
        await RunAsync("", $"{BackUp} {WithKey("in the safe")}");
        var saved = await File.ReadAllTextAsync(SavedKey);
        if (hasKeyChanged)
        {
            await RunAsync("", $"signing-key change --data {_scratch.Data}");
            await (await StartAsync(_scratch.Data)).DisposeAsync();
        }

        await RefuseAsync($"{BackUp} {WithKey("new")}", "does not open the saved signing.key");

        Assert.Equal(saved, await File.ReadAllTextAsync(SavedKey));
        Assert.Contains("--new-passphrase", await new BackupNoteFile(_scratch.Data).ReadWarningAsync(default), StringComparison.Ordinal);
        await RunAsync("", $"{BackUp} {WithKey("new")} --new-passphrase");
        await RunAsync("", $"backup verify {Folder} {WithKey("new")}");
    }

    [Fact]
    public void A_members_key_keeps_its_passphrase_too_unless_it_is_damaged()
    {
        var place = new MemoryObjectStore();
        var name = SavedMemberKeys.NameOf("acme.key");
        var saved = Encoding.UTF8.GetBytes(EncryptedSigningKey.Encrypt(OwnKey, "in the safe"));
        var passphrase = Passphrase.Read(_scratch.Write("passphrase", "new"));

        var tag = place.Write(name, saved, null);
        Assert.Contains(name, passphrase.FindRefusal(place, ["signing.key", name]), StringComparison.Ordinal);

        place.Write(name, saved[..^10], tag);
        Assert.Null(passphrase.FindRefusal(place, ["signing.key", name]));
    }

    [Fact]
    public async Task A_new_passphrase_is_for_a_single_run_with_a_passphrase()
    {
        await RefuseAsync($"{BackUp} --new-passphrase", "needs --with-key", ExitCode.Usage);
        await RefuseAsync($"{BackUp} {WithKey("new")} --new-passphrase --every 1h", "omit --every", ExitCode.Usage);
    }

    private static async Task RefuseAsync(string line, string words, ExitCode code = ExitCode.Unavailable)
    {
        var run = await CliRun.Of(line);
        Assert.True(run.Code == code && run.Error.Contains(words, StringComparison.Ordinal), run.ToString());
    }

    private string WithKey(string words) => WithKey(Encoding.UTF8.GetBytes(words + "\n"));

    private string WithKey(byte[] file)
    {
        File.WriteAllBytes(_scratch["passphrase"], file);
        return $"--with-key {_scratch["passphrase"]}";
    }
}
