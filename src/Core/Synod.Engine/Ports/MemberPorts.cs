using Synod.Proofs;

namespace Synod.Engine.Ports;

/// <summary>The consortia that a store is a member of (docs/operate/consortium.md).</summary>
public interface IMemberships
{
    /// <summary>Durably replaces the record of this store's membership in the consortium that runs a ledger.</summary>
    /// <exception cref="RefusedException">
    /// The host lacks the signing key that the current or the next member list names for this member.
    /// </exception>
    /// <exception cref="StoreException">It cannot be written.</exception>
    void Save(LedgerName ledger, Membership membership);

    /// <summary>Reads the record of this store's membership in the consortium that runs a ledger; null if there is none.</summary>
    /// <exception cref="StoreException">It cannot be read.</exception>
    Membership? Read(LedgerName ledger);

    /// <summary>
    /// Opens the journal in which this consortium member records its own ballots for a ledger. The ledger's membership must have been saved
    /// before. The caller disposes of the journal.
    /// </summary>
    IMemberJournal OpenJournal(LedgerName ledger);

    /// <summary>Returns the signing key and the network that the named member uses in a consortium with the given member list.</summary>
    /// <exception cref="StoreException">Its key cannot be read.</exception>
    MemberPorts Open(MemberList list, string name);
}

/// <summary>
/// The member lists that an operator has approved for this server in one consortium ledger. The server refuses to take part under any other
/// list.
/// </summary>
/// <param name="Name">The name of the member that this server acts as.</param>
/// <param name="List">The members, with their addresses.</param>
public sealed record Membership(string Name, MemberList List)
{
    /// <summary>
    /// The member list that is to replace the current one; null if no change is planned. A member that is leaving is not in this list.
    /// </summary>
    public MemberList? Next { get; init; }

    /// <summary>
    /// The history of the keys that have signed the ledger, as the text of a file of trusted keys; null if <see cref="List"/> is the
    /// ledger's first member list.
    /// </summary>
    public string? Trust { get; init; }

    /// <summary>
    /// The member lists that include this server's member: <see cref="List"/>, and <see cref="Next"/> unless the member is leaving.
    /// </summary>
    public IEnumerable<MemberList> OwnLists => Next?.NumberOf(Name) >= 0 ? [List, Next] : [List];

    /// <summary>
    /// Returns the ledger's successive member lists, each in the form of the public key that verifies the members' signatures, beginning
    /// with the list that signed block 1.
    /// </summary>
    /// <exception cref="FormatException">The history is malformed, or of another ledger.</exception>
    public IReadOnlyList<VerifierKey> ReadHistory()
    {
        VerifierKey[] keys = Trust is null
            ? [VerifierKey.For(List.Origin, List.Key)]
            : [.. TrustedKeys.Parse(Trust).Where(key => key.Name == List.Origin && key.Members?.Founded == List.Founded)];
        return keys.Length > 0 ? keys : throw new FormatException("The key history has no member list with the same 'ledger' line.");
    }
}

/// <summary>Everything that a member needs to take part in a consortium while one member list is in force.</summary>
/// <param name="List">The members, with their addresses.</param>
/// <param name="Self">This member's number.</param>
/// <param name="Key">This member's key.</param>
/// <param name="Network">The transport to the other members.</param>
public sealed record MemberPorts(MemberList List, int Self, ICheckpointSigner Key, IMemberNetwork Network);

/// <summary>
/// A consortium member's durable records for one ledger, apart from the decided blocks. They must survive a crash, because a member that
/// forgets a ballot that it has cast counts as faulty.
/// </summary>
/// <remarks>
/// Every method throws <see cref="StoreException"/> if it fails. After a failure, <see cref="Recover"/> is the next call.
/// </remarks>
public interface IMemberJournal : IDisposable
{
    /// <summary>
    /// The name of the document that holds the first slot in which the member may cast ballots. If the journal's records are lost, this
    /// document is lost with them.
    /// </summary>
    const string FirstSlot = "first-slot";

    /// <summary>Opens the journal for this process alone, and returns its records, all of them durable.</summary>
    /// <exception cref="CorruptRecordException">A record that was flushed is damaged.</exception>
    IReadOnlyList<byte[]> Recover();

    /// <summary>Appends records, all or none. They are durable when the call returns.</summary>
    void Append(IReadOnlyList<byte[]> records);

    /// <summary>Deletes all records. The deletion need not be durable: the records may reappear after a crash.</summary>
    void Clear();

    /// <summary>Durably stores the consortium members' joint signature of a decided block.</summary>
    void KeepDecision(ulong height, byte[] signature);

    /// <summary>
    /// Reads the consortium members' joint signature of a decided block; null if it is not there, or damaged. Any thread may call it at any
    /// time.
    /// </summary>
    byte[]? FindDecision(ulong height);

    /// <summary>Reads a named document; null if there is none.</summary>
    byte[]? Read(string name);

    /// <summary>Durably replaces a named document; null deletes it.</summary>
    void Write(string name, byte[]? content);
}

/// <summary>Carries messages between members. It may lose, repeat and reorder them, but never names a wrong sender.</summary>
public interface IMemberNetwork
{
    /// <summary>The most bytes of a message.</summary>
    const int MaxMessageBytes = 4 << 20;

    /// <summary>Connects a member to the others, until the result is disposed of.</summary>
    /// <param name="receive">Called on any thread with the sender's member number and its message. It must not block.</param>
    IMemberLinks Connect(MemberPorts member, Action<int, byte[]> receive);
}

/// <summary>A member's connections to the others.</summary>
public interface IMemberLinks : IDisposable
{
    /// <summary>Queues a message, which must not change afterwards. It never blocks, and never throws.</summary>
    void Send(int member, byte[] message);
}
