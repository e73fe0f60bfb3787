using System.Text;
using Microsoft.Extensions.Logging;
using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Proofs;

namespace Synod.Engine.Consortium;

/// <summary>
/// This member's network connections to the other members of one member list, and what it knows about them: their heights, their clocks and
/// any evidence of misbehavior. It survives restarts of the <see cref="MemberLoop"/>.
/// </summary>
internal sealed partial class MemberContext(MemberPorts ports, IMemberJournal journal, TimeProvider time, ILogger log) : IDisposable
{
    private const int InboxBytes = 32 << 20;

    // A member counts as disconnected after this long without a status message. Members probe each other every second.
    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();

    // Written by the loop under _lock; read by the loop freely and by others under _lock.
    private readonly MemberView[] _views = [.. ports.List.Members.Select(member => new MemberView(member))];
    private readonly TimeSpan?[] _heard = new TimeSpan?[ports.List.Members.Count];

    // The members whose last proposal had a timestamp too far behind this member's clock. Only the member's loop uses this set.
    private readonly HashSet<int> _late = [];
    private IMemberLinks? _links;

    public MemberList List => ports.List;

    public int Self => ports.Self;

    public ICheckpointSigner Key => ports.Key;

    public IMemberJournal Journal => journal;

    public TimeProvider Time => time;

    public Committee Committee { get; } = new(ports.List.Members.Count);

    public SignedBallots Ballots { get; } = new(ports.List);

    public MemberInbox Inbox { get; } = new(ports.List.Members.Count, InboxBytes);

    /// <summary>For a change of the members: the newest block that each member has last reported, by member number.</summary>
    public Dictionary<int, MemberMessage.Report> Reports { get; } = [];

    /// <summary>The monotonic time, for timers.</summary>
    public TimeSpan Now => time.GetElapsedTime(0);

    /// <summary>This node's clock.</summary>
    public Timestamp Clock => Timestamp.From(time.GetUtcNow());

    /// <summary>The numbers of the other members.</summary>
    public IEnumerable<int> Others => Enumerable.Range(0, _views.Length).Where(member => member != Self);

    /// <summary>The consortium as this member sees it. Any thread may read it.</summary>
    public ConsortiumView View
    {
        get
        {
            lock (_lock)
            {
                return new(List, Self, [.. _views.Select((view, i) => view with { IsConnected = i == Self || Now - _heard[i] < Silence })]);
            }
        }
    }

    /// <summary>
    /// Loads the saved evidence of other members' misbehavior, and connects to the other members. Call it after the journal is recovered.
    /// </summary>
    public void Connect(MemberSignal signal)
    {
        for (var member = 0; member < _views.Length; member++)
        {
            if (Journal.Read(EvidenceName(member)) is { } text && Verify(Encoding.UTF8.GetString(text)) is { } evidence)
            {
                Note(member, view => view with { Evidence = evidence });
            }
        }

        _links ??= ports.Network.Connect(ports, (sender, message) =>
        {
            Inbox.Add(sender, message);
            signal.Wake();
        });
    }

    public void Send(int member, MemberMessage message) => _links!.Send(member, MemberCodec.Encode(message));

    /// <summary>Sends a message to all other members.</summary>
    public void Broadcast(MemberMessage message)
    {
        var bytes = MemberCodec.Encode(message);
        foreach (var member in Others)
        {
            _links!.Send(member, bytes);
        }
    }

    /// <summary>Returns the height that a member claims to have; 0 if that member has sent no status recently.</summary>
    public ulong HeightOf(int member) => Now - _heard[member] < Silence ? _views[member].Height ?? 0 : 0;

    public void NoteStatus(int member, MemberMessage.Status status, TimeSpan? answersIn)
    {
        lock (_lock)
        {
            _heard[member] = Now;
            Note(member, view => view with
            {
                Height = status.Height,
                TakesPart = status.TakesPart,
                AnswersIn = answersIn ?? view.AnswersIn,
            });
        }
    }

    public void NoteVote(int member) => Note(member, view => view with { LastVote = Clock });

    /// <summary>
    /// Records how far a leader's clock is ahead of this member's, judging by its proposal's timestamp. A timestamp that is far behind is
    /// recorded only the second time in a row, since a single proposal may just have been delayed.
    /// </summary>
    public void NoteClock(int leader, TimeSpan ahead)
    {
        if (-ahead <= MemberSlot.MaxBehind)
        {
            _late.Remove(leader);
        }
        else if (_late.Add(leader))
        {
            return;
        }

        Note(leader, view => view with { ClockAhead = ahead });
    }

    public void NoteFirstBlock(int member, bool isOther) => Note(member, view => view with { HasOtherFirstBlock = isOther });

    /// <summary>
    /// Records evidence against a member that has signed two contradicting ballots. The caller has verified both signatures.
    /// </summary>
    public void Convict(MemberVote one, MemberVote other)
    {
        if (_views[one.Member].Evidence is null)
        {
            Convict(new MemberMessage.Accusation(one.Member, Ballots.EvidenceOf(one, other)));
        }
    }

    /// <summary>
    /// Verifies evidence against a member, and saves and logs it if it is valid. Only the first evidence against each member is kept.
    /// </summary>
    public void Convict(MemberMessage.Accusation accusation)
    {
        var (member, text) = accusation;
        if (_views[member].Evidence is null && Verify(text) is { } evidence && evidence.Member == List.Members[member].Name)
        {
            Journal.Write(EvidenceName(member), Encoding.UTF8.GetBytes(evidence.Text));
            Note(member, view => view with { Evidence = evidence });
            LogConvicted(log, evidence.Member, evidence.Origin, evidence.Lie);
        }
    }

    /// <summary>Sends all saved evidence of members' misbehavior to the other members.</summary>
    public void RemindOfConvictions()
    {
        for (var member = 0; member < _views.Length; member++)
        {
            if (_views[member].Evidence is { } evidence)
            {
                Broadcast(new MemberMessage.Accusation(member, evidence.Text));
            }
        }
    }

    public void Dispose() => _links?.Dispose();

    private string EvidenceName(int member) => List.Members[member].Name + ".evidence";

    private Evidence? Verify(string text)
    {
        try
        {
            return Evidence.Verify(text, [VerifierKey.For(List.Origin, List.Key)]);
        }
        catch (ProofException)
        {
            return null;
        }
    }

    private void Note(int member, Func<MemberView, MemberView> change)
    {
        lock (_lock)
        {
            _views[member] = change(_views[member]);
        }
    }

    /// <seealso href="docs/operate/consortium.md#evidence-of-misbehavior"/>
    [LoggerMessage(EventId = 2700, Level = LogLevel.Warning, Message = "The member {Member} of {Origin} lies: {Lie}.")]
    private static partial void LogConvicted(ILogger log, string member, string origin, string lie);
}
