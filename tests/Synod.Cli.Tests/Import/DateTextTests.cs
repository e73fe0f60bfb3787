using System.Text;
using Synod.Ledger;

namespace Synod.Import.Tests;

public class DateTextTests
{
    [Theory]
    [InlineData("yyMMdd", 1900, "930101", "1993-01-01")]
    [InlineData("yyMMdd", 1900, "000229", null)]
    [InlineData("yyMMdd", 2000, "000229", "2000-02-29")]
    [InlineData("yyMMdd", 1950, "491231", "2049-12-31")]
    [InlineData("yyMMdd", 1950, "500101", "1950-01-01")]
    [InlineData("dd.MM.yyyy", 2000, "31.01.2026", "2026-01-31")]
    [InlineData("dd.MM.yyyy", 2000, "1.1.2026", null)]
    [InlineData("yyyy-MM-dd", 2000, "2026-02-30", null)]
    [InlineData("yyyy-MM-dd", 2000, "", null)]
    [InlineData("d/M/yyyy", 2000, "1/12/2026", "2026-12-01")]
    [InlineData("yyyy-MM-dd H:mm:ss", 2000, "2026-03-02 10:00:00", "2026-03-02T10:00:00")]
    [InlineData("yyyy-MM-dd'T'H:mm:ssK", 2000, "2026-03-02T23:30:00-02:00", "2026-03-02T23:30:00")]
    [InlineData("yyyy-MM-ddTHH:mm:ss", 2000, "2026-03-02T10:00:00", "2026-03-02T10:00:00")]
    [InlineData("yyyy-MM-ddTHH:mm:ssZ", 2000, "2026-03-02T10:00:00Z", "2026-03-02T10:00:00")]
    [InlineData("d MMMM yyyy", 2000, "2 giugno 2026", "2026-06-02")]
    [InlineData("d MMMM yyyy", 2000, "2  June 2026", "2026-06-02")]
    [InlineData("d MMM yyyy", 2000, "2 jui 2026", null)]
    [InlineData("serial", 2000, "46027", "2026-01-05")]
    [InlineData("serial", 2000, "-1", null)]
    public void Dates_are_read_exactly_and_centuries_are_named(string format, int from, string text, string? iso)
    {
        var reader = new DateText(format, from);

        Assert.Equal(iso is not null, reader.TryParse(text, out var read));
        Assert.Equal(iso, iso is null ? null : reader.ToIso(read));
    }

    [Theory]
    [InlineData("yyyy-MM-dd HH:mm", "2026-03-02 10:00", "2026-03-02T09:00:00Z")]
    [InlineData("yyyy-MM-ddTHH:mmZ", "2026-03-02T10:00Z", "2026-03-02T10:00:00Z")]
    [InlineData("yyyy-MM-dd'T'HH:mm'Z'", "2026-03-02T10:00Z", "2026-03-02T10:00:00Z")]
    [InlineData("yyyy-MM-dd H:mm:ss.FFFFFFFK", "2026-03-02t10:00:00.123456789+05:30", "2026-03-02T04:30:00.123456Z")]
    [InlineData("yyyy-MM-dd HH:mmzzz", "2026-03-02 10:00+05:30", "2026-03-02T04:30:00Z")]
    public void A_time_is_one_of_the_ledger_unless_it_names_a_time_zone(string format, string text, string moment)
    {
        Assert.True(LedgerCalendar.TryFind("Europe/Prague", out var prague));
        Assert.True(Timestamp.TryParse(moment, out var expected));
        var reader = new DateText(format, 2000);

        Assert.True(reader.TryParse(text, out var date));
        Assert.True(reader.TryFindMoment(date, prague, out var found));
        Assert.Equal(expected, found);
    }

    [Theory]
    [InlineData("Oct 2, 2026 1:05:33 PM PDT|Nov 2, 2026 1:05:33 p.m. PST", "2026-11-02T21:05:33Z")]
    [InlineData("22.02.2026 10:00:00 UTC|02.03.2026 23:00:00 GMT+9", "2026-03-02T14:00:00Z")]
    [InlineData("2026-03-02 10:00:00 +0530", "2026-03-02T04:30:00Z")]
    [InlineData("Mon, 02 Mar 2026 10:00 CET", "2026-03-02T09:00:00Z")]
    [InlineData("20260302120000[0:GMT]|20260302120000.000[-5:EST]", "2026-03-02T17:00:00Z")]
    [InlineData("2026-03-02 10:00 Asia/Dubai", "2026-03-02T10:00:00Z")]
    [InlineData("Feb 12 2026  9:00AM|Mar  2 2026  1:05\u202FPM", "2026-03-02T13:05:00Z")]
    [InlineData("2026-03-01|2026-03-02 10:00|2026-03-03|2026-03-03 11:00", "2026-03-03T11:00:00Z")]
    [InlineData("Pending|Pending|Pending|2  Sept  2026", "2026-09-02T00:00:00Z")]
    [InlineData("2 gen 2026|2 mar 2026|2 mag 2026|2 ott 2026", "2026-10-02T00:00:00Z")]
    [InlineData("2 febbraio 2026 9:30|2 Luglio 2026 10:00", "2026-07-02T10:00:00Z")]
    [InlineData("31-DIC-25|02-SET-26", "2026-09-02T00:00:00Z")]
    [InlineData("2. März 2026|2. Okt. 2026", "2026-10-02T00:00:00Z")]
    [InlineData("2 févr. 2026|2 AOÛT 2026", "2026-08-02T00:00:00Z")]
    [InlineData("2 de enero de 2026|2 de abr. de 2026", "2026-04-02T00:00:00Z")]
    public async Task Dates_with_times_zones_month_names_and_more_spaces_are_found(string dates, string last)
    {
        var file = "Date;Amount\n" + string.Concat(dates.Split('|').Select(date => $"{date};-4.00\n"));

        var rows = await Maps.ReadAsync(await Downloads.MapOfAsync(file, "--asset EUR"), Encoding.UTF8.GetBytes(file));

        Assert.True(Timestamp.TryParse(last, out var expected));
        Assert.Equal(expected, rows[^1].Transaction!.EffectiveAt);
        Assert.All(rows, row => Assert.True(row.IsIgnored || row.Transaction is not null, row.Problem));
    }
}
