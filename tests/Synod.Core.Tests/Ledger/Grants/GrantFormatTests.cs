using System.Security.Cryptography;
using static Synod.Ledger.Tests.Wallets;

namespace Synod.Ledger.Tests;

/// <summary>Grants in entries, snapshots and receipts.</summary>
public class GrantFormatTests
{
    // A payment "p" of 5 from "a" to "b" at time 1, and the flags of addition 16384.
    private const string Payment = "0203" + "0000000000000001" + "0170" + "0001" + "0161" + "0162" + "0105" + "0000" + "00" + "00" + "8040";

    // The grant "g" that expires at time 9, given by "c".
    private const string OfGrant = "0167" + "0000000000000009" + "0163";

    [Fact]
    public void Grant_changes_have_the_documented_bytes()
    {
        var entry = new TransactionPosted(new(1), Make.Id("p"), new TransferList([Make.Move("a", "b", 5)]), default, null, null)
        {
            Additions = new() { GrantChanges = new([new(0, GrantChangeKind.Drawn, Make.Id("g"), new(9), Make.Account("c"), new(3))]) },
        };
        var bytes = Convert.FromHexString(Payment + "0001" + "0000" + "01" + OfGrant + "0103");

        Assert.Equal(bytes, EntryCodec.Encode(entry));
        Assert.Equal(entry, EntryCodec.Decode(bytes));
        Assert.All(bytes, (_, end) => Assert.Throws<FormatException>(() => EntryCodec.Decode(bytes.AsMemory(0, end))));
        Assert.Throws<ArgumentException>(() => EntryCodec.Encode(new PendingVoided(new(1), entry.Id) { Additions = entry.Additions }));
    }

    [Fact]
    public void A_kept_amount_has_the_documented_bytes()
    {
        var entry = new GrantKept(new(1), Make.Id("g"), new(Make.Account("a"), new(9), Make.Account("c")), new(3));
        var bytes = Convert.FromHexString("0130" + "0000000000000001" + "0167" + "0161" + "0000000000000009" + "0163" + "0103");

        Assert.Equal(bytes, EntryCodec.Encode(entry));
        Assert.Equal(entry, EntryCodec.Decode(bytes));
    }

    [Theory]
    [InlineData("0000", "are none")]
    [InlineData("0001" + "0000" + "04" + OfGrant + "0103", "of no kind")]
    [InlineData("0001" + "0000" + "01" + OfGrant + "00", "of no amount")]
    [InlineData("0001" + "0001" + "01" + OfGrant + "0103", "of no transfer")]
    [InlineData("0002" + "0001" + "01" + OfGrant + "0103" + "0000" + "01" + OfGrant + "0103", "out of order")]
    [InlineData("0001" + "0000" + "01" + "0120" + "0000000000000009" + "0163" + "0103", "not a transaction id")]
    [InlineData("0001" + "0000" + "01" + "0167" + "0000000000000009" + "00" + "0103", "not an account id")]
    public void Malformed_grant_changes_are_refused(string changes, string says) => Assert.Contains(
        says, Assert.Throws<FormatException>(() => EntryCodec.Decode(Convert.FromHexString(Payment + changes))).Message,
        StringComparison.Ordinal);

    [Fact]
    public void Only_grants_raise_the_version_of_a_snapshot()
    {
        var shard = Open().Have(Give("A", 30, until: 100) with { Bounds = [new(Make.Account("ada"), AtMost: Make.Units(30))] }).Next(3);
        Assert.Equal(10, SnapshotCodec.Encode(shard.State)[0]);

        shard.Have(Pay("all", 30)).Next(4).Have(TopUp("plain", 1)).Commit();

        Assert.Equal(9, SnapshotCodec.Encode(shard.State)[0]);
        Assert.Equal((false, null), (shard.State.HasGrants, shard.State.NextExpiry));
    }

    [Fact]
    public void A_state_goes_on_from_its_snapshot_with_its_draws_and_the_dates_of_its_lapses()
    {
        var shard = WithEverything();
        var restored = SnapshotCodec.Decode(SnapshotCodec.Encode(shard.State));
        Assert.Equal(shard.State.NextExpiry, restored.NextExpiry);

        Assert.Equal("Lapsed A 10 at 150", shard.Next(160).Lapses());
        Assert.Equal("Drawn A 20, Drawn B 1", shard.ChangesOf(Make.PostIt("job", 21)));
        shard.Commit();
        restored.Commit(restored.Replay(BlockCodec.Decode(shard.Blocks[^1])));

        Assert.Equal(SnapshotCodec.Encode(shard.State), SnapshotCodec.Encode(restored));
    }

