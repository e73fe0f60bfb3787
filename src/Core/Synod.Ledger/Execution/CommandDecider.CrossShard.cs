namespace Synod.Ledger;

/// <content>The steps of transactions across shards (docs/internals/cross-shard.md).</content>
internal readonly ref partial struct CommandDecider
{
    private Decision Decide(CrossShardCommand step) => step switch
    {
        PrepareTransaction prepare => Decide(prepare),
        DecideTransaction { Transaction: SubmitTransaction submit } decide => Decide(submit, decide.Agreement, decide.Estimates),
        DecideTransaction { Transaction: ReverseTransaction reverse } decide => Decide(reverse, decide.Agreement),
        AbortTransaction abort => Decide(abort),
        CommitHold commit => Decide(commit),
        ReleaseHold release => DecideEnd(
            release.Id, release.Position, new HoldReleased(Time, release.Id, release.Position, release.Decision)),
        CloseBooks close => Decide(close),
        _ => throw new ArgumentException(CommandSyntax.Problem(step), nameof(step)),
    };

    private Decision Decide(CommitHold commit)
    {
        // Several parts are sent together. If an earlier one was lost, posting this one would skip it permanently.
        if (commit.Part?.Previous is { } previous && overlay.Holds.TryGet(commit.Id, out var hold) && hold.LastCapture != previous)
        {
            return Decision.Refused(Refusals.NotPending(commit.Id));
        }

        var capture = commit.Part is { } part ? new Capture(commit.Id, part.IsLast, null) : null;
        var entry = new HoldCommitted(Time, commit.Part?.Id ?? commit.Id, commit.Position, commit.Decision, commit.Transfers)
        {
            Additions = Additions.Of(commit.EffectiveAt, capture),
        };
        return DecideEnd(commit.Id, commit.Position, entry);
    }

    private Decision Decide(CloseBooks close)
    {
        var closing = overlay.Closing;
        var reached = close.IsSettled ? closing.SettledBefore : closing.Before;

        // A later closing includes this one.
        return close.Before <= reached
            ? Decision.Repeated(closing.Index)
            : Decision.Try(new BooksClosed(Time, close.Before, close.IsSettled));
    }

    /// <summary>The entry that creates a transaction, if the other shards' votes are valid.</summary>
    private Decision TryWith(Agreement? agreement, TransactionEntry entry, Metadata metadata)
    {
        if (agreement is null)
        {
            return Decision.Try(entry, metadata);
        }

        if (overlay.FindAbort(entry.Id, history) is { } aborted && agreement.Attempt <= aborted.Attempt)
        {
            return Decision.Refused(Refusals.Undecided(entry.Id, $"attempt {agreement.Attempt} was aborted"));
        }

        return RefusalOfVotes(entry, agreement) is { } refusal
            ? Decision.Refused(refusal)
            : Decision.Try(entry with { Agreement = agreement }, metadata);
    }

    // Checked for every caller: with a vote missing, the decision would move money that no shard holds.
    private Refusal? RefusalOfVotes(TransactionEntry entry, Agreement agreement) =>
        Legs.Problem(entry, agreement, overlay.Layout, overlay.Key.Number) is { } problem
            ? Refusals.Undecided(entry.Id, problem.TrimEnd('.'))
            : null;

    private Decision Decide(PrepareTransaction prepare)
    {
        if (overlay.Holds.TryGet(prepare.Id, out var hold))
        {
            var isSame = hold.Attempt == prepare.Attempt && hold.Home == prepare.Home && hold.IsPending == prepare.IsPending
                && hold.Transfers.Equals(prepare.Transfers);
            return isSame
                ? Decision.Repeated(hold.Position)
                : Decision.Refused(Refusals.Undecided(prepare.Id, $"attempt {hold.Attempt} is held"));
        }

        if (overlay.Find(prepare.Id, history) is not null)
        {
            return Decision.Refused(Refusals.TransactionConflict(prepare.Id, "other content"));
        }

        // Replicas would refuse a block with a leg of another shard, so such a leg must not enter one.
        if (Legs.Problem(prepare, overlay.Layout, overlay.Key.Number) is { } problem)
        {
            return Decision.Refused(Refusals.Undecided(prepare.Id, problem.TrimEnd('.')));
        }

        if (prepare is { IsPending: true, SkipsEmptySource: false } && overlay.TransferRules.RefusalOfEmptySource(prepare) is { } refusal)
        {
            return Decision.Refused(refusal);
        }

        if (!prepare.IsReversal && overlay.GrantRules.FindDebitedHolder(prepare.Transfers) is { } holder)
        {
            return Decision.Refused(GrantRefusals.DrawApart(holder, prepare.Home));
        }

        return Decision.Try(new TransactionPrepared(
            Time, prepare.Id, prepare.Home, prepare.Attempt, prepare.IsPending, prepare.Transfers, prepare.Assets)
        {
            Additions = Additions.Of(null, prepare.PastOverdraft),
        });
    }

    private Decision Decide(AbortTransaction abort)
    {
        if (overlay.Find(abort.Id, history) is { } known)
        {
            return Decision.Repeated(known.Index);
        }

        return overlay.FindAbort(abort.Id, history) is { } aborted && abort.Attempt <= aborted.Attempt
            ? Decision.Repeated(aborted.Index)
            : Decision.Try(new TransactionAborted(Time, abort.Id, abort.Attempt));
    }

    private Decision DecideEnd(TransactionId id, ulong position, HoldEnded ended) =>
        overlay.Holds.TryGet(id, out var hold) && hold.Position == position
            ? Decision.Try(ended)
            : Decision.Refused(Refusals.NotPending(id));
}
