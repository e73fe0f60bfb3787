using Synod.Engine.Consortium;
using Synod.Engine.Ports;
using Synod.Proofs;

namespace Synod.Simulation;

/// <summary>A message on its way, under one list.</summary>
internal sealed record Letter(MemberList List, string From, string To, MemberMessage Message);

/// <summary>The links between members. They delay and reorder messages, lose some, and hold back those that a run selects.</summary>
internal sealed class MemberWires(ConsortiumSimulation run)
{
    private readonly SimRandom _random = run.World.Random.Fork();
    private readonly Dictionary<(Hash256 List, string Name), Links> _open = [];
    private readonly List<Letter> _held = [];

    /// <summary>The chance that a message is lost, and also that it comes late.</summary>
    public double Loss { get; set; }

    /// <summary>Selects the messages that wait for <see cref="Release"/>.</summary>
    public Func<Letter, bool>? Holds { get; set; }

    /// <summary>Replaces each message by those that really travel.</summary>
    public Func<Letter, IEnumerable<Letter>>? Tamper { get; set; }

    public IMemberLinks Connect(SimMember member, SimProcess process, MemberPorts ports, Action<int, byte[]> receive) =>
        _open[(ports.List.Hash, member.Name)] = new Links(process, receive, (to, bytes) =>
        {
            var letter = new Letter(ports.List, member.Name, ports.List.Members[to].Name, MemberCodec.DecodeRecord(bytes));
            run.World.Check(() => run.Checker.Sent(member, letter));
            foreach (var one in Tamper?.Invoke(letter) ?? [letter])
            {
                Carry(one);
            }
        });

    public void Release()
    {
        Holds = null;
        _held.ForEach(Carry);
        _held.Clear();
    }

    private void Carry(Letter letter)
    {
        if (Holds?.Invoke(letter) == true)
        {
            _held.Add(letter);
        }
        else if (!_random.Chance(Loss) && _open.TryGetValue((letter.List.Hash, letter.To), out var links))
        {
            run.World.Schedule(
                TimeSpan.FromMilliseconds((_random.Chance(Loss) ? 1_500 : 10) * _random.Fraction()), links.Process,
                () => links.Receive?.Invoke(letter.List.NumberOf(letter.From), MemberCodec.Encode(letter.Message)));
        }
    }

    private sealed class Links(SimProcess process, Action<int, byte[]> receive, Action<int, byte[]> send) : IMemberLinks
    {
        public SimProcess Process => process;

        public Action<int, byte[]>? Receive { get; private set; } = receive;

        public void Send(int member, byte[] message)
        {
            if (process.IsAlive && Receive is not null)
            {
                send(member, message);
            }
        }

        public void Dispose() => Receive = null;
    }
}
