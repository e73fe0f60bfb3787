namespace Synod.Cli.Tests;

/// <summary>The scheduled runs into a folder notice a segment that has decayed, although no new block makes them read it.</summary>
public sealed class SegmentScrubTests : BackedUpBank
{
    private static readonly TimeSpan Week = TimeSpan.FromDays(7);
    private static readonly DateTimeOffset Start = new(2027, 1, 6, 10, 17, 0, TimeSpan.Zero);

    private string Folder => Files["backup"];

    [Fact]
    public void The_hourly_runs_of_a_week_share_the_segments_evenly_and_read_each_once()
    {
        var segments = Segments(16_800);

        var runs = Enumerable.Range(0, 168)
            .Select(hour => SegmentScrub.DueBetween(Start.AddHours(hour), Start.AddHours(hour + 1), segments).ToArray())
            .ToArray();

        Assert.Equal(segments, runs.SelectMany(due => due).OrderBy(segment => segment.First));
        Assert.All(runs, due => Assert.InRange(due.Length, 50, 150));
    }

    [Theory]
    [InlineData(-1, 0)]
    [InlineData(0, 0)]
    [InlineData(7, 100)]
    [InlineData(400, 100)]
    public void A_run_reads_at_most_all_segments_and_none_if_the_clock_went_back(int days, int count) =>
        Assert.Equal(count, SegmentScrub.DueBetween(Start, Start.AddDays(days), Segments(100)).Count());

    [Fact]
    public async Task A_decayed_segment_fails_every_run_until_it_is_whole_again()
    {
        Expect(await BackUpAsync(TimeSpan.Zero));
        var segment = Directory.GetFiles(Path.Combine(Folder, "chains", "bank", "0"), "*.blocks").Single();
        var whole = await File.ReadAllBytesAsync(segment);
        await File.WriteAllBytesAsync(segment, [.. whole[..^1], (byte)~whole[^1]]);

        Expect(await BackUpAsync(Week), ExitCode.VerificationFailed, Path.GetFileName(segment));
        Expect(await BackUpAsync(Week + TimeSpan.FromMinutes(1)), ExitCode.VerificationFailed, Path.GetFileName(segment));

        await File.WriteAllBytesAsync(segment, whole);
        Expect(await BackUpAsync(Week + TimeSpan.FromMinutes(2)));
        await DoAsync($"backup verify {Folder}");
    }

    private static ListedObject[] Segments(int count)
    {
        var random = new Random(1);
        return [.. Enumerable.Range(1, count).Select(height => SegmentAt((ulong)height, random.NextInt64()))];
    }

    private static ListedObject SegmentAt(ulong height, long random) =>
        new($"chains/bank/0/{height}-{height}.1-{random:x16}.blocks", height, height, TreeSize: 0, Bytes: 0, Sha256: "");

    private async Task<CliRun> BackUpAsync(TimeSpan ahead)
    {
        using var output = new StringWriter();
        using var error = new StringWriter();
        var host = new CliHost { Out = output, Error = error, Clock = new LaterClock(ahead) };
        var code = await SynodCli.RunAsync(["backup", "--data", Data, "-o", Folder, "--key-kept-elsewhere"], host, default);
        return new CliRun((ExitCode)code, output.ToString(), error.ToString());
    }

    private sealed class LaterClock(TimeSpan ahead) : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + ahead;
    }
}
