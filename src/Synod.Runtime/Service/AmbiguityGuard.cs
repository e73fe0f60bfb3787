using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace Synod.Runtime;

/// <summary>
/// Checks requests for an <see cref="Ambiguity"/>. A strict service refuses an ambiguous request, unless it repeats a recorded transaction.
/// Any other service accepts the request, and logs one warning for each kind of ambiguity.
/// </summary>
/// <remarks>
/// The check runs in the process that receives the request, and not in the ledger's state machine. Entries do not record how a request was
/// written, and the blocks of a consortium must not depend on one member's options.
/// </remarks>
/// <param name="isStrict">See <see cref="ShardOptions.Strict"/>.</param>
/// <param name="log">Gets the warnings.</param>
public sealed partial class AmbiguityGuard(bool isStrict, ILogger log)
{
    // After an account lookup has failed, the lookups that only serve to log a warning pause for this long. A leader of version 1.6 refuses
    // every such lookup.
    private static readonly TimeSpan PauseAfterFailure = TimeSpan.FromMinutes(1);

    private readonly ConcurrentDictionary<AmbiguityKind, bool> _warned = new();

    // _isLookingUp is 1 while SampleDebitNormalAsync looks up accounts. Only the call that has set it to 1 may use _failedAt.
    private int _isLookingUp;
    private long? _failedAt;

    /// <summary>True if any of the commands may be ambiguous, so that they must be submitted through <see cref="SubmitAsync"/>.</summary>
    internal static bool Concerns(IReadOnlyList<Command> commands) =>
        commands is not TransactionBatch { ArePostings: true } && Ambiguity.CandidatesIn(commands).Any();

    /// <summary>
    /// Submits the commands like <see cref="ILedgerService.SubmitBatchAsync"/>, but refuses the ambiguous ones if the service is strict,
    /// and otherwise logs a warning about them.
    /// </summary>
    internal async ValueTask<IReadOnlyList<CommandResult>> SubmitAsync(
        LedgerShards ledger, IReadOnlyList<Command> commands, bool atomic, bool preview, CancellationToken cancellationToken)
    {
        if (!_warned.ContainsKey(AmbiguityKind.MissingShare)
            && Ambiguity.CandidatesIn(commands).SelectMany(one => Ambiguity.MissingSharesIn(one.Submit)).FirstOrDefault() is { } missing)
        {
            Warn(ledger, missing);
        }

        if (!isStrict)
        {
            // Not awaited: the lookup for a warning must not delay the payment.
            _ = WarnAsync(ledger, commands);
            return await ledger.SubmitBatchAsync(commands, atomic, preview, cancellationToken);
        }

        var refusals = await FindRefusalsAsync(ledger, commands, cancellationToken);
        if (refusals.Count == 0)
        {
            return await ledger.SubmitBatchAsync(commands, atomic, preview, cancellationToken);
        }

        if (atomic)
        {
            return RefuseAll(refusals[0].Item, refusals[0].Why);
        }

        var results = new CommandResult[commands.Count];
        refusals.ForEach(refusal => results[refusal.Item] = new CommandResult.Refused(refusal.Why));
        int[] sent = [.. Enumerable.Range(0, commands.Count).Where(item => results[item] is null)];
        var others = Array.ConvertAll(sent, item => commands[item]);
        var answers = others is [] ? [] : await ledger.SubmitBatchAsync(others, atomic, preview, cancellationToken);
        foreach (var (item, answer) in sent.Zip(answers))
        {
            // A preview can be refused as a whole, like an atomic batch. Translate the faulty item's index back to the original batch.
            if (answer is CommandResult.Refused { Why: { Item: { } faulty } why })
            {
                return RefuseAll(sent[faulty], why);
            }

            results[item] = answer;
        }

        return results;

        CommandResult[] RefuseAll(int item, Refusal why) =>
            [.. Enumerable.Repeat(new CommandResult.Refused(why with { Item = item }), commands.Count)];
    }

    /// <inheritdoc cref="ILedgerService.CheckIgnoredKeyAsync"/>
    internal async ValueTask<Refusal?> CheckIgnoredKeyAsync(LedgerShards ledger, Command posting, CancellationToken cancellationToken)
    {
        var capture = posting as CapturePending;
        var pending = capture?.Reservation ?? ((PostPending)posting).Id;
        if (!isStrict)
        {
            Warn(ledger, Ambiguity.IgnoredKey(pending));
            return null;
        }

        // If the capture (a partial posting of the pending transaction) already exists, or the pending transaction has ended, the request
        // moves nothing. It may be a retry.
        var known = await ledger.AskAsync(new FindTransaction(capture?.Id ?? pending), cancellationToken);
        return known is { Status: not TransactionStatus.Pending } ? null : Ambiguity.IgnoredKey(pending).Refusal;
    }

