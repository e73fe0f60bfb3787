namespace Synod.Simulation;

/// <summary>Some processes that write one slot, and the states of its acceptors from which they start.</summary>
internal sealed record Scene(string Name, IEnumerable<SceneStart> Starts, IReadOnlyList<Writer> Writers, int MaxDeviations);

/// <param name="World">The acceptors' records and the plan.</param>
/// <param name="Late">Requests of earlier processes that may still arrive.</param>
internal sealed record SceneStart(SlotWorld World, params Request[] Late);

/// <summary>The result of exploring a scene.</summary>
/// <param name="Name">The scene.</param>
/// <param name="States">How many different states were checked.</param>
/// <param name="Violation">A broken rule, and the requests that lead to it; null for none.</param>
public sealed record SceneResult(string Name, int States, string? Violation);

/// <summary>Tries every order in which a scene's requests can arrive, within bounds (../README.md, "The explorer").</summary>
/// <remarks>
/// By default, one process goes on until it ends, and its requests arrive in the order of their sending. Any other step is a deviation.
/// States with fewer deviations come first, so each is expanded once, and a violation has the simplest story.
/// </remarks>
internal sealed class Explorer(Scene scene)
{
    /// <summary>No process begins a higher round.</summary>
    public const uint MaxRound = 2;

    private const int MaxTimeouts = 1;

    // A scene that needs more fails, since it would only seem to be checked.
    private const int MaxStates = 5_000_000;

    private const int Nobody = -1;

    private readonly HashSet<ulong> _seen = [];
    private readonly HashSet<(SlotWorld, Claim)> _kept = [];
    private readonly Stack<State> _open = [];
    private readonly Dictionary<ulong, State> _deviating = [];

    private enum Move
    {
        Answer,
        Timeout,
        LateArrival,
    }

    public SceneResult Run()
    {
        foreach (var start in scene.Starts)
        {
            ProcessState[] processes = [.. scene.Writers.Select(writer => writer.First)];
            var sent = processes.SelectMany(
                (process, i) => process.Sent.Select(one => new Flight(i, one.Request, one.Number, one.IsOfSet)));
            Offer(new State(start.World, processes, [.. sent, .. start.Late.Select(one => new Flight(Nobody, one))], 0, Nobody), true);
        }

        for (var deviations = 0; deviations <= scene.MaxDeviations; deviations++)
        {
            while (_open.TryPop(out var state))
            {
                if (FindViolation(state) is { } violation)
                {
                    return new SceneResult(scene.Name, _seen.Count, $"{violation}\n{Tell(state)}");
                }

                Expand(state, mayDeviate: deviations < scene.MaxDeviations);
            }

            foreach (var state in deviations < scene.MaxDeviations ? _deviating.Values : Enumerable.Empty<State>())
            {
                Offer(state, isDefault: true);
            }

            _deviating.Clear();
        }

        return new SceneResult(scene.Name, _seen.Count, null);
    }

    private static ulong Mix(ulong hash, int value)
    {
        var mixed = (hash * 0x9E3779B97F4A7C15) + (ulong)value + 0x632BE59BD9B4E019;
        mixed = (mixed ^ (mixed >> 30)) * 0xBF58476D1CE4E5B9;
        mixed = (mixed ^ (mixed >> 27)) * 0x94D049BB133111EB;
        return mixed ^ (mixed >> 31);
    }

    private static ulong HashOf(State state)
    {
        var hash = Mix(Mix(Mix(0, state.World.Id), state.Timeouts), state.Running);
        foreach (var process in state.Processes)
        {
            hash = Mix(hash, process.Id);
        }

        foreach (var flight in state.Flying)
        {
            hash += Mix(Mix(Mix(1, flight.Request.Id), flight.Number), flight.IsAwaited ? flight.From : Nobody);
        }

        return hash;
    }

