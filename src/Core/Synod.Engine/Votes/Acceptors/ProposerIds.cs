using System.Buffers.Binary;
using Synod.Consensus;
using Synod.Engine.Ports;

namespace Synod.Engine.Votes;

/// <summary>The ids that make the ballots of different Paxos proposers distinct.</summary>
internal static class ProposerIds
{
    /// <summary>
    /// Draws a random id. Each start of a shard needs a new one. Otherwise a restarted process could use one ballot for two different
    /// values.
    /// </summary>
    public static ProposerId Draw(IEntropy entropy)
    {
        Span<byte> bytes = stackalloc byte[16];
        ProposerId id;
        do
        {
            entropy.Fill(bytes);
            id = new ProposerId(BinaryPrimitives.ReadUInt128BigEndian(bytes));
        }
        while (id == ProposerId.Nobody);

        return id;
    }
}