    [Theory]
    [InlineData(false, "do not add up to their reserved amounts")]
    [InlineData(true, "is invalid or out of order")]
    public void A_snapshot_with_a_changed_byte_is_refused_or_is_read_as_it_stands(bool hasNotes, string reasonOfVersion)
    {
        var snapshot = SnapshotCodec.Encode((hasNotes ? WithNotes() : WithEverything()).State);
        var reasons = new List<string>();
        for (var at = 0; at < snapshot.Length - SHA256.HashSizeInBytes; at++)
        {
            var changed = snapshot.ToArray();
            changed[at] ^= 1;
            SHA256.HashData(changed.AsSpan(..^SHA256.HashSizeInBytes), changed.AsSpan(^SHA256.HashSizeInBytes..));
            try
            {
                Assert.Equal(changed, SnapshotCodec.Encode(SnapshotCodec.Decode(changed)));
            }
            catch (FormatException e)
            {
                reasons.Add(e.Message);
            }
        }

        Assert.All(
            [reasonOfVersion, "or of no giver", "or does not exist"],
            says => Assert.Contains(reasons, reason => reason.Contains(says, StringComparison.Ordinal)));
    }

    [Fact]
    public void A_change_of_expiry_has_the_documented_bytes()
    {
        var entry = new GrantExpiryChanged(new(1), Make.Id("g"), new(5), new([new(Make.Account("a"), new(9), Make.Account("c"))]));
        const string Head = "0122" + "0000000000000001" + "0167";
        const string Named = "0001" + "0161" + "0000000000000009" + "0163";
        var bytes = Convert.FromHexString(Head + "0000000000000005" + Named);

        Assert.Equal(bytes, EntryCodec.Encode(entry));
        Assert.Equal(entry, EntryCodec.Decode(bytes));
        Assert.All(bytes, (_, end) => Assert.Throws<FormatException>(() => EntryCodec.Decode(bytes.AsMemory(0, end))));
        Assert.Throws<FormatException>(() => EntryCodec.Decode(Convert.FromHexString(Head + "0000000000000005" + "0000")));
        Assert.Throws<FormatException>(() => EntryCodec.Decode(Convert.FromHexString(Head + "0000000000000000" + Named)));
        Assert.Throws<ArgumentException>(() => EntryCodec.Encode(entry with { ExpiresAt = default }));
    }

    [Fact]
    public void A_snapshot_has_version_11_only_while_a_note_counts()
    {
        var shard = Open().Have(Give("A", 30, until: 100), Pay("all", 30), Expire("A", 50)).Next(3);
        Assert.Equal(11, SnapshotCodec.Encode(shard.State)[0]);
        Assert.Equal((false, null), (shard.State.HasGrants, shard.State.NextExpiry));

        shard.Next(99).Have(TopUp("before", 1)).Next(100);
        Assert.Equal(11, SnapshotCodec.Encode(shard.State)[0]);
        shard.Have(TopUp("after", 1)).Commit();
        Assert.Equal(9, SnapshotCodec.Encode(shard.State)[0]);
    }

    [Fact]
    public void A_state_goes_on_from_its_snapshot_with_its_notes()
    {
        var shard = WithNotes();
        var restored = SnapshotCodec.Decode(SnapshotCodec.Encode(shard.State));
        Assert.Equal(shard.State.NextExpiry, restored.NextExpiry);

        Assert.Equal("A 30/0, C 1/0, = 31", shard.Next(150).HaveWithoutLapse(Refund("back", "order")).Wallet());
        restored.Commit(restored.Replay(BlockCodec.Decode(shard.Blocks[^1])));

        Assert.Equal(SnapshotCodec.Encode(shard.State), SnapshotCodec.Encode(restored));
    }

    // A is spent and extended, B is charged, and C is extended.
    private static TestShard WithNotes()
    {
        var shard = Open().Have(Give("A", 30, until: 100), Give("B", 20, until: 110), Give("C", 1, until: 120), Pay("order", 50));
        shard.Have(Expire("A", 300), ChargeBack("dispute", "B"), Expire("C", 400)).Commit();
        return shard;
    }

    private static TestShard WithEverything()
    {
        var shard = Open().Have(Give("A", 30, until: 100), Give("B", 20, until: 300), Give("C", 1, until: 400, to: "bob"));
        shard.Have(Pay("order", 10), Hold("job", 25)).Next(150).HaveWithoutLapse(Refund("back", "order")).Commit();
        return shard;
    }
}