    /// <returns>Null if the step leaves the bounds, or changes nothing.</returns>
    private static State? Take(State state, int index, Move move)
    {
        var flight = state.Flying[index];
        var (world, response) = move == Move.Timeout ? (state.World, Response.Timeout) : state.World.Apply(flight.Request);
        var step = new Step(state, flight, move, response);
        if (move == Move.LateArrival)
        {
            Flight[] others = [.. state.Flying.AsSpan(0, index), .. state.Flying.AsSpan(index + 1)];
            return world == state.World ? null : state with { World = world, Flying = others, Last = step };
        }

        var process = state.Processes[flight.From].After(flight.Number, response);
        if (process.IsBeyondBounds)
        {
            return null;
        }

        var flying = new List<Flight>(state.Flying.Length + process.Sent.Length);
        foreach (var other in state.Flying)
        {
            var isGivenUp = other == flight || (other.From == flight.From && process.HasGivenUp(other.IsOfSet));
            if (!isGivenUp || !other.IsAwaited)
            {
                flying.Add(other);
            }
            else if (other.Request.Writes && (other != flight || move == Move.Timeout))
            {
                flying.Add(new Flight(other.From, other.Request));
            }
        }

        foreach (var (request, number, isOfSet) in process.Sent)
        {
            flying.Add(new Flight(flight.From, request, process.Claim is null ? number : Nobody, isOfSet));
        }

        ProcessState[] processes = [.. state.Processes];
        processes[flight.From] = process;
        var timeouts = state.Timeouts + (move == Move.Timeout ? 1 : 0);
        return new State(world, processes, [.. flying], timeouts, process.Claim is null ? flight.From : Nobody) { Last = step };
    }

    private void Expand(State state, bool mayDeviate)
    {
        // A bit for each process whose oldest request has been passed.
        var passed = 0;
        var areAllEnded = !Array.Exists(state.Flying, flight => flight.IsAwaited);
        for (var i = 0; i < state.Flying.Length; i++)
        {
            var flight = state.Flying[i];
            var isDefault = areAllEnded;
            if (flight.IsAwaited)
            {
                isDefault = (passed & (1 << flight.From)) == 0 && (state.Running == flight.From || state.Running == Nobody);
                passed |= 1 << flight.From;
            }

            if (isDefault || mayDeviate)
            {
                Offer(Take(state, i, flight.IsAwaited ? Move.Answer : Move.LateArrival), isDefault);
            }

            if (mayDeviate && flight.IsAwaited && state.Timeouts < MaxTimeouts)
            {
                Offer(Take(state, i, Move.Timeout), isDefault: false);
            }
        }
    }

    private void Offer(State? state, bool isDefault)
    {
        if (state is null)
        {
            return;
        }

        var hash = HashOf(state);
        if (isDefault && _seen.Add(hash))
        {
            _open.Push(state);
        }
        else if (!_seen.Contains(hash))
        {
            _deviating.TryAdd(hash, state);
        }
    }

    private string? FindViolation(State state)
    {
        if (_seen.Count > MaxStates)
        {
            return $"The scene does not end within {MaxStates} states.";
        }

        for (var i = 0; i < state.Processes.Length; i++)
        {
            if (state.Processes[i].Claim is { } claim && _kept.Add((state.World, claim)) && claim.FindBreach(state.World) is { } breach)
            {
                return $"{scene.Writers[i].Name} {claim.Text}, but {breach}.";
            }

            if (state.Processes[i].Claim is null && !IsWaiting(i))
            {
                return $"{scene.Writers[i].Name} has not ended, and has no request under way.";
            }
        }

        return state.World.Fault;

        bool IsWaiting(int process)
        {
            foreach (var flight in state.Flying)
            {
                if (flight.IsAwaited && flight.From == process)
                {
                    return true;
                }
            }

            return false;
        }
    }

    private string Tell(State state)
    {
        if (state.Last is not var (before, flight, move, response))
        {
            return $"  at first: {state.World}";
        }

        var sender = flight.From == Nobody ? "an earlier process" : scene.Writers[flight.From].Name;
        var end = move != Move.LateArrival && state.Processes[flight.From].Claim is { } claim ? $"\n  {sender} {claim.Text}" : "";
        return $"{Tell(before)}\n  {sender} -> {flight.Request}{(move == Move.LateArrival ? " (late)" : "")}: {response.Text}{end}";
    }

    /// <summary>A request under way. It has a number while its process waits for the response.</summary>
    private readonly record struct Flight(int From, Request Request, int Number = Nobody, bool IsOfSet = false)
    {
        public bool IsAwaited => Number != Nobody;
    }

    /// <summary>The whole system between two steps. <c>Running</c> is the process that goes on by default.</summary>
    private sealed record State(SlotWorld World, ProcessState[] Processes, Flight[] Flying, int Timeouts, int Running)
    {
        public Step? Last { get; init; }
    }

    private sealed record Step(State Before, Flight Flight, Move Move, Response Response);
}
