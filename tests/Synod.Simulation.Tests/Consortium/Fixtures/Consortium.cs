using Synod.Simulation;

namespace Synod.Server.Consortium.Tests;

/// <summary>Members in one process. Each has an account <c>NAME:cash</c> with a million in it.</summary>
internal sealed class Consortium(int members) : IAsyncDisposable
{
    public const long Funds = 1_000_000;

    private int _payments;

    public Keys Keys { get; } = new(members);

    public IEntropy Entropy { get; } = new SimEntropy(new SimRandom(1));

    public Node[] Nodes { get; private set; } = [];

    /// <summary>Sees every message.</summary>
    public Action<byte[]>? Wire { get; set; }

    public Node this[int index] => Nodes[index];

    public static async Task<Consortium> FoundAsync(int members = 4)
    {
        var consortium = new Consortium(members);
        await Task.WhenAll(Enumerable.Range(0, members).Select(consortium.Add).ToArray().Select(node => node.StartAsync()));
        await consortium.FundAsync(consortium.Nodes);
        await Task.WhenAll(consortium.Nodes.Select(node => node.UntilItTakesPartAsync()));
        return consortium;
    }

    /// <summary>Adds a node that is not started. A second one for a member is its twin.</summary>
    public Node Add(int member)
    {
        Nodes = [.. Nodes, new Node(this, member, Keys.Folder[$"node-{Nodes.Length}"])];
        return Nodes[^1];
    }

    public async Task FundAsync(Node[] nodes)
    {
        await Task.WhenAll(nodes.Select(node => node.DoAsync(Trade.Open(node.Name + ":cash"))));
        await this[0].DoAsync(
            [Trade.Mint, .. nodes.Select(node => Trade.Pay("acme:fund-" + node.Name, "acme:mint", node.Name + ":cash", Funds))]);
    }

    /// <summary>
    /// Lets some members pay acme's mint at the same time, each with two clients, and checks that each payment counts once.
    /// </summary>
    public async Task PayAsync(Node[] payers, int each = 4)
    {
        var before = await payers[0].BalanceAsync("acme:mint");
        await Task.WhenAll(payers.Concat(payers).Select(async node =>
        {
            for (var i = 0; i < each; i++)
            {
                await node.DoAsync(Trade.Pay($"{node.Name}:{Interlocked.Increment(ref _payments)}", node.Name + ":cash", "acme:mint"));
            }
        }));
        foreach (var node in payers)
        {
            Assert.Equal(before + (2 * each * payers.Length), await node.BalanceAsync("acme:mint"));
        }
    }

    /// <summary>Audits the chains of honest members, which must be one chain, and checks that none of them is convicted.</summary>
    public async Task AuditAsync(params Node[] honest)
    {
        var hashes = new Dictionary<ulong, Hash256>();
        foreach (var node in honest)
        {
            await node.BalanceAsync("acme:mint");
            var note = (await node.AskAsync(new FindCheckpoint(0)))!;
            var auditor = new ChainAuditor(node.Shard.Key, Keys.Verifier);
            for (var height = 1ul; height <= Checkpoint.Parse(SignedNote.Parse(note).Text).Height; height++)
            {
                var block = (await node.AskAsync(new FindBlock(0, height)))!.Value;
                auditor.Add(block);
                hashes.TryAdd(height, BlockCodec.FindHeader(block.Span)!.Hash());
                Assert.Equal(hashes[height], BlockCodec.FindHeader(block.Span)!.Hash());
            }

            auditor.AddCheckpoint(note);
            auditor.Finish();
            Assert.All(honest, other => Assert.Null(node.View.Members[node.View.List.NumberOf(other.Name)].Evidence));
        }
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(Nodes.Select(node => node.CrashAsync()));
        Keys.Dispose();
    }
}
