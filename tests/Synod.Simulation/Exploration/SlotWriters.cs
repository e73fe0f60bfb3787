using Microsoft.Extensions.Logging.Abstractions;
using Synod.Consensus;
using Synod.Engine.Hosts;
using Synod.Engine.Ports;
using Synod.Engine.Repair;
using Synod.Engine.Shards;
using Synod.Engine.Votes;
using Synod.Ledger;
using Synod.Proofs;
using Synod.Storage.Memory;

namespace Synod.Simulation;

/// <summary>Calls each production class that writes a slot as its host does, and says what its result claims.</summary>
internal static class SlotWriters
{
    /// <summary>The acceptor that the repairs work for.</summary>
    public const int Repaired = 3;

    private static readonly ShardKey Key = SlotWorld.Key;
    private static readonly TimeProvider Clock = WriterRun.Clock;
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);
    private static readonly Hash256[] Hashes = [.. SlotWords.Blocks.Select(block => block.Header.Hash())];
    private static readonly Hash256 Hash = Hashes[0];

    /// <summary>Recovers the chain, and proposes one of the blocks if the slot is open.</summary>
    public static async Task<Claim> LeadAsync(WriterRun run, int own)
    {
        var (proposer, chain) = NewLeader(run);
        await proposer.RecoverAsync(yields: false, default);
        if (chain.State.Height == 0)
        {
            await proposer.ProposeAsync(SlotWords.Values[own], default);
            await chain.ApplyAsync(SlotWords.Values[own], default);
        }

        var applied = SlotWords.BlockOf(SlotWords.Values[Array.IndexOf(Hashes, chain.State.HeadHash)]);
        return new Claim($"has applied {applied}", world => world.Chosen == applied ? null : $"{world.Chosen ?? "nothing"} is chosen");
    }

    /// <summary>Recovers the chain, and confirms a strong read that arrives later.</summary>
    public static async Task<Claim> ReadAsync(WriterRun run)
    {
        var (proposer, chain) = NewLeader(run);
        await proposer.RecoverAsync(yields: false, default);
        var isBehind = chain.State.Height == 0 && await run.SendAsync<bool>(Request.IsChosen, isOfSet: true);
        await proposer.ConfirmAsync(default);
        return isBehind ? new Claim("has confirmed a read of the empty chain", _ => "a block was chosen before it arrived") : Claim.Nothing;
    }

    /// <summary>Settles the slot for the next set, and then finishes the change.</summary>
    public static async Task<Claim> SettleAsync(WriterRun run, bool knowsHash)
    {
        var plan = run.Store.Plan;
        await new SlotSettler(Key, run.Store, plan, Timeout, run, Clock).SettleSomeAsync((1, knowsHash ? Hash : null), default);
        return await FinishAsync(run, plan);
    }

    /// <summary>Finishes a change whose slot is settled.</summary>
    public static async Task<Claim> FinishAsync(WriterRun run, AcceptorPlan copying)
    {
        if (await run.Store.TryReplaceAsync(copying.Advance(), default))
        {
            await run.Store.TryReplaceAsync(copying.Advance().Advance(), default);
        }

        return Claim.Nothing;
    }

    /// <summary>Erases one of the <see cref="SlotWords.Names"/>.</summary>
    public static async Task<Claim> EraseAsync(WriterRun run, int name)
    {
        var left = await VoteErasure.EraseEverywhereAsync(
            Key, new ShardAcceptors(Key, run.Store, Timeout, Clock), [new ErasedBlock(1, Hash, 0, new HashSet<int> { name + 1 })],
            () => ProposerIds.Draw(run));
        var plan = run.Store.Plan;
        var reached = left.Retired.Count == 0 ? plan.All.Concat(plan.Retired) : plan.All;
        return Erased(name, [.. reached.Select(place => place.Number).Except(left.Missing).Order()]);
    }

    /// <summary>Completes an erasure of the first name that has missed an acceptor.</summary>
    public static async Task<Claim> CompleteErasureAsync(WriterRun run)
    {
        var note = new MissedErasure("", Key.Ledger.Value, Key.Number, 1, [1], Repaired);
        return await new ErasureRepair(run.Store, run, Clock).TryCompleteAsync(note, default) ? Erased(0, [Repaired]) : Claim.Nothing;
    }

    public static async Task<Claim> RepairSlotAsync(WriterRun run)
    {
        var (set, all) = (run.Store.Plan.Set, AcceptorsOf(run));
        var own = all.Single(one => one.Number == Repaired);
        await new SlotRepair(all, own, token => ((IStoreAcceptors)run.Store).HasDecidedAllAsync(set, token), run, Clock)
            .MendAsync(Key, SlotWorld.Slot, isDecided: true, default);
        return Claim.Nothing;
    }

    /// <param name="run">The process.</param>
    /// <param name="absent">How many of the first acceptors it does not ask.</param>
    public static async Task<Claim> RepairRangeAsync(WriterRun run, int absent)
    {
        await new RangeRepair(run.Store, run.Store.Plan, AcceptorsOf(run)[absent..], _ => { }, Clock)
            .StepAsync(new TrackedChain(Key, new VerifiedVotes(), 1), SlotWorld.Slot, default);
        return Claim.Nothing;
    }

    public static async Task<Claim> CatchUpAsync(WriterRun run)
    {
        var gaps = new VoteGaps(new Dictionary<ShardKey, ulong>());
        gaps.Heard(Key, new VoteMark(2, 1, 1, HasVoted: false));
        await new VoteCatchUp(run.Store, run.Store.Plan, Repaired, gaps, run, Clock).MendAsync(Key, default);
        return Claim.Nothing;
    }

    public static async Task<Claim> PurgeAsync(WriterRun run)
    {
        var deletion = new LedgerDeletion(Key.Ledger, LedgerState.Deleted, 1) { Ends = new([new("", SlotWords.Blocks[0].Header)]) };
        await new LedgerPurge(deletion, run.Store, Timeout, Clock).RunAsync(default);
        var count = run.Store.Plan.Highest;
        return new Claim(
            $"has purged {count} acceptors",
            world => Enumerable.Range(1, count).All(number => SlotStub.Is(world[number])) ? null : "one has no stub");
    }

    private static Claim Erased(int name, int[] numbers) => new(
        $"has erased {SlotWords.Names[name]} from {string.Join(", ", numbers)}",
        world => numbers.Where(number => world[number]?.Vote is { } vote && SlotWords.Has(vote.Value, SlotWords.Names[name])
            && SlotWords.BlockOf(vote.Value) == world.Chosen).Select(number => $"acceptor {number} has that name").FirstOrDefault());

    private static RepairedAcceptor[] AcceptorsOf(WriterRun run) =>
        [.. run.Store.Plan.Acceptors.Select(place => new RepairedAcceptor(place.Number, run.Store.VotesOf(place.Number)))];

    private static (ShardProposer, ShardChain) NewLeader(WriterRun run)
    {
        var acceptors = new ShardAcceptors(Key, run.Store, Timeout, Clock);
        var chain = new ShardChain(Key, acceptors, new MemoryShardIndex(), new NoSigner(), new ShardOptions(), Clock, NullLogger.Instance);
        return (new ShardProposer(ProposerIds.Draw(run), acceptors, chain), chain);
    }

    /// <summary>It has only the public half of the chain's key, since a signature costs more than a whole run.</summary>
    private sealed class NoSigner : ICheckpointSigner
    {
        public ReadOnlyMemory<byte> PublicKey => default;

        public SigningKeys Keys => new(this, [new SigningKey(SlotWords.SignerKey, null)]);

        public ValueTask<byte[]> SignAsync(ReadOnlyMemory<byte> message, CancellationToken cancellationToken) =>
            throw new NotSupportedException();

        public byte[] SecretFor(string purpose) => new byte[32];
    }
}
