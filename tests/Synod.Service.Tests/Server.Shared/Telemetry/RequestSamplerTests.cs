using System.Diagnostics;
using Microsoft.Extensions.Time.Testing;
using OpenTelemetry.Trace;

namespace Synod.Server.Shared.Tests;

public class RequestSamplerTests
{
    [Fact]
    public void A_hundred_requests_a_second_are_traced_and_nothing_that_a_silo_does_by_itself()
    {
        var time = new FakeTimeProvider();
        var sampler = new RequestSampler(time);
        Assert.Equal(0, TakenOf(ActivityKind.Client));
        Assert.Equal(100, TakenOf(ActivityKind.Server));
        Assert.Equal(0, TakenOf(ActivityKind.Server));
        time.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(100, TakenOf(ActivityKind.Server));

        int TakenOf(ActivityKind kind) => Enumerable.Range(0, 150).Count(_ =>
            sampler.ShouldSample(new SamplingParameters(default, ActivityTraceId.CreateRandom(), "span", kind)).Decision
                == SamplingDecision.RecordAndSample);
    }

    [Theory]
    [InlineData(false, SamplingDecision.Drop)]
    [InlineData(true, SamplingDecision.RecordAndSample)]
    public void A_delivery_is_traced_if_its_cause_was(bool hasLink, SamplingDecision expected)
    {
        var cause = new ActivityContext(ActivityTraceId.CreateRandom(), ActivitySpanId.CreateRandom(), ActivityTraceFlags.Recorded);
        ActivityLink[] links = hasLink ? [new ActivityLink(cause)] : [];
        var delivery = new SamplingParameters(default, ActivityTraceId.CreateRandom(), "span", ActivityKind.Consumer, links: links);

        Assert.Equal(expected, new RequestSampler(new FakeTimeProvider()).ShouldSample(delivery).Decision);
    }
}