    private static async ValueTask<List<(int Item, Refusal Why)>> FindRefusalsAsync(
        LedgerShards ledger, IReadOnlyList<Command> commands, CancellationToken cancellationToken)
    {
        var debitNormal = await FindDebitNormalAsync(ledger, commands, ReadConsistency.Strong, cancellationToken);
        var refusals = new List<(int, Refusal)>();
        var consistency = ReadConsistency.Strong;
        foreach (var (item, submit) in Ambiguity.CandidatesIn(commands))
        {
            if (Ambiguity.In(submit, debitNormal).FirstOrDefault() is not { } ambiguity)
            {
                continue;
            }

            // Refuse only new transactions. If the id is already recorded, the request is a retry or a conflict, and neither moves money.
            if (await ledger.AskAsync(new FindTransaction(submit.Id, consistency), cancellationToken) is null)
            {
                refusals.Add((item, ambiguity.Refusal));
            }

            // The first, strong read has confirmed the shards' leaders, so local reads are enough for the remaining transactions.
            consistency = ReadConsistency.Local;
        }

        return refusals;
    }

    private static async ValueTask<HashSet<AccountId>> FindDebitNormalAsync(
        LedgerShards ledger, IReadOnlyList<Command> commands, ReadConsistency ifMissing, CancellationToken cancellationToken)
    {
        var opened = commands is TransactionBatch ? [] : commands.OfType<OpenAccount>();
        var found = opened.Where(open => open.NormalSide == NormalSide.Debit).Select(open => open.Id).ToHashSet();
        var read = Ambiguity.CandidatesIn(commands).SelectMany(one => Ambiguity.ImpliedIn(one.Submit)).Select(formula => formula.Of);
        foreach (var ofShard in read.Distinct().GroupBy(ledger.ShardOf))
        {
            AccountId[] ids = [.. ofShard];
            found.UnionWith(await ofShard.Key.AskAsync(new FindDebitNormal(ids, ifMissing), cancellationToken));
        }

        return found;
    }

    private async Task WarnAsync(LedgerShards ledger, IReadOnlyList<Command> commands)
    {
        SubmitTransaction[] candidates = [.. Ambiguity.CandidatesIn(commands).Select(one => one.Submit)];
        var debitNormal = await SampleDebitNormalAsync(ledger, commands);
        foreach (var ambiguity in candidates.SelectMany(submit => Ambiguity.In(submit, debitNormal)))
        {
            Warn(ledger, ambiguity);
        }
    }

    // Finds the commands' accounts whose normal side is debit. The result only serves to log a warning, so one lookup at a time is enough.
    // Requests that arrive during a lookup get an empty set.
    private async ValueTask<HashSet<AccountId>> SampleDebitNormalAsync(LedgerShards ledger, IReadOnlyList<Command> commands)
    {
        if (_warned.ContainsKey(AmbiguityKind.ReadsReceiver) || Interlocked.Exchange(ref _isLookingUp, 1) == 1)
        {
            return [];
        }

        try
        {
            return _failedAt is { } failed && ledger.Time.GetElapsedTime(failed) < PauseAfterFailure
                ? []
                : await ServiceAnswer.OfAsync(() => FindDebitNormalAsync(ledger, commands, ReadConsistency.Local, CancellationToken.None));
        }
        catch (UnavailableException)
        {
            _failedAt = ledger.Time.GetTimestamp();
            return [];
        }
        finally
        {
            Volatile.Write(ref _isLookingUp, 0);
        }
    }

    private void Warn(LedgerShards ledger, Ambiguity ambiguity)
    {
        if (_warned.TryAdd(ambiguity.Kind, true))
        {
            var remedy = ambiguity.Kind == AmbiguityKind.MissingShare ? "" : " --strict (Strict in .NET) refuses such requests.";
            LogAmbiguous(log, ledger.Info.Name, ambiguity.Text + remedy);
        }
    }

    /// <seealso href="docs/operate/runbooks.md#a-request-was-ambiguous"/>
    [LoggerMessage(
        EventId = 2220, Level = LogLevel.Warning,
        Message = "Ledger {Ledger} got an ambiguous request. {Reason} This is logged once.")]
    private static partial void LogAmbiguous(ILogger log, LedgerName ledger, string reason);
}
