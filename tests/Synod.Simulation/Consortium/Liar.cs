using System.Text;
using Synod.Consensus;
using Synod.Engine.Consortium;
using Synod.Ledger;
using Synod.Proofs;

namespace Synod.Simulation;

/// <summary>The lies of a member during one change. Its program is honest, and these messages take the place of the program's.</summary>
internal sealed class Liar(ConsortiumSimulation run, SimMember member, MemberList old, MemberList next)
{
    private readonly SimRandom _random = run.World.Random.Fork();

    /// <summary>Withholds messages, proposes several blocks, contradicts its ballots, and signs false changes.</summary>
    public IEnumerable<Letter> InPlannedChange(Letter letter) => letter.From != member.Name || _random.Chance(0.5)
        ? [letter]
        : Falsify(letter.List, letter.Message).Select(message => letter with { Message = message });

    /// <summary>
    /// Is silent under the old list. Under the new one it confirms every report and signs for it. It hides its newest block until a member
    /// has signed, and then offers it.
    /// </summary>
    public IEnumerable<Letter> AfterStop(Letter letter)
    {
        if (letter.From == member.Name)
        {
            return letter.List.Hash == old.Hash || letter.Message is MemberMessage.Report or MemberMessage.Decided ? [] : [letter];
        }

        var newest = run.Checker.NewestIn(member.Folder);
        MemberMessage[] answers = (letter.To == member.Name ? letter.Message : null) switch
        {
            MemberMessage.Report report => [report, Sign(run.Checker.SizeOf(report.Head), round: 1)],
            MemberMessage.Change change when change.Signatures.Any(one => one.Member == old.NumberOf(letter.From)) =>
            [
                new MemberMessage.Decided(
                    member.Folder.Decisions[newest.Header.Height], MemberBlocks.WithoutMetadata(BlockCodec.Encode(newest))),
            ],
            _ => [],
        };
        return answers.Select(answer => new Letter(letter.List, member.Name, letter.From, answer)).Append(letter);
    }

    private MemberMessage[] Falsify(MemberList list, MemberMessage message) => message switch
    {
        // The last byte of the time, or of the orders or the signature.
        MemberMessage.Proposed { Proposal: { Content.Length: > 0 } proposal } =>
            [new MemberMessage.Proposed(proposal with { Content = Flip(proposal.Content, _random.Pick<System.Index>([7, 7, ^1])) })],
        MemberMessage.Cast { Ballot: var ballot } => [message, new MemberMessage.Cast(Skip(list, ballot), [])],
        MemberMessage.Change change =>
        [
            Sign(change.TreeSize - 1, change.Round), Sign(change.TreeSize, round: 1),
            change with { Signatures = [.. Enumerable.Range(0, 11).Select(number => (number, change.Signatures[0].Signature))] },
        ],
        _ => [],
    };

    private byte[] Flip(ReadOnlyMemory<byte> content, System.Index at)
    {
        var bytes = content.ToArray();
        bytes[at] ^= (byte)_random.Between(1, 2);
        return bytes;
    }

    private MemberVote Skip(MemberList list, MemberVote ballot) => new(VoteKind.Skip, ballot.Slot, ballot.Round, default, ballot.Member)
    {
        Proof = Sign(list, BallotText.ForSkip(list.Origin, ballot.Slot, ballot.Round, null)),
    };

    private MemberMessage.Change Sign(ulong treeSize, int round)
    {
        var text = new KeyChange(old.Origin, treeSize, VerifierKey.For(old.Origin, next.Key)).ToText();
        return new(treeSize, next.Hash, round, [(old.NumberOf(member.Name), Sign(old, BallotText.For(text, old, isFinal: true, round)))]);
    }

    private byte[] Sign(MemberList list, string text) =>
        Member.SignatureOf(run.KeyOf(list, member.Name).SignAsync(Encoding.UTF8.GetBytes(text), default).AsTask().Result);
}
