using System.Numerics;
using Synod.Client;

namespace Synod.Cli;

/// <summary>The scheduled payments of a frozen account. Those that fall due meanwhile post when the freeze ends.</summary>
internal sealed class ScheduledPayments(CommandSession session, AccountDetails account)
{
    private const int MaxShown = 100;

    private readonly List<(Timestamp Due, TransactionId Id, BigInteger Amount)> _found = [];

    /// <summary>Lists them on standard error. The freeze is done, so a search that fails or takes too long only adds a notice.</summary>
    public async Task WarnAsync(TimeSpan timeout)
    {
        var gap = await SearchAsync(timeout);
        var where = session.LedgerArgument + session.ServerArgument;
        if (_found.Count > 0)
        {
            var calendar = await session.ShownCalendarAsync();
            var total = _found.Aggregate(BigInteger.Zero, (sum, one) => sum + one.Amount);
            session.Output.Note(
                $"The scheduled payments of '{account.Id}' wait until its freeze ends. "
                + $"Open: {Texts.Number(_found.Count)}, of {Texts.Money(total, account.Asset)}.");
            foreach (var (due, id, amount) in _found.OrderBy(one => one.Due).Take(MaxShown))
            {
                session.Output.Note($"  {calendar.Show(due)}  {id}  {Texts.Money(amount, account.Asset)}");
            }

            session.Output.Note($"To cancel one, run 'synod transaction void ID{where}'.");
        }

        if (gap is not null)
        {
            session.Output.Note($"Scheduled payments wait until the freeze ends, and not all could be listed. {gap}");
        }
        else if (_found.Count > MaxShown)
        {
            session.Output.Note(
                $"The list is cut after the next {MaxShown}. 'synod transaction list --account {account.Id} --status pending "
                + $"--limit 1000000{where}' shows all, with their dates.");
        }
    }

    /// <returns>Why some may be missing; null if none is.</returns>
    private async Task<string?> SearchAsync(TimeSpan timeout)
    {
        // The list walks the account's whole history, so the search ends once it has found all that is reserved.
        var unexplained = account.Balance - account.Available;
        if (unexplained.IsZero)
        {
            return null;
        }

        using var late = new CancellationTokenSource(timeout, session.Host.Clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, session.Cancel);
        try
        {
            var query = new TransactionQuery { Account = account.Id, Status = TransactionStatus.Pending };
            await foreach (var pending in session.Client.ListTransactionsAsync(session.Ledger, query, SynodClient.MaxPage, either.Token))
            {
                unexplained -= Take(pending);
                if (unexplained <= 0)
                {
                    break;
                }
            }

            return null;
        }
        catch (SynodProblemException exception) when (exception.Status == 403)
        {
            return "This key may not list transactions.";
        }
        catch (SynodException exception)
        {
            return exception.Message;
        }
        catch (OperationCanceledException) when (late.IsCancellationRequested)
        {
            return "The search took longer than --timeout.";
        }
    }

    /// <returns>The amount that the transaction reserves on the account.</returns>
    private BigInteger Take(TransactionDetails pending)
    {
        var debits = BigInteger.Zero;
        var credits = BigInteger.Zero;
        foreach (var (number, transfer) in pending.Transfers.Index())
        {
            BigInteger rest = (pending.Remaining?[number] ?? transfer.Amount).Value;
            debits += transfer.Debit == account.Id ? rest : 0;
            credits += transfer.Credit == account.Id ? rest : 0;
        }

        // A sale that pays its own fee raises the balance, and is no payment of this account.
        var (outgoing, incoming) = account.NormalSide == NormalSide.Credit ? (debits, credits) : (credits, debits);
        if (pending.PostAt is { } due && outgoing > incoming)
        {
            _found.Add((due, pending.Id, outgoing - incoming));
        }

        return outgoing;
    }
}
