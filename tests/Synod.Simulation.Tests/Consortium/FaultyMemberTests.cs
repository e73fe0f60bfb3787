using Synod.Consensus;
using Synod.Simulation;
using static Synod.Server.Consortium.Tests.Trade;

namespace Synod.Server.Consortium.Tests;

/// <summary>The member delta is faulty, in the simulator's ways and some more, while the other members pay.</summary>
public class FaultyMemberTests
{
    private const int Faulty = 3;

    [SimulatedTheory]
    [Trait("Tier", "Thorough")]
    [InlineData(VoteKind.Vote, VoteKind.Vote, "two votes")]
    [InlineData(VoteKind.Final, VoteKind.Final, "two finals")]
    [InlineData(VoteKind.Final, VoteKind.Skip, "a final and a skip")]
    [InlineData(VoteKind.Vote, VoteKind.Skip, "a skip that does not name its vote")]
    public async Task A_member_that_contradicts_itself_to_one_is_named_by_all_with_evidence(VoteKind one, VoteKind other, string lie)
    {
        await using var all = await Consortium.FoundAsync();
        all[Faulty].Tamper = (to, message) => message switch
        {
            MemberMessage.Cast { Ballot: { Kind: VoteKind.Vote } vote } when to == 0 =>
                [Forge(all, vote, one, isFalse: false), Forge(all, vote, other, isFalse: true)],
            MemberMessage.Cast => [],
            _ => [MemberCodec.Encode(message)],
        };

        await Simulated.RepeatAsync(async () =>
        {
            await all.PayAsync(all.Nodes[..Faulty], each: 2);
            return all[0].View.Members[Faulty].Evidence is not null;
        });

        await Simulated.UntilAsync(() => all[1].View.Members[Faulty].Evidence is not null);
        await all[1].CrashAsync();
        all[1].Reaches = _ => false;
        await all[1].StartAsync();
        var evidence = Evidence.Verify(all[1].View.Members[Faulty].Evidence!.Text, [VerifierKey.Parse(all.Keys.Verifier.ToString())]);
        Assert.Equal("delta", evidence.Member);
        Assert.StartsWith(lie + " in block ", evidence.Lie);
        Assert.Contains(all[1].Ledgers.Warnings, warning => warning.Contains("delta of the ledger 'trade' lies", StringComparison.Ordinal));
        all[1].Reaches = _ => true;
        await all.AuditAsync(all.Nodes[..Faulty]);
    }

    [SimulatedTheory]
    [Trait("Tier", "Thorough")]
    [InlineData("silent")]
    [InlineData("withholds")]
    [InlineData("false results")]
    [InlineData("two proposals")]
    [InlineData("false certificates and decisions")]
    [InlineData("false heights")]
    [InlineData("damaged messages")]
    public async Task Payments_go_on_each_once(string way)
    {
        await using var all = await Consortium.FoundAsync();
        var random = new Random(1);
        all[Faulty].Tamper = (to, message) => (way, message) switch
        {
            ("silent", _) => [],
            ("withholds", not MemberMessage.Status) when to != 0 => [],
            ("false results", MemberMessage.Cast { Ballot: { Kind: not VoteKind.Skip } ballot }) =>
                [Forge(all, ballot, ballot.Kind, true)],
            ("two proposals", MemberMessage.Proposed { Proposal: var proposal }) when to == 0 =>
                [MemberCodec.Encode(new MemberMessage.Proposed(proposal with { Content = MemberCodec.Encode(EmptyBlock()) }))],
            ("false certificates and decisions", MemberMessage.Cast { Ballot: { Kind: VoteKind.Vote } vote }) => InAllNames(all, vote),
            ("false heights", MemberMessage.Status status) =>
                [MemberCodec.Encode(status with { Height = ulong.MaxValue, NewestSlot = 1ul << 60 })],
            ("damaged messages", _) => [.. Enumerable.Range(0, 10).Select(_ => Damage(MemberCodec.Encode(message), random))],
            _ => [MemberCodec.Encode(message)],
        };
        var own = all[Faulty].Ledgers.SubmitAsync(Name, [Pay("delta:1", "delta:cash", "bolt:cash")], default);

        await all.PayAsync(all.Nodes[..Faulty]);

        await all.AuditAsync(all.Nodes[..Faulty]);
        await all[Faulty].CrashAsync();
        await own;
    }

