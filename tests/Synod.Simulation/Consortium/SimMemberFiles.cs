using Synod.Engine.Consortium;
using Synod.Engine.Ports;
using Synod.Ledger;
using Synod.Proofs;

namespace Synod.Simulation;

/// <summary>A member's folder of the ledger, which outlasts its processes.</summary>
internal sealed class MemberFolder
{
    public Membership? Membership { get; set; }

    public List<byte[]> Records { get; set; } = [];

    /// <summary>The records before a clearing that is not flushed yet; null for none.</summary>
    public List<byte[]>? Cleared { get; set; }

    public Dictionary<ulong, byte[]> Decisions { get; } = [];

    public Dictionary<string, byte[]?> Documents { get; } = [];

    public bool IsStoppedIn(MemberList list) => Documents.GetValueOrDefault("stopped").AsSpan().SequenceEqual(list.Hash.ToArray());
}

/// <summary>One process's access to a member's folder. It may fail or crash before and after each write.</summary>
internal sealed class SimMemberFiles(ConsortiumSimulation run, SimMember member, SimProcess process)
    : IMemberships, IMemberJournal, IMemberNetwork
{
    private readonly MemberFolder _folder = member.Folder;

    public void Save(LedgerName ledger, Membership membership)
    {
        Flush(() => _folder.Membership = membership with { Next = _folder.Membership?.Next });
        Flush(() => _folder.Membership = membership);
    }

    public Membership? Read(LedgerName ledger) => _folder.Membership;

    public IMemberJournal OpenJournal(LedgerName ledger) => this;

    public MemberPorts Open(MemberList list, string name) => new(list, list.NumberOf(name), run.KeyOf(list, name), this);

    IMemberLinks IMemberNetwork.Connect(MemberPorts ports, Action<int, byte[]> receive) =>
        run.Wires.Connect(member, process, ports, receive);

    public IReadOnlyList<byte[]> Recover() => [.. _folder.Records];

    public void Append(IReadOnlyList<byte[]> records) =>
        Flush(() => (_folder.Records, _folder.Cleared) = ([.. _folder.Records, .. records], null));

    public void Clear() => Flush(() => (_folder.Records, _folder.Cleared) = ([], _folder.Cleared ?? _folder.Records));

    public void KeepDecision(ulong height, byte[] signature) => Flush(() => _folder.Decisions[height] = signature);

    public byte[]? FindDecision(ulong height) => _folder.Decisions.GetValueOrDefault(height);

    public byte[]? Read(string name) => _folder.Documents.GetValueOrDefault(name);

    public void Write(string name, byte[]? content) => Flush(() =>
    {
        run.World.Log($"{process} writes {name}");
        _folder.Documents[name] = content;
        if (name == "change")
        {
            run.World.Check(() => run.Checker.Kept(member, (MemberMessage.Change)MemberCodec.DecodeRecord(content!)));
        }
    });

    public void Dispose()
    {
        // Nothing is held.
    }

    private void Flush(Action write)
    {
        Step();
        write();
        Step();
    }

    private void Step()
    {
        if (!process.IsAlive || member.FailsNow())
        {
            throw new StoreException("The disk fails.");
        }
    }
}
