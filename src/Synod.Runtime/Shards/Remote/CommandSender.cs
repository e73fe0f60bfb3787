namespace Synod.Runtime;

/// <summary>
/// Sends commands to a shard behind the network, and again if a copy gets no answer (docs/internals/orleans.md, "Resent commands").
/// </summary>
/// <remarks>
/// A lost copy may still be on its way. So a refusal of a later copy is not a refusal of the command: its outcome is unknown. Each copy has
/// a time after which the shard does not execute it, and "unknown" is answered only after that time, or after the copy's term. A repeat
/// then gets a final answer.
/// </remarks>
/// <param name="shard">The shard, which is asked for its time.</param>
/// <param name="send">Sends one copy. The result is null if the copy or its answer was lost.</param>
/// <param name="options">The timeouts.</param>
public sealed class CommandSender(
    IShard shard, Func<IReadOnlyList<Command>, Validity, CancellationToken, Task<IReadOnlyList<CommandResult>?>> send,
    ShardOptions options, TimeProvider time)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    // A shard's time may run at 90% of the steady clock. So an estimate from a reading of this age is at most a second ahead.
    private static readonly TimeSpan ReadingLifetime = TimeSpan.FromSeconds(10);

    // The shard checks a borrowed reading. So only the drift between two steady clocks limits its age.
    private static readonly TimeSpan BorrowedLifetime = TimeSpan.FromMinutes(1);

    // The shard's time may be hours from this node's clock. So it is estimated from a reading plus the steady time since then.
    private volatile Reading? _reading;

    /// <summary>Finds the newest time that any shard of the leader's process has sent, and the steady clock at its arrival.</summary>
    public Func<(LeaderTime Reading, long At)?> FindBorrowed { get; init; } = () => null;

    /// <inheritdoc cref="IShard.SubmitAsync(IReadOnlyList{Command}, Validity, CancellationToken)"/>
    public async ValueTask<IReadOnlyList<CommandResult>> SubmitAsync(
        IReadOnlyList<Command> commands, Validity validity, CancellationToken cancellationToken)
    {
        var (results, lost) = await SendUntilAnsweredAsync(commands, validity with { OnFinal = null }, cancellationToken);
        if (lost is null || validity.IsPreview || commands.Zip(results).All(pair => IsFinal(pair.First, pair.Second)))
        {
            return results;
        }

        for (var i = 0; validity.OnFinal is not null && i < results.Count; i++)
        {
            if (IsFinal(commands[i], results[i]))
            {
                validity.OnFinal(i, results[i]);
            }
        }

        // The lost copy has the same term. If that is over, the copy cannot take effect any more.
        if (!results.All(IsTermOver))
        {
            await OutliveAsync(lost, cancellationToken);
        }

        var unknown = new CommandResult.Failed(new OutcomeUnknownException(
            $"A response of shard {shard.Key} was lost, and the command may have taken effect. "
            + "Repeat it with the same id to learn the outcome."));
        return [.. commands.Zip(results, (command, result) => result is CommandResult.Done || IsFinal(command, result) ? result : unknown)];
    }

    /// <summary>True if a lost copy of the command can change nothing after this result.</summary>
    private static bool IsFinal(Command command, CommandResult result) => result switch
    {
        // A change has no id of its own: a late copy could undo the next change.
        CommandResult.Done => command is not (ChangeAccount or ChangeMetadata or ChangeGrant),

        // The hold has ended permanently.
        CommandResult.Refused => command is CommitHold or ReleaseHold,
        _ => false,
    };

    /// <returns>The results of the last copy, and the last lost copy; null if none was lost.</returns>
    private async ValueTask<(IReadOnlyList<CommandResult> Results, Copy? Lost)> SendUntilAnsweredAsync(
        IReadOnlyList<Command> commands, Validity validity, CancellationToken cancellationToken)
    {
        var start = time.GetTimestamp();
        Copy? lost = null;
        for (var isFirst = true; ; isFirst = false)
        {
            Copy copy;
            try
            {
                copy = (isFirst ? TryBorrow() : null) ?? await NewCopyAsync(cancellationToken);
            }
            catch (UnavailableException e) when (MayClearUp(e, lost))
            {
                await Task.Delay(Pause, time, cancellationToken);
                continue;
            }
            catch (UnavailableException e)
            {
                return (AllFailed(commands, e), lost);
            }

            var results = await send(commands, validity with { BorrowedTime = copy.Borrowed, NotAfter = copy.NotAfter }, cancellationToken);
            if (results is null)
            {
                lost = copy with { Earlier = lost };
            }
            else if (results.Count == 0 || !results.All(result => IsWorthAnotherCopy(result, lost)))
            {
                return (results, lost);
            }

            // The shard's time may have jumped ahead, or another process may lead it next.
            _reading = null;
            if (time.GetElapsedTime(start) > options.SubmitTimeout)
            {
                var why = $"No silo answered for shard {shard.Key} in time.";
                return (AllFailed(commands, new UnavailableException(UnavailableReason.Starting, why)), lost);
            }

            // A refused estimate needs no pause: the next copy has the shard's own time.
            if (copy.Borrowed is null || results is null)
            {
                await Task.Delay(Pause, time, cancellationToken);
            }
        }
    }

    /// <summary>True if a home has not executed a command, since its id was claimed in an older term.</summary>
    internal static bool IsTermOver(CommandResult result) =>
        result is CommandResult.Failed { Why: UnavailableException { Reason: UnavailableReason.TermOver } };

    private bool IsWorthAnotherCopy(CommandResult result, Copy? lost) =>
        result is CommandResult.Failed { Why: UnavailableException why }
        && (why.Reason is UnavailableReason.Draining or UnavailableReason.TooLate || MayClearUp(why, lost));

    // "Unknown" would have to wait for the lost copy anyway. A link that heals meanwhile brings a better answer.
    private bool MayClearUp(UnavailableException why, Copy? lost) =>
        why.Reason == UnavailableReason.NoQuorum && lost is not null && time.GetElapsedTime(lost.SentAt) < options.CommandLifetime;

    private static CommandResult[] AllFailed(IReadOnlyList<Command> commands, UnavailableException why) =>
        [.. Enumerable.Repeat(new CommandResult.Failed(why), commands.Count)];

    private Reading? FindOwnReading() => _reading is { } reading && time.GetElapsedTime(reading.At) <= ReadingLifetime ? reading : null;

    private Copy? TryBorrow()
    {
        if (FindOwnReading() is not null || FindBorrowed() is not var (borrowed, at) || time.GetElapsedTime(at) > BorrowedLifetime)
        {
            return null;
        }

        return CopyFrom(new Reading(borrowed.Time, at), options.CommandLifetime - LeaderTime.Tolerance) with { Borrowed = borrowed };
    }

    private async ValueTask<Copy> NewCopyAsync(CancellationToken cancellationToken)
    {
        var reading = FindOwnReading();
        if (reading is null)
        {
            var head = await shard.HeadAsync(cancellationToken);
            reading = new Reading(head.Now, time.GetTimestamp());
            _reading = reading;
        }

        return CopyFrom(reading, options.CommandLifetime);
    }

    private Copy CopyFrom(Reading reading, TimeSpan lifetime)
    {
        var now = time.GetTimestamp();
        return new Copy(Timestamp.From(reading.Time.ToDateTimeOffset() + time.GetElapsedTime(reading.At, now) + lifetime), now);
    }

    /// <summary>Waits until neither a copy nor those that were lost before it can take effect any more.</summary>
    private async Task OutliveAsync(Copy copy, CancellationToken cancellationToken)
    {
        var left = options.CommandLifetime - time.GetElapsedTime(copy.SentAt);
        if (left > TimeSpan.Zero)
        {
            await Task.Delay(left, time, cancellationToken);
        }

        // The directory's refusals are final anyway.
        if (shard.Key == ShardKey.Directory)
        {
            return;
        }

        foreach (var expiry in copy.Expiries.OrderDescending())
        {
            try
            {
                // A block of that time binds every later leader, whatever its clock shows.
                await shard.ReachAsync(expiry, cancellationToken);
                return;
            }
            catch (NotYetException)
            {
                // This expiry is from another clock, such as a borrowed one that the shard refuses. The others must still pass.
            }
            catch (UnavailableException)
            {
                // The copy's expiry then depends on the next leader's clock. The answer is "unknown" either way.
                return;
            }
        }
    }

    /// <param name="Time">The shard's time.</param>
    /// <param name="At">The steady clock when that was read.</param>
    private sealed record Reading(Timestamp Time, long At);

    /// <param name="NotAfter">The latest time of a block that may have it.</param>
    /// <param name="SentAt">The steady clock when it was sent.</param>
    private sealed record Copy(Timestamp NotAfter, long SentAt)
    {
        public LeaderTime? Borrowed { get; init; }

        /// <summary>The copy that was lost before this one.</summary>
        public Copy? Earlier { get; init; }

        public IEnumerable<Timestamp> Expiries => (Earlier?.Expiries ?? []).Append(NotAfter);
    }
}
