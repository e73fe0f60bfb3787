using System.Text;
using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Ledger;

namespace Synod.Simulation;

/// <summary>The blocks of the explored slot, and the words of a story. Different things get different words.</summary>
internal static class SlotWords
{
    /// <summary>The names in each block's metadata. The first is in entry 1, and the second in entry 2.</summary>
    public static readonly string[] Names = ["Lovelace", "Babbage"];

    public static readonly byte[] SignerKey = [1, 2, 3];

    private static readonly string[] BlockNames = ["block-a", "block-b", "block-c"];

    public static IReadOnlyList<Block> Blocks { get; } = Array.ConvertAll(BlockNames, MakeBlock);

    public static IReadOnlyList<byte[]> Values { get; } = [.. Blocks.Select(block => BlockCodec.Encode(block))];

    public static bool Has(ReadOnlyMemory<byte> value, string text) => value.Span.IndexOf(Encoding.UTF8.GetBytes(text)) >= 0;

    public static string BlockOf(ReadOnlyMemory<byte> value) => Array.Find(BlockNames, name => Has(value, name)) ?? "stub";

    public static IEnumerable<int[]> SubsetsOf(int[] all) =>
        Enumerable.Range(0, 1 << all.Length).Select(bits => all.Where((_, i) => (bits & (1 << i)) != 0).ToArray());

    public static string Of(AcceptorPlan plan) =>
        $"revision {plan.Revision} of {AcceptorPlan.NumbersOf(plan.Acceptors)}"
        + (plan.Stage == ChangeStage.None ? "" : $", {plan.Stage} for {AcceptorPlan.NumbersOf(plan.Next)}")
        + (plan.Retired is [] ? "" : $", retired {AcceptorPlan.NumbersOf(plan.Retired)}");

    public static string Of(SlotState? state) => state is null ? "damaged" : $"promised {Of(state.Promised)}, {Of(state.Vote)}";

    public static string Of(SlotRequest request) =>
        request is AcceptRequest accept ? $"accept {Of(new Vote(accept.Ballot, accept.Value))}" : $"prepare {Of(request.Ballot)}";

    public static string Of(SlotAnswer answer) => answer switch
    {
        Promise promise => $"promises {Of(answer.Ballot)}, has {Of(promise.Vote)}",
        Rejected rejected => $"rejects {Of(answer.Ballot)} for {Of(rejected.Promised)}",
        _ => $"accepts {Of(answer.Ballot)}",
    };

    // The round, the process's rank, and which of its ids it is.
    private static string Of(Ballot ballot) => $"{ballot.Round}.{(byte)(ballot.Proposer.Value >> 120)}.{(byte)ballot.Proposer.Value}";

    private static string Of(Vote? vote) => vote is null
        ? "no vote"
        : $"{Of(vote.Ballot)} {BlockOf(vote.Value)} ({string.Join(' ', Names.Where(name => Has(vote.Value, name)))})";

    private static Block MakeBlock(string block)
    {
        var draft = new ShardState(SlotWorld.Key).Draft(new Timestamp(1_700_000_000_000_000), 9);
        draft.Entropy = bytes => bytes.Fill(7);
        draft.OpenShard(1, "test.example/bank/0", SignerKey);
        foreach (var (i, name) in Names.Index())
        {
            Metadata.TryCreate([new("name", name)], out var metadata, out _);
            var open = new OpenAccount(AccountId.Parse($"{block}:{i}"), Asset.Parse("EUR/2")) { Metadata = metadata! };
            draft.TryExecute(open, History.Empty, new MetadataSalt(Enumerable.Repeat((byte)5, 32).ToArray()), out _);
        }

        return draft.Seal();
    }
}
