using System.Net;
using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using Synod.Ledger;
using Synod.Proofs;
using Synod.Storage.Memory;
using static Synod.Engine.Tests.Machine;

namespace Synod.Engine.Tests;

/// <summary>A read replica starts without a source, on votes whose newest block its index may refuse.</summary>
public sealed class RefusedBlockTests : IAsyncDisposable
{
    private const string Refusal = "An id is there twice.";

    private readonly Machine _machine = new();
    private readonly TestSigner _own = new();

    public async ValueTask DisposeAsync()
    {
        await _machine.DisposeAsync();
        _own.Dispose();
    }

    [Fact]
    public async Task Only_that_copy_stops_and_it_is_reported_and_cannot_be_promoted()
    {
        var (follower, _) = await StartAsync(refuses: true);

        Assert.Null(follower.Unavailable);
        Assert.Equal($"The copy of the ledger bank cannot be read: {Refusal}", Assert.Single(follower.Troubles).Text);
        var read = await Assert.ThrowsAsync<UnavailableException>(() => follower.BalanceAsync("a", ReadConsistency.Local));
        var promotion = await Assert.ThrowsAsync<UnavailableException>(follower.ListCopiedAsync);
        Assert.Equal([Refusal, Refusal], [read.Message, promotion.Message]);
    }

    [Theory]
    [InlineData(false, HttpStatusCode.OK)]
    [InlineData(true, HttpStatusCode.ServiceUnavailable)]
    public async Task A_witness_cosigns_only_what_its_index_has_taken(bool refuses, HttpStatusCode status)
    {
        var (follower, newest) = await StartAsync(refuses);
        var request = Encoding.UTF8.GetBytes(new CheckpointProof(0, [], newest).ToString());
        using var stop = new CancellationTokenSource();
        var running = follower.RunAsync(stop.Token);
        await Simulated.AdvanceAsync(TimeSpan.FromSeconds(1));

        var answer = await follower.Witness!.AddCheckpointAsync(request, default);

        stop.Cancel();
        await running;
        Assert.Equal(status, answer.Status);
    }

    /// <returns>The replica, and the checkpoint of the newest block for witnesses.</returns>
    private async Task<(ReadReplica Follower, SignedNote Newest)> StartAsync(bool refuses)
    {
        var server = await _machine.StartWithBankAsync();
        await server.SubmitOneAsync(Pay("paid", "world", "a", 1));
        var signed = CheckpointProof.Parse(Encoding.UTF8.GetBytes((await server.RunAsync(Bank, new ProveCheckpoint(0, 0), default))!));
        var newest = Checkpoint.Parse(signed.Note.Text).WithoutBlock();
        var signature = await _machine.Signer.SignAsync(Encoding.UTF8.GetBytes(newest.ToText()), default);
        var trusted = TrustedKeys.Parse(await server.RunAsync(LedgerName.Directory, new ReadKeyHistory(), default));
        var accepted = server.Shards.Sum(shard => (long)shard.Status.Height) - (refuses ? 1 : 0);
        await _machine.CrashAsync();

        var index = new FaultyShardIndex
        {
            BeforeAppend = () => accepted == 0 ? throw new CorruptRecordException(Refusal) : Task.CompletedTask,
            AfterAppend = () => accepted--,
        };
        var notes = new FollowerNotes();
        var ports = new ReplicaPorts([new Unreachable()], _machine.Stores[0], index, notes, _own, new SeededEntropy(1), Simulated.Time);
        var follower = new ReadReplica(
            ports with { Witness = ("witness", notes) }, trusted, new ShardOptions(), NullLoggerFactory.Instance);
        await follower.LoadAsync();
        return (follower, SignedNote.Compose(newest.ToText(), VerifierKey.For(newest.Origin, _machine.Signer.PublicKey), signature));
    }

    private sealed class Unreachable : IBlockSource
    {
        public string Name => "source";

        public ValueTask<ReadOnlyMemory<byte>> ReadBlocksAsync(ShardKey shard, ulong from, TimeSpan wait, CancellationToken token) =>
            throw new SourceException("It is down.");

        public ValueTask<ReadOnlyMemory<byte>> ProveAsync(ShardKey shard, ulong oldSize, ulong? height, CancellationToken token) =>
            throw new SourceException("It is down.");
    }
}
