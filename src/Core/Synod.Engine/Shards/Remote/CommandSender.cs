using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <summary>
/// Sends commands to a remote shard, and sends them again if no response arrives (docs/internals/orleans.md, "Resent commands").
/// </summary>
/// <remarks>
/// An attempt that got no response may have been executed, or may still be in transit. So if a later attempt is refused, the outcome of the
/// command is unknown. To bound that doubt, each attempt has an expiry, after which the shard does not execute it. The sender reports
/// "outcome unknown" only once the unanswered attempts can no longer take effect: they have expired, or the claim that reserved their
/// transaction ids across shards has ended. A client that then retries gets a final answer.
/// </remarks>
/// <param name="shard">The shard, which is asked for its time.</param>
/// <param name="send">Makes one attempt to send the commands. It returns null if the request or its response was lost.</param>
/// <param name="options">The timeouts.</param>
internal sealed class CommandSender(
    IShard shard, Func<IReadOnlyList<Command>, SubmitOptions, CancellationToken, Task<IReadOnlyList<CommandResult>?>> send,
    ShardOptions options, TimeProvider time)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    // How long a reading of the shard's clock is used to estimate the shard's current time. That clock may run at only 90% of real time, so
    // after this long the estimate is at most one second ahead.
    private static readonly TimeSpan ReadingLifetime = TimeSpan.FromSeconds(10);

    // How long a clock reading is used that came from another shard in the process that leads this shard. This can be longer than
    // ReadingLifetime, because the receiving shard verifies such a reading. Only the drift between the monotonic clocks of the sending and
    // the receiving host limits it.
    private static readonly TimeSpan BorrowedLifetime = TimeSpan.FromMinutes(1);

    // The last reading of the shard's ledger time, which may differ from this host's clock by hours. Expiries are computed from this
    // reading plus the time that has elapsed since.
    private volatile Reading? _reading;

    /// <summary>
    /// Returns the latest ledger time received from any shard in the process that leads this shard, with the local monotonic timestamp of
    /// its arrival; null if there is none. Using it saves asking this shard for its time.
    /// </summary>
    public Func<(LeaderTime Reading, long At)?> FindBorrowed { get; init; } = () => null;

    /// <inheritdoc cref="IShard.SubmitAsync"/>
    public async ValueTask<IReadOnlyList<CommandResult>> SubmitAsync(
        IReadOnlyList<Command> commands, SubmitOptions submitOptions, CancellationToken cancellationToken)
    {
        var (results, lost) = await SendUntilAnsweredAsync(commands, submitOptions with { OnFinal = null }, cancellationToken);
        if (lost is null || submitOptions.IsPreview || commands.Zip(results).All(pair => IsFinal(pair.First, pair.Second)))
        {
            return results;
        }

        for (var i = 0; submitOptions.OnFinal is not null && i < results.Count; i++)
        {
            if (IsFinal(commands[i], results[i]))
            {
                submitOptions.OnFinal(i, results[i]);
            }
        }

        // Wait for the unanswered attempts to expire. That is not needed if the shard reports that the claim on the commands' transaction
        // ids, which reserves them across shards, has ended. All attempts depend on that same claim, so none of them can take effect then.
        if (!results.All(IsTermOver))
        {
            await WaitUntilExpiredAsync(lost, cancellationToken);
        }

        var unknown = new CommandResult.Failed(new OutcomeUnknownException(
            $"A response of shard {shard.Key} was lost, and the command may have taken effect. "
            + "Repeat it with the same id to learn the outcome."));
        return [.. commands.Zip(results, (command, result) => result is CommandResult.Done || IsFinal(command, result) ? result : unknown)];
    }

    /// <summary>True if this result is final: an earlier, unanswered attempt of the same command can no longer change anything.</summary>
    private static bool IsFinal(Command command, CommandResult result) => result switch
    {
        // These updates have no idempotency id, so a delayed attempt could be executed again and overwrite a later update.
        CommandResult.Done => command is not (ChangeAccount or ChangeMetadata or ChangeGrant),

        // If a shard refuses to commit or release its prepared part of a cross-shard transaction, that part has already ended permanently.
        CommandResult.Refused => command is CommitHold or ReleaseHold,
        _ => false,
    };

    /// <returns>The results of the last attempt, and the latest attempt that got no response (null if every attempt got one).</returns>
    private async ValueTask<(IReadOnlyList<CommandResult> Results, Copy? Lost)> SendUntilAnsweredAsync(
        IReadOnlyList<Command> commands, SubmitOptions submitOptions, CancellationToken cancellationToken)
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

            var results = await send(
                commands, submitOptions with { BorrowedTime = copy.Borrowed, NotAfter = copy.NotAfter }, cancellationToken);
            if (results is null)
            {
                lost = copy with { Earlier = lost };
            }
            else if (results.Count == 0 || !results.All(result => IsWorthResending(result, lost)))
            {
                return (results, lost);
            }

            // Read the shard's time anew for the next attempt: it may have jumped ahead, or the shard may move to another process.
            _reading = null;
            if (time.GetElapsedTime(start) > options.SubmitTimeout)
            {
                var why = $"No silo answered for shard {shard.Key} in time.";
                return (AllFailed(commands, new UnavailableException(UnavailableReason.Starting, why)), lost);
            }

            // Pause before the next attempt, with one exception. If the shard refused an attempt whose expiry was computed from another
            // shard's clock, retry at once, since the next attempt uses this shard's own clock.
            if (copy.Borrowed is null || results is null)
            {
                await Task.Delay(Pause, time, cancellationToken);
            }
        }
    }

    /// <summary>
    /// True if a command was not executed because the claim on its transaction id is outdated. The register of ids grants such claims to
    /// keep ids unique across shards, and all of them end when it begins a new term (docs/internals/cross-shard.md, "Unique ids").
    /// </summary>
    internal static bool IsTermOver(CommandResult result) =>
        result is CommandResult.Failed { Why: UnavailableException { Reason: UnavailableReason.TermOver } };

    private bool IsWorthResending(CommandResult result, Copy? lost) =>
        result is CommandResult.Failed { Why: UnavailableException why }
        && (why.Reason is UnavailableReason.Draining or UnavailableReason.TooLate || MayClearUp(why, lost));

    // True if the shard is worth retrying because an unanswered attempt has not expired yet. "Outcome unknown" could not be reported before
    // that expiry anyway, and if the connection recovers meanwhile, the caller may get a definite result.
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
            var head = await shard.RunAsync(ReadHead.Instance, cancellationToken);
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

    /// <summary>Waits until an unanswered attempt, and all unanswered attempts before it, can no longer take effect.</summary>
    private async Task WaitUntilExpiredAsync(Copy copy, CancellationToken cancellationToken)
    {
        var left = options.CommandLifetime - time.GetElapsedTime(copy.SentAt);
        if (left > TimeSpan.Zero)
        {
            await Task.Delay(left, time, cancellationToken);
        }

        // A refusal from the ledger list is final in any case. So there is no need to have that shard write a block that proves the expiry
        // has passed.
        if (shard.Key == ShardKey.Directory)
        {
            return;
        }

        foreach (var expiry in copy.Expiries.OrderDescending())
        {
            try
            {
                // Once a block at or after the expiry is chosen, no later leader can execute the attempt, even if its clock is behind.
                await shard.RunAsync(new ReachTime(expiry), cancellationToken);
                return;
            }
            catch (NotYetException)
            {
                // This expiry is far in the shard's future, so it was computed from another clock, such as that of another shard, which
                // this shard rejects. Skip it, and wait for the next earlier expiry instead.
            }
            catch (UnavailableException)
            {
                // The shard could not write a block after the expiry, so the next leader's clock decides when the attempt expires. The
                // caller gets "outcome unknown" either way.
                return;
            }
        }
    }

    /// <summary>A reading of the shard's ledger time.</summary>
    /// <param name="Time">The shard's time.</param>
    /// <param name="At">The local monotonic timestamp at which the shard's time was read.</param>
    private sealed record Reading(Timestamp Time, long At);

    /// <summary>One attempt to send the commands.</summary>
    /// <param name="NotAfter">The attempt's expiry: the shard executes it only in a block with this ledger time or an earlier one.</param>
    /// <param name="SentAt">The local monotonic timestamp at which the attempt was sent.</param>
    private sealed record Copy(Timestamp NotAfter, long SentAt)
    {
        public LeaderTime? Borrowed { get; init; }

        /// <summary>The previous attempt that got no response; null if there is none.</summary>
        public Copy? Earlier { get; init; }

        public IEnumerable<Timestamp> Expiries => (Earlier?.Expiries ?? []).Append(NotAfter);
    }
}
