using System.Net;

namespace Synod.Simulation.Tests;

/// <summary>A service that needs two of three witnesses, in virtual time. A payment that waits fails every test.</summary>
public sealed class CollectingTests
{
    private const string TwoOfThree = "group q 2 w1 w2 w3";

    private readonly World _world = new(1, keepTranscript: true);
    private readonly Network _network;
    private readonly SimWitness[] _witnesses;
    private readonly WitnessPolicy _policy;
    private WitnessedServer _server;

    public CollectingTests()
    {
        _network = new Network(_world);
        _witnesses = [new(_world, "w1"), new(_world, "w2"), new(_world, "w3")];
        _server = new WitnessedServer(_world, _network, _witnesses, "server", shards: 1);
        _policy = _server.Policy = _server.PolicyWith(TwoOfThree);
        Start(_server);
        AssertWitnessed();
    }

    private string Warnings => string.Join('\n', _server.Ledgers.Warnings);

    private string Summary => Shard.SummarizeWitnesses(_server.Ledgers.Shards).Single();

    private double Unwitnessed => _server.Ledgers.Shards.Last().Unwitnessed.TotalSeconds;

    [Fact]
    public void Witnesses_are_asked_each_minute_if_the_tree_has_grown_and_each_second_for_receipts()
    {
        var before = _witnesses[0].Requests;
        Run(_server.PayAsync);
        Pass(50);
        Assert.EndsWith("6 of 7 entries are cosigned by w1, w2, w3.", Summary, StringComparison.Ordinal);
        Assert.InRange(Unwitnessed, 40, 51);

        Pass(600);
        Assert.Equal((before + 1, 0, ""), (_witnesses[0].Requests, Unwitnessed, Warnings));

        var start = _world.Now;
        Assert.All(Run(() => Task.WhenAll(Enumerable.Range(0, 20).Select(_ => _server.PayWitnessedAsync()))), Assert.NotNull);
        Assert.NotNull(Run(_server.PayWitnessedAsync));
        Assert.InRange(_witnesses[0].Requests - before - 1, 2, 3);
        Assert.InRange((_world.Now - start).TotalSeconds, 1, 2.2);
    }

    [Fact]
    public void Receipts_bear_one_absent_witness_fail_with_two_and_come_again_with_them()
    {
        _network.Cut("server", "w1");
        Assert.InRange(AssertWitnessed(), 0, 1.1);
        Assert.InRange(AssertWitnessed(), 0, 1.1);

        _network.Cut("server", "w2");
        Assert.Null(Run(_server.PayWitnessedAsync));
        Pass(600);
        Assert.Matches("^The witness w1 does not answer .*\nThe witness w2 does not answer", Warnings);
        Assert.Single(_world.Transcript.Lines, line => line.Contains("says: The witness w1", StringComparison.Ordinal));
        Assert.InRange(Unwitnessed, 600, 620);

        _network.MendAll();
        AssertWitnessed();
        Pass(70);
        Assert.Equal(("", 0), (Warnings, Unwitnessed));
    }

    [Fact]
    public void Slow_witnesses_cosign_the_same_checkpoint_while_the_tree_grows()
    {
        (_witnesses[0].Delay, _witnesses[1].Delay) = (TimeSpan.FromSeconds(3), TimeSpan.FromSeconds(4.4));
        _network.Cut("server", "w3");

        Assert.All(Run(() => Task.WhenAll(Enumerable.Range(0, 20).Select(PayLaterAsync))), Assert.NotNull);
        Assert.Contains("w1 is slow: it took 3 seconds.", Summary, StringComparison.Ordinal);

        async Task<WitnessedProof?> PayLaterAsync(int seconds)
        {
            await _server.Process.PassAsync(TimeSpan.FromSeconds(seconds));
            return await _server.PayWitnessedAsync();
        }
    }

    [Theory]
    [InlineData(200, null, "without a valid cosignature")]
    [InlineData(200, "<html>", "without a valid cosignature")]
    [InlineData(403, "", "knows none of the keys")]
    [InlineData(404, "", "does not know the log")]
    [InlineData(409, "999\n", "has a larger tree of .*: 999 entries, and this service has 7")]
    [InlineData(409, "7\n", "has another tree")]
    [InlineData(409, "", "has another tree")]
    [InlineData(409, "-1\n", "with status 409")]
    [InlineData(422, "", "has another tree")]
    [InlineData(500, "a\u001b\nb", "with status 500: \"a  b\"")]
    public void A_witness_that_lies_or_refuses_is_named_and_asked_less_often(int status, string? body, string sentence)
    {
        _witnesses[0].Answer = _ => Task.FromResult(new WitnessAnswer((HttpStatusCode)status, body ?? _witnesses[0].Cosign("x\n").Body));

        AssertWitnessed();
        Pass(300);

        Assert.Matches("^The witness w1 .*" + sentence, Warnings);
        Assert.InRange(_witnesses[0].Requests, 8, 25);
    }

