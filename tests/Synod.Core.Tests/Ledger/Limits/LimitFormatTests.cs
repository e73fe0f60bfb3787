using System.Globalization;
using System.Security.Cryptography;
using Synod.Proofs;
using static Synod.Ledger.Tests.Limits;
using static Synod.Ledger.Tests.Wallets;

namespace Synod.Ledger.Tests;

/// <summary>Debit limits in entries, digests and snapshots, and the ends of their periods.</summary>
public class LimitFormatTests
{
    // At time 1, revision 2 of "a" after position 3: no overdraft, open, the same metadata.
    private const string Change = "0124" + "0000000000000001" + "0161" + "00000002" + "0000000000000003" + "0000" + "00" + "00";

    private static readonly string ExtendedChange = "0126" + Change[4..];

    [Fact]
    public void Both_kinds_have_the_documented_bytes()
    {
        var change = new AccountChanged(new(1), Make.Account("a"), 2, 3, Overdraft.None, AccountStatus.Open, null)
        {
            DebitLimits = new([new(LimitPeriod.Day, new(0)), new(LimitPeriod.Month, new(500))]),
        };

        AssertBytes(change, Change + "02" + "00" + "00" + "01" + "0201f4");
        AssertBytes(new DayBegun(new(1), new(2), new(3)), "0125" + "0000000000000001" + "0000000000000002" + "0000000000000003");
        Assert.Throws<ArgumentException>(() => EntryCodec.Encode(change with { DebitLimits = new([]) }));

        static void AssertBytes(Entry entry, string hex)
        {
            var bytes = Convert.FromHexString(hex);
            Assert.Equal(bytes, EntryCodec.Encode(entry));
            Assert.Equal(entry, EntryCodec.Decode(bytes));
            Assert.All(bytes, (_, end) => Assert.Throws<FormatException>(() => EntryCodec.Decode(bytes.AsMemory(0, end))));
        }
    }

    [Fact]
    public void Kinds_38_to_41_have_the_documented_bytes()
    {
        const string One = "0000000000000001";
        var a = Make.Account("a");
        var change = new AccountChanged(new(1), a, 2, 3, Overdraft.None, AccountStatus.Open, null)
        {
            DebitLimits = new([Per(LimitPeriod.Day, 0), Per(LimitPeriod.Week, 7, start: 3), Per(LimitPeriod.Month, 500, warn: 80)]),
        };
        var limit = new AccountDebitLimit(a, Make.Usd, LimitPeriod.Week, new(7), new(6), new(2)) { WarnAtPercent = 50, Extra = new(4) };
        Dictionary<Entry, string> examples = new()
        {
            [change] = ExtendedChange + "03" + "00" + "00" + "0100" + "02" + "0107" + "0300" + "01" + "0201f4" + "0150",
            [new LimitPeriodSet(new(1), a, LimitPeriod.Week, new(2), new(5), IsReset: true)] =
                "0127" + One + "0161" + "02" + "0000000000000002" + "0105" + "01",
            [new LimitsPassed(new(1), Make.Id("t"))] = "0128" + One + "0174",
            [new LimitWarned(new(1), limit)] =
                "0129" + One + "0161" + "055553442f32" + "02" + "0107" + "0132" + "0000000000000002" + "0104" + "0106",
        };

        foreach (var (entry, hex) in examples)
        {
            var bytes = Convert.FromHexString(hex);
            Assert.Equal(bytes, EntryCodec.Encode(entry));
            Assert.Equal(entry, EntryCodec.Decode(bytes));
            Assert.All(bytes, (_, end) => Assert.Throws<FormatException>(() => EntryCodec.Decode(bytes.AsMemory(0, end))));
        }
    }

    [Theory]
    [InlineData("00")]
    [InlineData("01" + "00000100")]
    [InlineData("01" + "00000250")]
    [InlineData("01" + "02000000")]
    [InlineData("01" + "02000800")]
    [InlineData("01" + "01002000")]
    [InlineData("01" + "02000165")]
    [InlineData("01" + "03000150")]
    [InlineData("02" + "01000100" + "02000100")]
    public void Extended_limits_have_one_encoding(string limits) =>
        Assert.Throws<FormatException>(() => EntryCodec.Decode(Convert.FromHexString(ExtendedChange + limits)));

    [Fact]
    public void Only_a_limit_with_an_extra_a_warning_or_a_reset_has_a_further_record_in_the_digest()
    {
        var shard = OpenLimited();
        var before = shard.State.Digest.ToArray();
        shard.Have(ThisPeriod(1, LimitPeriod.Day, Day, extra: 9, reset: true)).Commit();

        var records = Convert.FromHexString(
            "41" + "03616461" + "055553442f32" + "00" + "0000" + "00" + "022710" + "00" + "00"
            + "4c" + "03616461" + "00" + Make.At(Day).Microseconds.ToString("x16", CultureInfo.InvariantCulture) + "00"
            + "58" + "0109" + "00" + "00000002"
            + "4c" + "03616461" + "01" + "0000000000000000" + "00");
        Assert.Equal(new Hash256(SHA256.HashData([.. before, .. records])), shard.State.Digest);
    }

