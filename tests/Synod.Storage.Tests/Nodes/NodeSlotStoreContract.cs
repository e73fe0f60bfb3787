using System.Net;
using System.Text;
using Microsoft.Data.Sqlite;
using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Engine.Votes;
using Synod.Hosting;
using Synod.Ledger;
using Synod.Storage.Contract;
using Synod.Storage.Sqlite;

namespace Synod.Silo.Tests;

/// <summary>The votes of a machine keep the contract of slots through its port.</summary>
[System.Diagnostics.CodeAnalysis.SuppressMessage("Reliability", "CA1001", Justification = "RemoveDataAsync disposes of the fields.")]
[Trait("Tier", "Thorough")]
public sealed class NodeSlotStoreContract : SlotStoreContract
{
    private readonly Scratch _scratch = new();
    private readonly IPEndPoint _own = IPEndPoint.Parse("127.0.0.1:" + Ports.Free());
    private readonly List<NodeLink> _links = [];
    private PemCheckpointSigner _signer = null!;
    private NodeDirectory _directory = null!;
    private ClusterNode _node = null!;
    private BareServer _port = null!;

    // A list of one machine, so that no other one mends the votes that the tests make up.
    public override async Task InitializeAsync()
    {
        _signer = PemCheckpointSigner.Create(_scratch["signing.key"]);
        var description = new NodeDescription { Format = 3, Machines = [$"{_own}"], Id = new string('a', 32), Key = "signing.key" };
        description = description with { Store = new string('c', 32), Place = 1, HasAcceptor = true };
        _directory = NodeDirectory.OpenOrCreate(_scratch.Data, description, null);
        await _directory.CreateVotesAsync(description, default);
        _node = new ClusterNode(description, _directory, new NodeLinks(_signer), new CryptographicEntropy(), TimeProvider.System);
        var routes = new NodeRoutes(_node, new SignsOfLife(TimeProvider.System));
        _port = await NodePort.ListenAsync(_own, new PeerCertificates(_signer), routes);
        await _node.StartAsync(_ => { }, default);
    }

    [Fact]
    public async Task The_port_sends_the_marks_that_changed_since_an_answer_of_the_same_process()
    {
        var (link, store, other) = (NewLink(), _node.Description.Store!, Sample.Shard with { Number = Sample.Shard.Number + 1 });
        var votes = link.VotesOf(store, 1);
        await WriteAsync(votes);
        await votes.WriteAsync(other, new Slot(1), Sample.Voted(1), SlotVersion.None, default);
        var (all, position) = await link.HeardAfterAsync(store, 1, null, default);
        Assert.Equal(2, all.Count);
        Assert.Empty((await link.HeardAfterAsync(store, 1, position, default)).Marks);

        await votes.WriteAsync(Sample.Shard, new Slot(2), Sample.Voted(1), SlotVersion.None, default);

        var changed = Assert.Single((await link.HeardAfterAsync(store, 1, position, default)).Marks);
        Assert.Equal((Sample.Shard, 2UL), (changed.Key, changed.Value.Slot));
        Assert.Equal(2, (await link.HeardAfterAsync(store, 1, "0" + position, default)).Marks.Count);
        Assert.Equal(2, (await link.HeardAsync(store, 1, default)).Count);
    }

    [Fact]
    public async Task The_port_answers_an_empty_list_of_votes_over_http_1()
    {
        var link = NewLink();
        var request = link.Request(HttpMethod.Post, $"{_node.Description.Store}/votes", 1);
        (request.Version, request.Content) = (HttpVersion.Version11, new ByteArrayContent([]));

        Assert.Empty(await link.SendAsync(request, answer => answer.Body, default));
    }

    [Fact]
    public async Task A_request_for_another_store_or_acceptor_is_refused()
    {
        var (link, store) = (NewLink(), _node.Description.Store!);

        var foreign = await Assert.ThrowsAsync<StoreException>(() => WriteAsync(link.VotesOf(new string('b', 32), 1)));
        var twice = await Assert.ThrowsAsync<StoreException>(() => WriteAsync(link.VotesOf(store, 2)));

        Assert.Contains($"It has the store {store}", foreign.Message, StringComparison.Ordinal);
        Assert.Contains("was asked as node 2", twice.Message, StringComparison.Ordinal);
        Assert.Null(await link.VotesOf(store, 1).ReadAsync(Sample.Shard, new Slot(1), default));
    }

    [Fact]
    public async Task Each_vote_of_a_request_has_its_own_outcome()
    {
        var (link, store, record) = (NewLink(), _node.Description.Store!, SlotRecord.Encode(Sample.Voted(1)));
        byte[] damaged = [.. record[..^1], (byte)~record[^1]];
        (string Slot, byte[] Record)[] votes = [("1", record), ("2", damaged), ("x", record), ("1", record), ("3", record)];
        var request = link.Request(HttpMethod.Post, $"{store}/votes", 1);
        request.Content = new ByteArrayContent(NodeWire.Join(
            [.. votes.SelectMany(vote => new[] { Encoding.UTF8.GetBytes($"{Sample.Shard}/{vote.Slot}/"), vote.Record })]));

        var outcomes = NodeWire.Split((await link.SendAsync(request, answer => answer, default)).Body).Select(VoteOutcome.Read);

        Assert.Equal([200, 400, 400, 412, 200], outcomes.Select(outcome => (int)outcome.Status));
        Assert.Null(await link.VotesOf(store, 1).ReadAsync(Sample.Shard, new Slot(2), default));
        Assert.NotNull(await link.VotesOf(store, 1).ReadAsync(Sample.Shard, new Slot(3), default));
    }

