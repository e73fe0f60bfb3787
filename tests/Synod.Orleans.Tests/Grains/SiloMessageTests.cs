using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;
using Synod.Consensus;
using Synod.Engine.Ledgers;
using Synod.Engine.Ports;
using Synod.Engine.Shards;
using Synod.Ledger;
using Synod.Proofs;
using Synod.Runtime;

namespace Synod.Grains.Tests;

/// <summary>The messages that only silos exchange come out of Orleans' serializer with all their values.</summary>
public class SiloMessageTests
{
    private static readonly Serializer Serializer =
        new ServiceCollection().AddSerializer().BuildServiceProvider().GetRequiredService<Serializer>();

    private static readonly ShardKey Key = new(LedgerName.Parse("shop"), 1);
    private static readonly Ballot Ballot = new(2, new ProposerId(3));

    private static readonly LedShard Led = new(Key, null, 2, new Timestamp(3), TimeSpan.FromSeconds(4), 5)
    {
        HasJustWoken = true,
        Hash = Hash256.Of([6]),
        Term = new LeaderTerm(new Timestamp(7), 8),
    };

    [Fact]
    public void Messages_without_lists_arrive_equal()
    {
        var submitOptions = new SubmitOptions(1, new Timestamp(2))
        {
            IsAtomic = true,
            IsPreview = true,
            IsRider = true,
            IsGathered = true,
            BorrowedTime = new LeaderTime(Guid.AllBitsSet, new Timestamp(3), TimeSpan.FromSeconds(4)),
        };
        object[] messages =
        [
            submitOptions, Led, new ShardLag(Key, "a", 2, 3, Answers: true), new PrepareRequest(new Slot(1), Ballot), new Accepted(Ballot),
            new Rejected(Ballot, new Ballot(4, new ProposerId(5))),
        ];

        Assert.All(messages, message => Assert.Equal(message, Travelled(message)));
    }

    [Fact]
    public void Votes_keep_their_ballots_and_values()
    {
        byte[] block = [7, 8];
        var promised = new Ballot(4, new ProposerId(5));

        var request = Travelled(new AcceptRequest(new Slot(1), Ballot, block));
        var promise = Travelled(new Promise(promised, new Vote(Ballot, block)));
        var state = Travelled(new SlotState(promised, new Vote(Ballot, block)));

        Assert.Equal((new Slot(1), Ballot), (request.Slot, request.Ballot));
        Assert.Equal((promised, Ballot), (promise.Ballot, promise.Vote!.Ballot));
        Assert.Equal((promised, Ballot), (state.Promised, state.Vote!.Ballot));
        Assert.All([request.Value, promise.Vote.Value, state.Vote.Value], value => Assert.Equal(block, value.ToArray()));
    }

    [Fact]
    public void The_messages_of_the_id_register_arrive_whole()
    {
        ulong[] hashes = [1];
        byte[] homes = [2];

        var ids = Travelled(new IdsAndHomes(hashes, homes));
        var claim = Travelled(new IdClaim(1, 2, [3], [4]));
        var release = Travelled(new IdRelease(1, 2, [3], [4], IsTermOver: true));

        Assert.Equal((1UL, (byte)2), (ids.Hashes.ToArray().Single(), ids.Homes.ToArray().Single()));
        Assert.Equal((1L, 2L, 3UL, 4), (claim.Term, claim.Number, claim.Heights.Single(), claim.Denied.Single()));
        Assert.Equal((1L, 2L, 3UL, 4), (release.Term, release.Number, release.Heights.Single(), release.Unknown.Single()));
        Assert.True(release.IsTermOver);
    }

    [Fact]
    public void A_status_arrives_whole()
    {
        var why = new UnavailableException(UnavailableReason.NoQuorum, "None.");
        var status = Travelled(new ProcessStatus("a", why)
        {
            Version = "b",
            Label = "c",
            Copies = new Copies([(1, null), (3, "Lost.")], SurviveALoss: true, "d"),
            Warnings = ["e"],
            Mending = ["f"],
            MissingVotes = ["g"],
            Witnessed = ["h"],
            Disk = new DiskSpace("i", 4),
            Led = [Led],
            Followed = [(Key, 5)],
            AwaitingRepair = [Key],
        });

        Assert.Equal(("a", "b", "c", new DiskSpace("i", 4)), (status.Name, status.Version, status.Label, status.Disk));
        Assert.Equal((why.Reason, why.Message), (status.Unavailable!.Reason, status.Unavailable.Message));
        Assert.Equal([(1, null), (3, "Lost.")], status.Copies!.Acceptors);
        Assert.Equal([null, "Lost."], status.Acceptors);
        Assert.Equal((true, "d"), (status.Copies.SurviveALoss, status.Copies.Verdict));
        Assert.Equal(["e", "f", "g", "h"], status.Warnings.Concat(status.Mending).Concat(status.MissingVotes!).Concat(status.Witnessed));
        Assert.Equal((Led, (Key, 5UL), Key), (status.Led.Single(), status.Followed.Single(), status.AwaitingRepair.Single()));
        Assert.Equal(why.Message, Travelled(Led with { Unavailable = why }).Unavailable!.Message);
    }

    [Fact]
    public void A_heartbeat_arrives_whole()
    {
        var sent = new Heartbeat(new Demotions(1, [new Demotion("a", Demotion.JustStarted)]), CanTakeOver: true, DateTimeOffset.UnixEpoch)
        {
            NewestBlock = new Timestamp(2),
            Memory = new MemoryReport("b", 3, 4) { IsShort = true },
            Outages = [new SiloOutage("c", 5, OutageStage.LeftOut)],
        };

        var beat = Travelled(sent);

        Assert.Equal((1L, sent.List.Silos[0]), (beat.List.Version, beat.List.Silos.Single()));
        Assert.Equal(sent.Outages, beat.Outages);
        Assert.Equal(sent, beat with { List = sent.List, Outages = sent.Outages });
    }

    private static T Travelled<T>(T value)
        where T : notnull => Serializer.Deserialize<T>(Serializer.SerializeToArray(value))!;
}
