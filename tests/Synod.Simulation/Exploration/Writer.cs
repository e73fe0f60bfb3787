using System.Diagnostics.CodeAnalysis;
using Synod.Engine.Ports;
using Synod.Engine.Votes;

namespace Synod.Simulation;

/// <summary>The result that a process has given its caller. It must stay true in every later state.</summary>
/// <param name="text">The words after the process's name. Equal texts are equal claims.</param>
/// <param name="findBreach">Says how a state contradicts it; null if that does not.</param>
internal sealed class Claim(string text, Func<SlotWorld, string?> findBreach)
{
    public static Claim Nothing { get; } = new("has ended", _ => null);

    public string Text => text;

    public string? FindBreach(SlotWorld world) => findBreach(world);
}

/// <summary>A request that a process has sent.</summary>
/// <param name="Request">The request.</param>
/// <param name="Number">Its place in the order of sending.</param>
/// <param name="IsOfSet">True if an <see cref="AcceptorSet"/> or a read of the plan has sent it. Such calls follow each other.</param>
internal readonly record struct SentRequest(Request Request, int Number, bool IsOfSet);

/// <summary>Production code that writes the slot, as a state machine whose transitions are found by running it.</summary>
/// <remarks>
/// The code is deterministic, so its state follows from its responses, and running it again on them returns to a state. Responses that
/// arrive between two sends are taken to commute. Each transition runs once, however many orders and scenes contain it.
/// </remarks>
/// <param name="name">Its name in a story.</param>
/// <param name="rank">The first byte of its proposers' ids, which decides between equal rounds.</param>
/// <param name="known">The plan that it has read.</param>
/// <param name="work">The code.</param>
internal sealed class Writer(string name, byte rank, AcceptorPlan known, Func<WriterRun, Task<Claim>> work)
{
    private readonly Dictionary<string, ProcessState> _states = [];

    // The last run, and the state in which it waits.
    private (WriterRun Run, ProcessState State)? _last;

    public string Name => name;

    public ProcessState First => field ??= Begin();

    public ProcessState Continue(ProcessState from, int number, Response response)
    {
        var run = _last?.State == from ? _last.Value.Run : Replay(from);
        var before = run.SentCount;
        run.Answer(number, response);
        var sent = run.SentFrom(before);
        string[] heard = [.. from.Heard.Append($"{number}:{response.Id}").Order(StringComparer.Ordinal)];
        var past = run.Claim?.Text ?? $"{from.LastSend.Id} {string.Join(' ', heard)}";
        var key = $"{past} > {string.Join(' ', sent.Select(one => one.Request.Id))}";
        if (!_states.TryGetValue(key, out var state))
        {
            state = new ProcessState(this, _states.Count + 1, sent, run.Claim)
            {
                Cause = (from, number, response),
                Heard = sent is [] ? heard : [],
                LastSend = sent is [] ? from.LastSend : null,
            };
            _states.Add(key, state);
        }

        _last = (run, state);
        return state;
    }

    private ProcessState Begin()
    {
        var run = WriterRun.Start(rank, known, work);
        return new ProcessState(this, 0, run.SentFrom(0), run.Claim);
    }

    private WriterRun Replay(ProcessState state)
    {
        if (state.Cause is not var (before, number, response))
        {
            return WriterRun.Start(rank, known, work);
        }

        var run = Replay(before);
        run.Answer(number, response);
        return run;
    }
}

/// <summary>A state of a <see cref="Writer"/>.</summary>
/// <param name="writer">The process.</param>
/// <param name="id">Its number among the writer's states.</param>
/// <param name="sent">The requests that the process sent when it reached this state.</param>
/// <param name="claim">Null unless the process has ended.</param>
internal sealed class ProcessState(Writer writer, int id, SentRequest[] sent, Claim? claim)
{
    private readonly Dictionary<(int Number, int Response), ProcessState> _next = [];
    private readonly bool _beginsCall = Array.Exists(sent, one => one.IsOfSet);

    public int Id => id;

    public SentRequest[] Sent => sent;

    public Claim? Claim => claim;

    public bool IsBeyondBounds { get; } = Array.Exists(sent, one => one.Request.Round > Explorer.MaxRound);

    /// <summary>A response that leads here; null for the first state.</summary>
    public (ProcessState Before, int Number, Response Response)? Cause { get; init; }

    /// <summary>The state in which the process last sent a request.</summary>
    [AllowNull]
    public ProcessState LastSend { get => field ?? this; init; }

    /// <summary>The responses since then.</summary>
    public string[] Heard { get; init; } = [];

    /// <summary>True if the process no longer waits for an earlier request.</summary>
    public bool HasGivenUp(bool isOfSet) => claim is not null || (isOfSet && _beginsCall);

    public ProcessState After(int number, Response response) => _next.TryGetValue((number, response.Id), out var next)
        ? next
        : _next[(number, response.Id)] = writer.Continue(this, number, response);
}