    [Fact]
    public void A_snapshot_keeps_extras_warnings_and_resets()
    {
        var shard = WithExtendedLimits();
        var snapshot = SnapshotCodec.Encode(shard.State);
        var restored = SnapshotCodec.Decode(snapshot);
        Assert.Equal(13, snapshot[0]);

        Assert.Equal("3", shard.KindsOf(Pay("p", 1)));
        shard.Commit();
        restored.Commit(restored.Replay(BlockCodec.Decode(shard.Blocks[^1])));
        Assert.Equal(SnapshotCodec.Encode(shard.State), SnapshotCodec.Encode(restored));
    }

    [Theory]
    [InlineData("00")]
    [InlineData("01" + "0200")]
    [InlineData("02" + "0000" + "0000")]
    [InlineData("02" + "0100" + "0000")]
    [InlineData("03" + "0000" + "0100" + "0100")]
    public void Limits_have_one_encoding(string limits) => Assert.Contains(
        "one or two debit limits", Assert.Throws<FormatException>(() => EntryCodec.Decode(Convert.FromHexString(Change + limits))).Message,
        StringComparison.Ordinal);

    [Fact]
    public void The_digest_has_a_record_for_each_limit_of_a_debited_account()
    {
        var shard = OpenLimited();
        var before = shard.State.Digest.ToArray();
        shard.Have(Pay("p", 7)).Commit();

        var records = Convert.FromHexString(
            "41" + "03616461" + "055553442f32" + "00" + "0000" + "0107" + "022710" + "00" + "00"
            + "41" + "0573616c6573" + "055553442f32" + "00" + "0000" + "00" + "0107" + "00" + "00"
            + "4c" + "03616461" + "00" + Hex(Day) + "0107"
            + "4c" + "03616461" + "01" + Hex(February) + "0107");
        Assert.Equal(new Hash256(SHA256.HashData([.. before, .. records])), shard.State.Digest);

        static string Hex(long seconds) => Make.At(seconds).Microseconds.ToString("x16", CultureInfo.InvariantCulture);
    }

    [Fact]
    public void A_state_goes_on_from_its_snapshot_with_what_each_reservation_has_counted()
    {
        var shard = WithEverything();
        var snapshot = SnapshotCodec.Encode(shard.State);
        var restored = SnapshotCodec.Decode(snapshot);
        Assert.Equal((13, shard.State.Size), (snapshot[0], restored.Size));

        Assert.Equal("95 95", shard.Have(Make.VoidIt("s"), Make.VoidIt("t"), Pay("p", 90)).Used());
        restored.Commit(restored.Replay(BlockCodec.Decode(shard.Blocks[^1])));

        Assert.Equal(SnapshotCodec.Encode(shard.State), SnapshotCodec.Encode(restored));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_changed_snapshot_is_refused_or_read_as_it_stands(bool isExtended)
    {
        var bytes = SnapshotCodec.Encode((isExtended ? WithExtendedLimits() : WithEverything()).State)[..^32];

        Assert.All(Enumerable.Range(bytes.Length - 130, 130), at =>
        {
            var changed = (byte[])bytes.Clone();
            changed[at] ^= 0x40;
            byte[] sealedAgain = [.. changed, .. SHA256.HashData(changed)];
            var fault = Record.Exception(() => Assert.Equal(sealedAgain, SnapshotCodec.Encode(SnapshotCodec.Decode(sealedAgain))));
            Assert.True(fault is null or FormatException, $"{at}: {fault}");
        });
    }

    [Theory]
    [InlineData("Europe/Prague", "2027-03-27T23:00:00Z", "2027-03-28T22:00:00Z", "2027-03-31T22:00:00Z")]
    [InlineData("Europe/Prague", "2027-10-30T22:00:00Z", "2027-10-31T23:00:00Z", "2027-10-31T23:00:00Z")]
    [InlineData("Pacific/Kiritimati", "2027-12-31T09:59:59Z", "2027-12-31T10:00:00Z", "2027-12-31T10:00:00Z")]
    [InlineData("UTC", "2028-02-01T00:00:00Z", "2028-02-02T00:00:00Z", "2028-03-01T00:00:00Z")]
    [InlineData("America/Sao_Paulo", "2017-10-14T12:00:00Z", "2017-10-15T03:00:00Z", "2017-11-01T02:00:00Z")]
    [InlineData("America/Sao_Paulo", "2018-02-18T01:30:00Z", "2018-02-18T03:00:00Z", "2018-03-01T03:00:00Z")]
    public void Periods_end_at_local_midnight_also_where_summer_time_skips_or_repeats_it(string zone, string now, string day, string month)
    {
        Assert.True(LedgerCalendar.TryFind(zone, out var calendar));

        var ends = default(PeriodEnds).At(Time(now), calendar)!.Value;

        Assert.Equal(new PeriodEnds(Time(day), Time(month)), ends);
        Assert.True(ends.MayFollow(default, Time(now)));

        static Timestamp Time(string text) => Timestamp.From(DateTimeOffset.Parse(text, CultureInfo.InvariantCulture));
    }

    private static TestShard WithExtendedLimits() => OpenLimited().Have(
        Set(Per(LimitPeriod.Week, 100, warn: 50), Per(LimitPeriod.Month, 250, start: 15)),
        ThisPeriod(2, LimitPeriod.Week, Monday, extra: 10, reset: true), Hold("r", 60)).Next(4);

    private static TestShard WithEverything() => OpenLimited().Have(Hold("r", 40), Limit(9, account: "bob"))
        .Next(Day).Have(Hold("s", 50).Instead("r"), Hold("t", 20), Pay("a", 5)).Next(Day + 1);
}
