using Synod.Engine.Ledgers;
using Synod.Engine.Ports;
using Synod.Engine.Shards;
using Synod.Ledger;
using Synod.Runtime;

namespace Synod.Simulation;

/// <summary>
/// A shard as the front of a silo sees it. Commands go through a <see cref="CommandSender"/> and the silo's <see cref="SimLink"/>, and a
/// call may be given up as lost or unknown although it has arrived or arrives later. Looks at ids take the link too. They and the first
/// step of sums may be delayed. Other operations go straight to the shard.
/// </summary>
internal sealed class DistantShard(
    Shard shard, SimLink link, World world, SimProcess process, ShardOptions options, Func<FaultMix> faults, ISet<EntryPlace> sentTwice)
    : IShard
{
    // The seconds by which the lender of a time is ahead of the shard. Most shards of a process agree.
    private static readonly double[] Leads = [0, 3_600, 0, 0.09, 0, 30, 0, -0.5, 0, 5, 0, -30];

    private readonly SimRandom _random = world.Random.Fork();

    // The results of lost copies that have arrived, by the list that was sent.
    private readonly List<(IReadOnlyList<Command> Commands, Task<IReadOnlyList<CommandResult>> Results)> _arrived = [];

    // When the sender answered, and what, by the list that was sent.
    private readonly Dictionary<IReadOnlyList<Command>, (TimeSpan At, IReadOnlyList<CommandResult> Results)> _answers =
        new(ReferenceEqualityComparer.Instance);

    // True after a lost copy: the next one often finds the shard overloaded.
    private bool _hasLost;

    // The time in the last response, and the number of calls.
    private (LeaderTime Reading, long At)? _heard;
    private int _calls;

    public ShardKey Key => shard.Key;

    private CommandSender Sender => field ??= new CommandSender(shard, SendAsync, options, process.Time);

    /// <summary>A shard of this process, behind such a link.</summary>
    public static IShard Of(Shard shard, SimLink link, World world, SimProcess process, Deployment deployment) =>
        new DistantShard(shard, link, world, process, deployment.Topology.Options, () => deployment.Faults, deployment.SentTwice);

    public async ValueTask<IReadOnlyList<CommandResult>> SubmitAsync(
        IReadOnlyList<Command> commands, SubmitOptions submitOptions, CancellationToken cancellationToken)
    {
        // Every second call is that of a front that has not used the ledger lately.
        var sender = ++_calls % 2 == 0 ? new CommandSender(shard, SendAsync, options, process.Time) { FindBorrowed = Borrow } : Sender;
        var results = await sender.SubmitAsync(commands, submitOptions, cancellationToken);
        _heard = shard.ReadTime() is { } reading ? (reading, process.Time.GetTimestamp()) : _heard;
        _answers[commands] = (world.Now, results);
        foreach (var copy in _arrived.FindAll(copy => ReferenceEquals(copy.Commands, commands)))
        {
            results = [.. results.Zip(await copy.Results, Join)];
        }

        return results;
    }

    public ValueTask<T> RunAsync<T>(ShardOperation<T> operation, CancellationToken cancellationToken) => operation switch
    {
        MeasureShard => MeasureAsync(operation, cancellationToken),
        FindKnownIds => new(LookAsync(operation).WaitAsync(cancellationToken)),
        _ => shard.RunAsync(operation, cancellationToken),
    };

    private async ValueTask<T> MeasureAsync<T>(ShardOperation<T> operation, CancellationToken token)
    {
        if (_random.Chance(2 * faults().LongDelay))
        {
            await process.PassAsync(TimeSpan.FromSeconds(_random.Fraction()));
        }

        return await shard.RunAsync(operation, token);
    }

    private (LeaderTime Reading, long At)? Borrow() => _heard is var (reading, at)
        ? (reading with { Time = Timestamp.From(reading.Time.ToDateTimeOffset().AddSeconds(Leads[_calls / 2 % Leads.Length])) }, at)
        : null;

    // The shard answers a second copy as a repeat. Histories record calls, not copies, so the first copy's result replaces that answer.
    // If the first copy's outcome is unknown, the history gets it as a call of its own.
    private CommandResult Join(CommandResult told, CommandResult lost)
    {
        if ((told, lost) is (CommandResult.Done { IsRepeat: true } done, CommandResult.Failed { Why: OutcomeUnknownException }))
        {
            sentTwice.Add(done.Place);
        }

        return told is CommandResult.Done && lost is CommandResult.Done { IsRepeat: false } ? lost : told;
    }

    // Like a silo, it sends a lost operation again.
    private async Task<T> LookAsync<T>(ShardOperation<T> look)
    {
        while (true)
        {
            try
            {
                return await link.CallAsync(shard.Key, () => LookSlowlyAsync(look));
            }
            catch (TimeoutException)
            {
                world.Log($"{process} repeats a look at {shard.Key}");
            }
        }
    }

    private async Task<T> LookSlowlyAsync<T>(ShardOperation<T> look)
    {
        var known = await shard.RunAsync(look, default);
        if (_random.Chance(faults().LongDelay))
        {
            await process.PassAsync(TimeSpan.FromSeconds(0.1 * _random.Fraction()));
        }

        return known;
    }

    private async Task<IReadOnlyList<CommandResult>?> SendAsync(
        IReadOnlyList<Command> commands, SubmitOptions submitOptions, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var author = Authorship.Current;
        var sent = world.Now;
        if (!_random.Chance(_hasLost ? 2 * faults().StrayCopies : faults().StrayCopies))
        {
            _hasLost = false;
            return await SendOverLinkAsync(commands, submitOptions, author).WaitAsync(cancellationToken);
        }

        if (_hasLost)
        {
            _hasLost = false;
            return AllFailed(commands, new UnavailableException(UnavailableReason.Overloaded, "Too many commands are waiting."));
        }

        var delay = _random.Chance(0.2) ? TimeSpan.Zero : 1.5 * options.CommandLifetime * _random.Fraction();
        world.Log($"{process} gives up a copy for {shard.Key}, which arrives after {delay.TotalSeconds:0.000} s");
        var isLost = _hasLost = _random.Chance(0.7);
        process.Run(async () =>
        {
            await process.PassAsync(delay);
            await ArriveLateAsync(commands, submitOptions, author, sent, isLost);
        });
        return isLost ? null : AllFailed(commands, new OutcomeUnknownException("The acceptors did not decide in time."));
    }

    private async Task<IReadOnlyList<CommandResult>?> SendOverLinkAsync(
        IReadOnlyList<Command> commands, SubmitOptions submitOptions, AuthorId author)
    {
        var sent = world.Now;
        var isLost = false;
        Task<IReadOnlyList<CommandResult>>? running = null;
        try
        {
            return await link.CallAsync(shard.Key, () => isLost
                ? ArriveLateAsync(commands, submitOptions, author, sent, isLost)
                : running = ExecuteAsync(commands, submitOptions, author));
        }
        catch (TimeoutException)
        {
            isLost = true;
            if (running is not null)
            {
                _arrived.Add((commands, running));
            }

            return null;
        }
    }

    private async Task<IReadOnlyList<CommandResult>> ExecuteAsync(
        IReadOnlyList<Command> commands, SubmitOptions submitOptions, AuthorId author)
    {
        Authorship.Current = author;
        return await shard.SubmitAsync(commands, submitOptions, CancellationToken.None);
    }

    private async Task<IReadOnlyList<CommandResult>> ArriveLateAsync(
        IReadOnlyList<Command> commands, SubmitOptions submitOptions, AuthorId author, TimeSpan sent, bool isLost)
    {
        // Only a lost copy binds the sender. The margin allows for timers, which round down. A borrowed time needs none.
        var over = submitOptions.BorrowedTime is null ? sent + (0.99 * options.CommandLifetime) : TimeSpan.MaxValue;
        var toldEarly = isLost && _answers.TryGetValue(commands, out var answer)
            && answer.At >= sent && answer.At < over ? answer.Results : [];
        var results = ExecuteAsync(commands, submitOptions, author);
        _arrived.Add((commands, results));
        CheckLateCopy(await results, submitOptions, toldEarly);
        return await results;
    }

    /// <param name="results">The copy's results.</param>
    /// <param name="submitOptions">Its options.</param>
    /// <param name="toldEarly">The sender's answer, if that came before the copy arrived and before its time was over.</param>
    private void CheckLateCopy(IReadOnlyList<CommandResult> results, SubmitOptions submitOptions, IReadOnlyList<CommandResult> toldEarly)
    {
        if (results.OfType<CommandResult.Done>().Any(done => !done.IsRepeat && done.Place.Timestamp > submitOptions.NotAfter))
        {
            throw new SimulationFailedException(Checkers.AcknowledgedOnce, $"{shard.Key} has executed a copy after its time.");
        }

        if (toldEarly.Zip(results).Any(pair => pair is (not CommandResult.Done, CommandResult.Done { IsRepeat: false })))
        {
            throw new SimulationFailedException(
                Checkers.AcknowledgedOnce, $"{shard.Key} has executed a lost copy for which its sender did not wait.");
        }
    }

    private static IReadOnlyList<CommandResult> AllFailed(IReadOnlyList<Command> commands, Exception why) =>
        [.. commands.Select(_ => new CommandResult.Failed(why))];
}
