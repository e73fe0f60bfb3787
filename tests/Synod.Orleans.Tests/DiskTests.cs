using System.Text;
using Microsoft.Extensions.Options;
using Synod.Ledger;
using Synod.Storage.Sqlite;

namespace Synod.Orleans.Tests;

/// <summary>Silos whose votes are in a data directory.</summary>
public sealed class DiskTests : IDisposable
{
    // So many payments make a block that is kept in a file of values, not in its row.
    private const int Many = 3000;

    private readonly Scratch _scratch = new();

    [Fact]
    public async Task A_silo_goes_on_where_the_last_one_ended_and_the_directory_passes_an_audit()
    {
        await using (var before = await TheirSilo.WithLedgerAsync(_scratch.Data))
        {
            await Bank.OpenAsync(before.Grains, shards: 2);
            await Bank.SubmitAsync(before.Grains, Bank.Pay("t-1"));
        }

        await using (var after = await TheirSilo.WithLedgerAsync(_scratch.Data))
        {
            await Bank.SubmitAsync(after.Grains, Bank.Pay("t-1"), Bank.Pay("t-2"));
            Assert.Equal(2, await Bank.TillAsync(after.Grains));
        }

        await CliRun.AssertAuditAsync(_scratch.Data);
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task Silos_of_one_machine_share_the_directory_and_each_goes_on_for_another()
    {
        await using var plain = await TheirSilo.StartAsync(null, _ => { });
        var leaving = await TheirSilo.WithLedgerAsync(_scratch.Data, plain);
        await Bank.OpenAsync(leaving.Grains);

        for (var round = 1; round <= 2; round++)
        {
            await Bank.SubmitAsync(leaving.Grains, [.. Enumerable.Range(0, Many).Select(number => Bank.Pay($"t-{round}-{number}"))]);
            var next = await TheirSilo.WithLedgerAsync(_scratch.Data, plain);
            await Bank.SubmitAsync(next.Grains, Bank.Pay($"t-{round}"));
            await leaving.DisposeAsync();
            Assert.Equal(round * (Many + 1), await Bank.TillAsync(next.Grains));
            leaving = next;
        }

        await leaving.DisposeAsync();
        await CliRun.AssertAuditAsync(_scratch.Data);

        // The third silo took the first one's index again.
        Assert.Equal(["silo-2"], Directory.GetDirectories(_scratch.Data, "silo-*").Select(Path.GetFileName));
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task Erased_metadata_is_in_no_file_of_votes()
    {
        await using var silo = await TheirSilo.WithLedgerAsync(_scratch.Data);
        await Bank.OpenAsync(silo.Grains);
        Assert.True(Metadata.TryCreate([new("name", "Ada Lovelace")], out var personal, out _));
        var gift = Bank.Pay("gift") with { Metadata = personal };
        await Bank.SubmitAsync(silo.Grains, [gift, .. Enumerable.Range(0, Many).Select(number => Bank.Pay($"t-{number}"))]);
        Assert.NotEmpty(VotesWith("Ada Lovelace"));

        await silo.Ledgers.EraseMetadataAsync(Bank.Name, new MetadataOwner(gift.Id), default);

        Assert.Empty(VotesWith("Ada Lovelace"));
    }

    [Fact]
    public async Task Options_that_cannot_be_meant_fail_the_start_and_are_named()
    {
        await AssertFailsAsync<OptionsValidationException>(options => options.Data = " ", "SynodSiloOptions.Data is empty");
        await AssertFailsAsync<OptionsValidationException>(
            options => options.FailoverAfter = default, "FailoverAfter must be from 0.1 to 5");
        await AssertFailsAsync<OptionsValidationException>(
            options => options.MaxFormat = 11, "SynodSiloOptions.MaxFormat must be at least 12, not '11'.");
        await AssertFailsAsync<StoreDirectoryException>(options => options.Acceptors = 2, "1, 3, 5 or 7 acceptors, not 2");
        await AssertFailsAsync<StoreDirectoryException>(options => options.Origin = "a b", "'a b' cannot be an origin");
        await AssertFailsAsync<StoreDirectoryException>(options => options.Data = _scratch.Write("file", ""), _scratch["file"]);

        async Task AssertFailsAsync<T>(Action<SynodSiloOptions> wrong, string words)
            where T : Exception
        {
            var error = await Assert.ThrowsAsync<T>(
                () => TheirSilo.StartAsync(null, silo => silo.AddSynodLedger(good => good.Data = _scratch.Data).AddSynodLedger(wrong)));
            Assert.Contains(words, error.Message, StringComparison.Ordinal);
        }
    }

    public void Dispose() => _scratch.Dispose();

    // Only files of values: to close a file of SQLite here would drop the locks that the silo of this process has on it.
    private string[] VotesWith(string text) =>
    [
        .. Directory.EnumerateFiles(_scratch.Data, "*.values", SearchOption.AllDirectories).Where(file =>
        {
            using var read = new StreamReader(File.Open(file, FileMode.Open, FileAccess.Read, FileShare.ReadWrite), Encoding.Latin1);
            return read.ReadToEnd().Contains(text, StringComparison.Ordinal);
        }),
    ];
}
