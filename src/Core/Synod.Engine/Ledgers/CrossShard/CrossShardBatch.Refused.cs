using Synod.Engine.Ports;
using Synod.Engine.Shards;

namespace Synod.Engine.Ledgers;

/// <content>
/// Aborts, checks and refuses a batch's transactions together (docs/internals/cross-shard.md, "Refusals in a batch"). A check is a preview
/// of the refused step. It needs no prepared legs, so transactions without funds do not look like money on its way to each other.
/// </content>
internal sealed partial class CrossShardBatch
{
    // Records a shard's refusal of a step, and returns the step that follows.
    private Step Reject(int row, int shard, Refusal why)
    {
        _rows[row].Refusal = why;
        _rows[row].RefusedBy = shard;

        // Only an individual run deals with the legs of another attempt, and has the priorities that keep a transaction from starving.
        return why.Code == RefusalCode.Undecided || (why.MayPass && _rows[row].WasRefused) ? Step.Alone : Step.Abort;
    }

    /// <summary>Aborts the refused attempts, and waits until their legs are released, so that no check meets those legs.</summary>
    private async Task AbortRefusedAsync(SubmitOptions submitOptions)
    {
        await RunStepAsync(RowsByHome(Step.Abort), (home, rows) => AbortAsync(home, Array.FindAll(rows, HasPreparedLeg), submitOptions));
        await RunStepAsync(LegsByShard(Step.Abort), ReleaseAsync);
        foreach (var row in RowsAt(Step.Abort))
        {
            _rows[row].WasRefused = true;
            _rows[row].Next = _rows[row].Refusal!.MayPass ? Step.Check : Step.Refuse;
        }
    }

    private bool HasPreparedLeg(int row) => Array.Exists(_legs[_rows[row].Legs], leg => leg.IsPrepared);

    private async Task AbortAsync(IShard home, int[] rows, SubmitOptions submitOptions)
    {
        if (rows is [])
        {
            return;
        }

        Command[] aborts = [.. rows.Select(row => new AbortTransaction(IdOf(row), _rows[row].Attempt))];
        foreach (var (row, result) in rows.Zip(await home.SubmitAsync(aborts, submitOptions, CancellationToken.None)))
        {
            _rows[row].Attempt++;
            _rows[row].Abort = result is CommandResult.Done { IsRepeat: false } done ? new(done.Place.Index, done.Leaf) : null;
            if (_rows[row].Abort is null)
            {
                ResolveInBackground(row);
            }
        }
    }

    private async Task ReleaseAsync(IShard participant, int[] legs)
    {
        Command[] releases =
        [
            .. from leg in legs.Select(leg => _legs[leg])
               where leg.IsPrepared && _rows[leg.Row].Abort is not null
               select new ReleaseHold(IdOf(leg.Row), leg.Vote.Reference.Position, _rows[leg.Row].Abort!.Value),
        ];
        if (releases is not [])
        {
            await participant.SubmitAsync(releases, default, CancellationToken.None);
        }
    }

    /// <summary>Moves each checked transaction on to its next attempt or its refusal, or keeps it for the next round's check.</summary>
    private async Task CheckAsync(SubmitOptions submitOptions, Contention patience)
    {
        if (RowsAt(Step.Check) is not [_, ..] rows)
        {
            return;
        }

        if (patience.IsOver)
        {
            Advance(Step.Check, row => End(_rows[row], new Answer(Contention.GivenUp(_rows[row].Refusal))));
            return;
        }

        var results = Array.ConvertAll<Row, CommandResult?>(
            _rows, row => row.IsRefusalCurrent ? new CommandResult.Refused(row.Refusal!) : null);
        var preview = submitOptions with { IsPreview = true };
        await Task.WhenAll(rows.Where(row => results[row] is null).GroupBy(row => _rows[row].RefusedBy).Select(async ofShard =>
        {
            int[] some = [.. ofShard.Take(BatchSyntax.MaxItemsTogether)];
            var commands = new ContendedCommands(_ledger, _ledger.Shards[ofShard.Key], preview, patience);
            foreach (var (row, result) in some.Zip(await commands.SubmitAsync(Array.ConvertAll(some, RefusedStepOf))))
            {
                results[row] = result;
            }
        }));

        var passed = new HashSet<AccountId>();
        var changing = new HashSet<AccountId>();
        foreach (var row in rows)
        {
            AccountId[] accounts = [.. AccountsOf(row)];
            var next = _rows[row].Next = AfterCheck(row, results[row], changing.Overlaps(accounts));
            _rows[row].IsRefusalCurrent = next == Step.Check && results[row] is not null && !passed.Overlaps(accounts);
            passed.UnionWith(next == Step.Prepare ? accounts : []);
            changing.UnionWith(next is Step.Prepare or Step.Check ? accounts : []);
        }
    }

    /// <param name="result">The result of the check; null if the preview had no room for it.</param>
    /// <param name="isBehind">True if an earlier transaction with a common account has passed this round's check, or waits.</param>
    private Step AfterCheck(int row, CommandResult? result, bool isBehind)
    {
        switch (result)
        {
            case null:
                return Step.Check;
            case CommandResult.Failed failed:
                return End(_rows[row], new Answer(ServiceAnswer.NotExecuted(failed.Why)));
            case CommandResult.Refused { Why: { Code: not RefusalCode.Undecided, Item: null } why }:
                // The preview has counted the earlier transactions, which may yet fail, and has missed the money that they will bring.
                _rows[row].Refusal = why;
                return isBehind ? Step.Check : Step.Refuse;
            default:
                // The check has passed, or says nothing about this transaction, as when the whole preview was too large.
                return Step.Prepare;
        }
    }

    // A preview writes no entry, so the votes are placeholders.
    private Command RefusedStepOf(int row)
    {
        var own = _rows[row];
        if (own.RefusedBy != own.Home)
        {
            return StepBatch.Prepare(LegsOn(_ledger.Shards[own.RefusedBy], [row]), [new(own.Home, own.Attempt, own.Asset)])[0];
        }

        var transaction = TransactionOf(row);
        var assets = new ValueList<Asset>([.. transaction.Transfers.Select(_ => own.Asset)]);
        var votes = new ValueList<LegVote>([.. _legs[own.Legs].Select(leg => new LegVote(leg.Shard, default))]);
        return new DecideTransaction(transaction, new Agreement(own.Attempt, assets, votes));
    }

    /// <summary>
    /// Answers the transactions that their coordinator shard has decided before, and then those with a final refusal. That order matters:
    /// a concurrent run may have executed a transaction, and its effects may be the very cause of the refusal.
    /// </summary>
    /// <returns>The transactions that still have no result.</returns>
    private async Task<int[]> AnswerDecidedOrRefusedAsync(
        IShard home, int[] rows, Func<int, Refusal?> refusalOf, SubmitOptions submitOptions)
    {
        Command[] queries = [.. rows.Select(row => CrossShardTransaction.QueryFor(TransactionOf(row)))];
        var open = new List<int>();
        foreach (var (row, answer) in rows.Zip(await home.SubmitAsync(queries, submitOptions, CancellationToken.None)))
        {
            if (CrossShardTransaction.EarlierResultIn(answer) is { } earlier)
            {
                End(_rows[row], new Answer(earlier));
            }
            else if (refusalOf(row) is { } why)
            {
                End(_rows[row], new Answer(new CommandResult.Refused(why)));
            }
            else
            {
                open.Add(row);
            }
        }

        return [.. open];
    }
}