    [SimulatedFact]
    public async Task Twins_with_one_key_cannot_spend_the_same_money_twice()
    {
        await using var all = await Consortium.FoundAsync();
        await all.Add(Faulty).StartAsync();
        await all[4].UntilItTakesPartAsync();
        var nodes = all.Nodes;
        (nodes[3].Reaches, nodes[4].Reaches) = (node => node.Number is 0 or 1, node => node.Number is 1 or 2);

        var spending = Task.WhenAll(
            nodes[3].Ledgers.SubmitAsync(Name, [Pay("delta:a", "delta:cash", "bolt:cash", Consortium.Funds)], default).AsTask(),
            nodes[4].Ledgers.SubmitAsync(Name, [Pay("delta:b", "delta:cash", "cargo:cash", Consortium.Funds)], default).AsTask());
        await all.PayAsync(nodes[..Faulty]);
        await Simulated.RepeatAsync(async () => await nodes[0].BalanceAsync("delta:cash") <= 0);
        await Task.WhenAll(nodes[Faulty..].Select(node => node.CrashAsync()));

        Assert.InRange((await spending).Count(results => results[0] is CommandResult.Done), 0, 1);
        Assert.Equal(0, await nodes[1].BalanceAsync("delta:cash"));
        await all.AuditAsync(nodes[..Faulty]);
    }

    [SimulatedFact]
    public async Task An_order_that_a_faulty_member_replaces_once_it_is_proposed_can_still_be_fetched_from_the_leader()
    {
        await using var all = await Consortium.FoundAsync();
        await all.AuditAsync(all.Nodes);
        await all[Faulty].CrashAsync();
        var (number, replaced) = (all[0].Shard.Read(state => MemberBlocks.NextOrder(state, all.Keys.List.Members[Faulty])), 0);
        foreach (var node in all.Nodes[..Faulty])
        {
            // Each member has a different order from the faulty member, and gets nine more as soon as it proposes.
            OrderAt(node, 1);
            node.Tamper = (_, message) =>
            {
                OrderAt(node, message is MemberMessage.Proposed ? 9 : 0);
                return [MemberCodec.Encode(message)];
            };
        }

        await all.PayAsync(all.Nodes[..Faulty], each: 1);

        Assert.Equal(number + 1, all[0].Shard.Read(state => MemberBlocks.NextOrder(state, all.Keys.List.Members[Faulty])));

        void OrderAt(Node node, int count)
        {
            for (var i = 0; i < count; i++)
            {
                var writer = new OrderWriter(Faulty, number, () => default);
                writer.TryAdd(Batch(1, _ => ($"delta:{Interlocked.Increment(ref replaced)}", "delta:cash", "bolt:cash")), 0, AuthorId.None);
                all[Faulty].Inject(node.Number, MemberCodec.Encode(new MemberMessage.Ordered(all.Keys.SignOrder(Faulty, writer.Written))));
            }
        }
    }

    [SimulatedFact]
    public async Task A_block_with_other_entries_under_the_decided_header_is_not_taken()
    {
        await using var all = await Consortium.FoundAsync();
        await all[0].CrashAsync();
        await all.PayAsync(all.Nodes[1..]);
        var served = 0;
        all[Faulty].Tamper = (_, message) =>
        {
            var bytes = MemberCodec.Encode(message);
            bytes[^8] ^= message is MemberMessage.Decided && ++served > 0 ? (byte)1 : (byte)0;
            return [bytes];
        };
        all[0].Reaches = node => node.Number == Faulty;
        await all[0].StartAsync();
        await Simulated.UntilAsync(() => served > 0);

        all[0].Reaches = _ => true;

        await all.AuditAsync(all.Nodes[..Faulty]);
    }

