using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Time.Testing;
using Synod.Engine.Ports;

namespace Synod.Cli.Tests;

/// <summary>Requests to a bucket that get no response, or a slow one.</summary>
public sealed class RequestLimitTests
{
    private readonly FakeTimeProvider _time = new();
    private int _requests;

    [Fact]
    public async Task An_upload_without_a_response_is_repeated()
    {
        await using var bucket = await MockS3.StartAsync(S3Habit.NoVersions);
        bucket.Intercept = context => _requests == 0 ? HangAsync(context) : Task.FromResult<IResult?>(null);
        using var place = Open("s3", bucket);

        Assert.NotNull(place.Write("name", [7], null));

        Assert.Equal(7, Assert.Single(bucket.Objects["name"]));
    }

    [Theory]
    [InlineData("s3")]
    [InlineData("azure")]
    public async Task A_silent_server_fails_a_request_after_three_tries(string scheme)
    {
        await using var bucket = await MockS3.StartAsync(S3Habit.NoVersions);
        bucket.Intercept = HangAsync;
        using var place = Open(scheme, bucket);

        var failure = Assert.Throws<CliException>(() => place.Read("name"));

        Assert.Equal((ExitCode.Unavailable, 3), (failure.Code, _requests));
        Assert.Contains("does not answer in time", failure.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(31, 1)]
    [InlineData(100, 2)]
    [InlineData(570, 3)]
    public void Each_try_gives_a_segment_more_time(int seconds, int tries) => Assert.Equal(tries, RequestLimit.Send(
        limit =>
        {
            var number = ++_requests;
            limit.Allow(8 << 20);
            _time.Advance(Timeouts.BucketRequest + TimeSpan.FromSeconds(seconds));
            limit.Token.ThrowIfCancellationRequested();
            return Task.FromResult(number);
        },
        _time, default));

    private IObjectStore Open(string scheme, MockS3 server) => scheme == "s3"
        ? new S3ObjectStore(BucketAddress.Parse("s3://books"), new(new Uri(server.Url), null, MockS3.Variable), default) { Time = _time }
        : new BlobObjectStore(
            BucketAddress.Parse("azure://books"), $"AccountName=dev;AccountKey=ZGV2;BlobEndpoint={server.Url}/dev", default)
        {
            Time = _time,
        };

    private async Task<IResult?> HangAsync(HttpContext context)
    {
        _requests++;
        _time.Advance(Timeouts.BucketRequest);
        var never = new TaskCompletionSource().Task;
        await never.WaitAsync(context.RequestAborted).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return Results.Empty;
    }
}
