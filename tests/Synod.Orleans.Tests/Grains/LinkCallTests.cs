using System.Collections.Concurrent;
using System.Diagnostics;
using Synod.Engine.Ports;
using Synod.Ledger;
using Synod.Runtime;
using static Synod.Grains.Tests.LedgerCluster;

namespace Synod.Grains.Tests;

/// <summary>The calls of several callers, which share a link to their shard.</summary>
[Collection(nameof(SharedClusters))]
public class LinkCallTests(SharedClusters clusters)
{
    [Theory]
    [OnEachStore]
    public async Task Each_call_has_the_author_of_its_caller_or_none(StoreKind store)
    {
        var cluster = await clusters.OpenBankAsync(store);
        AuthorId[] authors = [new(1), AuthorId.None, new(2), AuthorId.None];

        var outcomes = await SendAsync(cluster, [.. authors.Select((author, i) =>
        {
            Authorship.Current = author;
            return Submit(Pay($"t{i}", "world", "a", 1));
        })]);

        foreach (var (author, place) in authors.Zip(outcomes.Select(outcome => Done(outcome).Place)))
        {
            var block = BlockCodec.Decode((await cluster.Ledger.FindBlockAsync(place.Shard, place.Height, default))!.Value);
            Assert.Equal(author, block.AuthorOf(place.Index));
        }
    }

    [Theory]
    [OnEachStore]
    public async Task A_malformed_command_fails_only_its_caller(StoreKind store)
    {
        var cluster = await clusters.OpenBankAsync(store);

        var outcomes = await SendAsync(
            cluster, [Submit(Pay("before", "world", "a", 1)), Submit(Pay("bad", "a", "a", 1)), Submit(Pay("after", "world", "b", 1))]);

        Assert.IsType<ArgumentException>(outcomes[1].Failure);
        Assert.All([outcomes[0], outcomes[2]], outcome => Assert.False(Done(outcome).IsRepeat));
    }

    [Theory]
    [OnEachStore]
    public async Task Each_call_goes_on_in_the_trace_of_its_caller_if_that_is_sampled(StoreKind store)
    {
        var (cluster, traces) = (await clusters.OpenBankAsync(store), new ConcurrentBag<ActivityTraceId>());
        using var listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name == ShardTracing.Name,
            Sample = (ref options) => options.Name == "submit" ? ActivitySamplingResult.AllData : ActivitySamplingResult.None,
            ActivityStarted = span => traces.Add(span.TraceId),
        };
        ActivitySource.AddActivityListener(listener);
        var (calls, callers) = (new List<IShardCall>(), new List<ActivityTraceId>());
        foreach (var id in new[] { "one", "other", "unsampled" })
        {
            using var caller = new Activity(id).Start();
            caller.ActivityTraceFlags = id == "unsampled" ? ActivityTraceFlags.None : ActivityTraceFlags.Recorded;
            calls.Add(Submit(Pay(id, "world", "a", 1)));
            callers.Add(caller.TraceId);
        }

        await SendAsync(cluster, [.. calls]);

        Assert.Equal([true, true, false], callers.Select(traces.Contains));
    }

    [Theory]
    [OnEachStore]
    public async Task A_rider_is_answered_at_once_and_precedes_the_next_command(StoreKind store)
    {
        var cluster = await clusters.OpenBankAsync(store);
        var payment = Pay("rider", "world", "a", 1);

        var queued = await SendAsync(cluster, [SubmitCall.OfCaller([payment], new SubmitOptions { IsRider = true })]);
        var repeated = await SendAsync(cluster, [Submit(payment)]);

        Assert.Empty(ResultsOf(Assert.Single(queued)));
        Assert.True(Done(Assert.Single(repeated)).IsRepeat);
    }

    [Theory]
    [OnEachStore]
    public async Task A_new_payment_comes_back_with_its_transaction(StoreKind store)
    {
        var cluster = await clusters.OpenBankAsync(store);

        var outcomes = await SendAsync(cluster, [Submit(Pay("new", "world", "a", 1))]);

        Assert.Equal("new", Done(outcomes[0]).Transaction!.Creation.Id.Value);
    }

    [Theory]
    [OnEachStore]
    public async Task Gathered_payments_come_back_with_their_transactions(StoreKind store)
    {
        var cluster = await clusters.OpenBankAsync(store);
        var payments = BulkTransactions.ToBatch([Pay("one", "world", "a", 1), Pay("other", "world", "b", 1)]);

        var outcomes = await SendAsync(cluster, [SubmitCall.OfCaller(payments, new SubmitOptions { IsGathered = true })]);

        var results = ResultsOf(Assert.Single(outcomes)).Cast<CommandResult.Done>();
        Assert.Equal(["one", "other"], results.Select(done => done.Transaction?.Creation.Id.Value));
    }

    private static SubmitCall Submit(Command command) => SubmitCall.OfCaller([command], default);

    private static CommandResult.Done Done(CallOutcome outcome) => Assert.IsType<CommandResult.Done>(Assert.Single(ResultsOf(outcome)));

    private static IReadOnlyList<CommandResult> ResultsOf(CallOutcome outcome) => outcome.As<Submitted>().Results;

    private static Task<CallOutcome[]> SendAsync(LedgerCluster cluster, IShardCall[] calls) =>
        ShardGrainCalls.AllOverLinkAsync(cluster.Silos.First(silo => silo != cluster.LeaderOfBank()), $"{cluster.Name}/0", calls);
}