    [SimulatedFact]
    public async Task Two_faulty_members_can_make_two_chains_and_the_honest_members_stop_when_they_meet()
    {
        await using var all = new Consortium(4);
        int[] members = [0, 2, 3, 1, 2, 3];
        var nodes = members.Select(all.Add).ToArray();
        Array.ForEach(nodes, node => node.Reaches = other => Array.IndexOf(nodes, other) / 3 == Array.IndexOf(nodes, node) / 3);
        await Task.WhenAll(nodes.Select(node => node.StartAsync()));
        await Task.WhenAll(nodes[0].DoAsync(Open("acme:a")), nodes[3].DoAsync(Open("bolt:a")));

        (nodes[0].Reaches, nodes[3].Reaches) = (node => node == nodes[3], node => node == nodes[0]);

        await Simulated.UntilAsync(() => nodes.Any(node => node.Shard.Unavailable is not null));
        Assert.Contains("More than 1 of them lie", nodes.Select(node => node.Shard.Unavailable).First(why => why is not null)!.Message);
    }

    /// <summary>Finds out whether an id counts once and a thief gets nothing. It is called in the worlds of seeded bugs too.</summary>
    /// <returns>The rule that is broken; null for none.</returns>
    public static string? FindBrokenRule()
    {
        string? broken = null;
        Simulated.Run(async () =>
        {
            await using var all = await Consortium.FoundAsync();
            await all[Faulty].SubmitAsync([Pay("delta:1", "delta:cash", "bolt:cash")]);
            await all[Faulty].SubmitAsync([Pay("delta:1", "delta:cash", "bolt:cash"), Pay("delta:2", "cargo:cash", "bolt:cash")]);
            broken = await all[0].BalanceAsync("delta:cash") != Consortium.Funds - 1 ? "each id once"
                : await all[0].BalanceAsync("cargo:cash") != Consortium.Funds ? "no debit without its owner's order"
                : null;
        });
        return broken;
    }

    [Fact]
    public void An_id_counts_once_and_a_thief_gets_nothing() => Assert.Null(FindBrokenRule());

    private static NewBlock EmptyBlock() => new(Timestamp.From(Simulated.Time.GetUtcNow()), []);

    private static byte[] Damage(byte[] message, Random random)
    {
        message[random.Next(Math.Min(message.Length, random.Next(2) == 0 ? 24 : int.MaxValue))] ^= (byte)(1 << random.Next(8));
        return random.Next(5) == 0 ? message[..random.Next(message.Length)] : message;
    }

    /// <summary>The faulty member's ballot of some kind, for the block of a vote or for one with another state.</summary>
    private static MemberVote Sign(Consortium all, MemberVote vote, VoteKind kind, bool isFalse)
    {
        var header = BlockHeader.Decode(vote.Proof.Span[Member.SignatureSize..]);
        header = kind == VoteKind.Skip ? null : isFalse ? header with { StateDigest = Hash256.Of([1]) } : header;
        var ballot = vote with { Kind = kind, Block = header?.Hash().ToId() ?? BlockId.None };
        return new SignedBallots(all.Keys.List).SignAsync(ballot, header, all.Keys.Signers[Faulty], default).AsTask().Result;
    }

    private static byte[] Forge(Consortium all, MemberVote vote, VoteKind kind, bool isFalse) =>
        MemberCodec.Encode(new MemberMessage.Cast(Sign(all, vote, kind, isFalse), []));

    /// <summary>
    /// Ballots, certificates and a decision for a false block, in the names of others and with the faulty member's signature.
    /// </summary>
    private static byte[][] InAllNames(Consortium all, MemberVote vote)
    {
        MemberVote[] Quorum(VoteKind kind) => [.. Enumerable.Range(1, 3).Select(i => Sign(all, vote, kind, true) with { Member = i })];
        var finals = Quorum(VoteKind.Final);
        var header = finals[0].Proof[Member.SignatureSize..];
        MemberMessage[] messages =
        [
            new MemberMessage.Certified(new RoundCertificate([Quorum(VoteKind.Vote)])),
            new MemberMessage.Certified(new RoundCertificate([Quorum(VoteKind.Skip)])),
            new MemberMessage.Decided(SignedBallots.SignatureOf(finals), (byte[])[1, 0, (byte)header.Length, .. header.Span]),
            .. finals.Select(final => new MemberMessage.Cast(final, [])),
        ];
        return [.. messages.Select(MemberCodec.Encode)];
    }
}