    [Fact]
    public void A_witness_that_restarts_without_its_state_is_named_for_an_hour()
    {
        _witnesses[0].LoseState();

        AssertWitnessed();

        Assert.Matches("^The witness w1 has lost its state: it had cosigned 6 entries of .*, and then knew 0", Warnings);
        Pass(3620);
        Assert.Empty(Warnings);
    }

    [Fact]
    public void A_new_key_needs_no_new_policy_and_is_a_warning_until_it_is_listed()
    {
        var (answer, old) = (_witnesses[0].Answer, _policy.Logs.Single());
        _witnesses[0].Answer = request =>
            request.Note.Signatures.Any(old.IsNamedBy) ? answer(request) : Task.FromResult(new WitnessAnswer(HttpStatusCode.Forbidden, ""));
        _server.ChangeKey();

        AssertWitnessed();
        Assert.StartsWith("The policy lacks the present key", Warnings, StringComparison.Ordinal);

        _server.Policy = _server.PolicyWith(TwoOfThree);
        Pass(11);
        Assert.Empty(Warnings);
    }

    [Fact]
    public void A_new_policy_keeps_the_cosignatures_and_demands_its_own_quorum()
    {
        _network.Cut("server", "w3");
        AssertWitnessed();
        var before = _witnesses[0].Requests;

        _server.Policy = _server.PolicyWith("group q all w1 w2 w3");
        Pass(11);
        Assert.EndsWith("no checkpoint with a quorum yet.", Summary, StringComparison.Ordinal);

        _server.Policy = _policy;
        Pass(11);
        Assert.EndsWith("7 of 7 entries are cosigned by w1, w2.", Summary, StringComparison.Ordinal);
        Assert.Equal(before, _witnesses[0].Requests);
    }

    [Fact]
    public void A_new_leader_learns_the_sizes_from_the_witnesses()
    {
        Array.ForEach(_witnesses, witness => witness.Delay = TimeSpan.FromSeconds(0.9));
        Start(_server);
        Pass(1.1);
        Assert.EndsWith("its leader has no checkpoint with a quorum yet.", Summary, StringComparison.Ordinal);

        AssertWitnessed();
        Assert.Empty(Warnings);
    }

    [Fact]
    public void A_new_timeline_is_not_witnessed_until_it_is_listed()
    {
        Start(_server.Fork("restored", new Timeline(7)));

        Assert.Contains("has no witnesses", Run(_server.PayWitnessedAsync)!.Problem, StringComparison.Ordinal);
        Pass(2);
        Assert.Matches("timeline-00000007.* is a new timeline, and is not witnessed", Warnings);

        _server.Policy = _server.PolicyWith(TwoOfThree);
        Assert.Throws<ProofException>(() => AssertWitnessed());
        AssertWitnessed(_server.Policy);
        Assert.Empty(Warnings);
    }

    [Fact]
    public void A_drain_waits_for_no_witness_and_ends_waiting_receipts()
    {
        Array.ForEach(_witnesses, witness => witness.Delay = TimeSpan.FromHours(1));
        var start = _world.Now;

        var refused = Run(async () =>
        {
            var waiting = _server.PayWitnessedAsync();
            await _server.Process.PassAsync(TimeSpan.FromSeconds(2));
            await _server.Ledgers.DrainAsync();
            await Task.WhenAny(waiting);
            return waiting.Exception?.InnerException as UnavailableException;
        });

        Assert.Equal(UnavailableReason.Draining, refused?.Reason);
        Assert.InRange((_world.Now - start).TotalSeconds, 2, 3);
    }

    /// <returns>The seconds that the payment and its receipt took.</returns>
    private double AssertWitnessed(WitnessPolicy? policy = null)
    {
        var start = _world.Now;
        LedgerReceipt.Verify(Run(_server.PayWitnessedAsync)!.File!, Run(_server.ReadKeysAsync), policy ?? _policy);
        var took = _world.Now - start;
        Pass(0.1);
        return took.TotalSeconds;
    }

    private void Start(WitnessedServer server)
    {
        (_server = server).Restart();
        Run(server.OpenAsync);
    }

    private void Pass(double seconds) => Run(() => _server.Process.PassAsync(TimeSpan.FromSeconds(seconds)));

    private T Run<T>(Func<Task<T>> work)
    {
        T result = default!;
        Run(async Task () => result = await work());
        return result;
    }

    private void Run(Func<Task> work)
    {
        Task? running = null;
        _server.Process.Run(() => running = work());
        Assert.True(_world.RunUntil(() => running is { IsCompletedSuccessfully: true }, TimeSpan.FromDays(1)), _world.Failure?.Message);
    }
}
