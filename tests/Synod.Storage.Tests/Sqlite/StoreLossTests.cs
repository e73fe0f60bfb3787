using System.Runtime.Versioning;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Synod.Storage.Sqlite.Tests;

/// <summary>What a data directory says when something of it is lost, swapped or protected.</summary>
public sealed class StoreLossTests : StoreDirectoryTest
{
    [Fact]
    public async Task One_lost_acceptor_of_three_is_reported_and_not_made_anew()
    {
        await using (var store = Open(3))
        {
            await VoteAsync(store);
        }

        File.Delete(In("acceptor-2.db"));
        await using (var store = Open())
        {
            Assert.Null(store.Acceptors[1].Store);
            Assert.Contains("is missing", store.Acceptors[1].Lost, StringComparison.Ordinal);
            Assert.Contains("Acceptor 2 of 3 is lost", Assert.Single(store.Warnings), StringComparison.Ordinal);
            Assert.NotNull(store.Acceptors[0].Store);
            Assert.NotNull(store.Acceptors[2].Store);
        }

        Assert.False(File.Exists(In("acceptor-2.db")));
        File.WriteAllText(In("acceptor-2.db"), "not any more");
        await using (var store = Open())
        {
            Assert.Contains("damaged", store.Acceptors[1].Lost, StringComparison.Ordinal);
        }

        File.Delete(In("acceptor-3.db"));
        Refused("has 3 acceptors and needs 2 to work");
    }

    [Fact]
    public async Task The_only_acceptor_is_not_made_anew()
    {
        await Open(1).DisposeAsync();
        File.Delete(In("acceptor-1.db"));
        Refused("has 1 acceptor and needs 1 to work");
        Assert.False(File.Exists(In("acceptor-1.db")));
    }

    [Fact]
    public async Task Files_in_each_other_s_place_are_refused()
    {
        await Open(3).DisposeAsync();
        File.Move(In("acceptor-1.db"), In("kept"));
        File.Copy(In("acceptor-2.db"), In("acceptor-1.db"));
        Refused("is the file of acceptor 2, not of acceptor 1");

        var other = SqliteStoreDirectory.OpenOrCreate(Beside("other"), 3, null, TimeProvider.System);
        await other.DisposeAsync();
        File.Copy(Path.Combine(Beside("other"), "acceptor-1.db"), In("acceptor-1.db"), overwrite: true);
        Refused("belongs to another store");

        File.Move(In("kept"), In("acceptor-1.db"), overwrite: true);
        await Open().DisposeAsync();
    }

    [Theory]
    [InlineData(1, null)]
    [InlineData(3, 3)]
    public async Task An_overwritten_manifest_is_named_and_the_message_has_the_values_that_repair_it(int acceptors, int? asked)
    {
        string origin;
        await using (var store = Open(acceptors))
        {
            await VoteAsync(store);
            origin = store.Origin;
        }

        await SqliteStoreDirectory.OpenOrCreate(Beside("other"), 1, null, TimeProvider.System).DisposeAsync();
        File.Copy(Path.Combine(Beside("other"), "synod.json"), In("synod.json"), overwrite: true);

        var message = Assert.Throws<StoreDirectoryException>(() => Open(asked)).Message;

        Assert.Contains("synod.json' was overwritten", message, StringComparison.Ordinal);
        Assert.Equal(message, Assert.Throws<StoreDirectoryException>(() => SqliteStoreReader.Open(Root)).Message);
        var manifest = JsonNode.Parse(File.ReadAllText(In("synod.json")))!;
        foreach (var field in new[] { "storeId", "acceptors", "signingKey", "origin" })
        {
            manifest[field] = Regex.Match(message, field + @" ([\w/]+)").Groups[1].Value;
        }

        File.WriteAllText(In("synod.json"), manifest.ToJsonString());
        await using var repaired = Open(asked);
        Assert.Equal((origin, acceptors), (repaired.Origin, repaired.Acceptors.Count(acceptor => acceptor.Store!.HasSlots())));
    }

    [Fact]
    public async Task A_foreign_file_of_votes_is_not_blamed_on_the_manifest()
    {
        await Open(1).DisposeAsync();
        await SqliteStoreDirectory.OpenOrCreate(Beside("other"), 1, null, TimeProvider.System).DisposeAsync();
        File.Copy(Path.Combine(Beside("other"), "acceptor-1.db"), In("acceptor-1.db"), overwrite: true);

        Refused("acceptor-1.db' is not the one that belongs here");
    }

    [Fact]
    public async Task A_lost_index_is_made_anew_and_a_damaged_one_is_reported()
    {
        await Open(3).DisposeAsync();
        File.Delete(In("index.db"));
        await Open().DisposeAsync();
        File.WriteAllText(In("index.db"), "no longer");
        Refused("derived from the chain");
    }

    [Fact]
    public async Task The_key_of_a_store_with_history_is_never_replaced()
    {
        await using (var store = Open(3))
        {
            await VoteAsync(store);
        }

        File.Move(In("signing.key"), In("kept"));
        Refused("is missing. Restore it from a backup: receipts already issued");
        Assert.False(File.Exists(In("signing.key")));

        using (var other = ECDsa.Create(ECCurve.NamedCurves.nistP256))
        {
            File.WriteAllText(In("signing.key"), other.ExportPkcs8PrivateKeyPem());
        }

        Refused("is not this store's");
        File.Move(In("kept"), In("signing.key"), overwrite: true);
        await Open().DisposeAsync();
    }

    [Fact]
    public async Task A_key_that_never_signed_may_be_replaced()
    {
        await Open().DisposeAsync();
        File.Delete(In("signing.key"));
        byte[] key;
        await using (var store = Open())
        {
            key = store.Signer.PublicKey.ToArray();
            await VoteAsync(store);
        }

        await using var again = Open();
        Assert.Equal(key, again.Signer.PublicKey.ToArray());
    }

    [FactIf(Has.Unix)]
    [UnsupportedOSPlatform("windows")]
    public async Task A_key_that_others_can_read_is_worth_a_warning()
    {
        await Open().DisposeAsync();

        File.SetUnixFileMode(In("signing.key"), UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.OtherRead);
        await using var store = Open();
        Assert.Contains("0600", Assert.Single(store.Warnings), StringComparison.Ordinal);
    }

    [FactIf(Has.Unix)]
    [UnsupportedOSPlatform("windows")]
    public async Task A_write_protected_directory_or_file_is_refused()
    {
        const UnixFileMode ReadOnly = UnixFileMode.UserRead | UnixFileMode.UserExecute;
        await Open().DisposeAsync();
        var writable = File.GetUnixFileMode(Root);
        File.SetUnixFileMode(Root, ReadOnly);
        Refused("cannot be written");
        File.SetUnixFileMode(Root, writable);

        File.SetUnixFileMode(In("acceptor-1.db"), ReadOnly);
        Refused("cannot be written");
    }
}