    [Fact]
    public async Task A_range_ends_at_the_limit_of_a_request_and_moves_the_mark_of_its_acceptor()
    {
        var (link, store) = (NewLink(), _node.Description.Store!);
        SlotState[] states = [.. Enumerable.Repeat(Sample.Voted(1, 4_000), 1_100)];
        var fitting = NodeRoutes.MaxBodyBytes / (sizeof(int) + SlotRecord.Encode(states[0]).Length);

        Assert.Equal(fitting, await link.VotesOf(store, 1).InsertRangeAsync(Sample.Shard, new Slot(1), states, default));

        Assert.Equal((ulong)fitting, (await link.HeardAsync(store, 1, default))[Sample.Shard].Slot);
    }

    [Fact]
    public async Task A_range_with_a_damaged_record_is_refused_whole()
    {
        var (link, store, record) = (NewLink(), _node.Description.Store!, SlotRecord.Encode(Sample.Voted(1)));
        var request = link.Request(HttpMethod.Post, $"{store}/{Sample.Shard}/1/range", 1);
        request.Content = new ByteArrayContent(NodeWire.Join([record, [.. record[..^1], (byte)~record[^1]]]));

        var refusal = await Assert.ThrowsAsync<StoreException>(() => link.SendAsync(request, answer => answer, default).AsTask());

        Assert.Contains("checksum", refusal.Message, StringComparison.Ordinal);
        Assert.Null(await link.VotesOf(store, 1).ReadAsync(Sample.Shard, new Slot(1), default));
    }

    [Theory]
    [InlineData("GET", "bank/0/x?limit=1", "A number is needed")]
    [InlineData("GET", "bank/999/1?limit=1", "is not a shard")]
    [InlineData("GET", "bank/0/1?limit=0", "limit")]
    [InlineData("GET", "bank/0/1/digests?span=1025", "span")]
    [InlineData("PUT", "bank/0/1", "If-Match")]
    [InlineData("POST", "format/99", "Use a later version")]
    [InlineData("DELETE", "bank/0/1", "NotFound")]
    public async Task A_request_that_makes_no_sense_is_refused_with_the_reason(string method, string path, string reason)
    {
        var link = NewLink();
        var request = link.Request(new HttpMethod(method), $"{_node.Description.Store}/{path}", 1);

        var refusal = await Assert.ThrowsAsync<StoreException>(() => link.SendAsync(request, answer => answer, default).AsTask());

        Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, "2.0")]
    [InlineData(false, "2.0")]
    [InlineData(true, "1.1")]
    [InlineData(false, "1.1")]
    public async Task A_caller_without_the_signing_key_is_not_let_in(bool hasCertificate, string version)
    {
        using var other = PemCheckpointSigner.Create(_scratch["other.key"]);
        using var handler = new SocketsHttpHandler { UseProxy = false };
        handler.SslOptions.RemoteCertificateValidationCallback = (_, shown, _, _) => new PeerCertificates(_signer).IsOfPeer(shown);
        handler.SslOptions.LocalCertificateSelectionCallback =
            hasCertificate ? (_, _, _, _, _) => new PeerCertificates(other).Create() : null;
        using var http = new HttpClient(handler);
        using var request = NewLink().Request(HttpMethod.Get, "machine");
        request.Version = Version.Parse(version);

        await Assert.ThrowsAsync<HttpRequestException>(() => http.SendAsync(request));
    }

    protected override ValueTask<ISlotStore> OpenInstanceAsync() => new(NewLink().VotesOf(_node.Description.Store!, 1));

    protected override async ValueTask FlipBitAsync(ShardKey shard, Slot slot, int at)
    {
        var record = SlotRecord.Encode((await _node.Acceptors.VotesOf(1)!.ReadAsync(shard, slot, default))!.State);
        record[at < 0 ? record.Length + at : at] ^= 0x10;
        using var file = new SqliteConnection($"Data Source={Path.Combine(_scratch.Data, "acceptor-1.db")};Pooling=False");
        file.Open();
        using var update = new SqliteCommand(
            "UPDATE slot SET record = $record WHERE ledger = $ledger AND shard = $shard AND number = $slot", file);
        update.Parameters.AddWithValue("$ledger", shard.Ledger.Value);
        update.Parameters.AddWithValue("$shard", shard.Number);
        update.Parameters.AddWithValue("$record", record);
        update.Parameters.AddWithValue("$slot", slot.Number);
        Assert.Equal(1, update.ExecuteNonQuery());
    }

    protected override async Task RemoveDataAsync()
    {
        _links.ForEach(link => link.Dispose());
        await _port.DisposeAsync();
        await _directory.DisposeAsync();
        _signer.Dispose();
        _scratch.Dispose();
    }

    private static Task<SlotWrite> WriteAsync(ISlotStore votes) =>
        votes.WriteAsync(Sample.Shard, new Slot(1), Sample.Voted(1), SlotVersion.None, default).AsTask();

    private NodeLink NewLink()
    {
        _links.Add(new NodeLink($"{_own}", new PeerCertificates(_signer), TimeSpan.FromSeconds(30)));
        return _links[^1];
    }
}
