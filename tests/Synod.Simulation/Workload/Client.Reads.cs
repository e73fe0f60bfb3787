using Synod.Engine.Hosts;
using Synod.Engine.Ledgers;
using Synod.Histories;
using Synod.Ledger;
using Synod.Runtime;

namespace Synod.Simulation;

/// <content>The client's reads.</content>
internal sealed partial class Client
{
    /// <summary>Reads an account as of a moment when its shard has been idle for some time.</summary>
    public void RunReadAfterPause(AccountGroup group) => _process.Run(async () =>
    {
        await _process.PassAsync(TimeSpan.FromSeconds(8));
        await ReadAsOfAsync(group.Accounts[0]);
        IsDone = true;
    });

    private async Task ReadAccountAsync(AccountGroup group, AccountId id)
    {
        var call = Begin(group, new Operation.ReadAccount(id));
        var answer = await CallAsync(
            call.Operation.ToString(),
            s => s.RunAsync(Topology.Ledger, new FindAccount(id, null, ReadConsistency.Strong), CancellationToken.None));
        if (answer.IsThere)
        {
            Saw(answer.Value);
            End(call, new Answer.OfAccount(answer.Value?.Account.Totals));
        }
    }

    private async Task ReadAccountsAsync(AccountGroup group)
    {
        var call = Begin(group, new Operation.ReadAccounts(group.Accounts));
        var answer = await CallAsync(
            call.Operation.ToString(),
            s => s.RunAsync(Topology.Ledger, new ReadAccounts(group.Accounts), CancellationToken.None));
        if (answer is { IsThere: true, Value: { } views })
        {
            foreach (var view in views)
            {
                Saw(view);
            }

            End(call, new Answer.OfAccounts([.. views.Select(v => v?.Account.Totals)]));
        }
    }

    private async Task ReadTransactionAsync(AccountGroup group, TransactionId id)
    {
        var call = Begin(group, new Operation.ReadTransaction(id));
        var answer = await CallAsync(
            call.Operation.ToString(),
            s => s.RunAsync(Topology.Ledger, new FindTransaction(id, ReadConsistency.Strong), CancellationToken.None));
        if (answer.IsThere)
        {
            if (answer.Value is { } seen)
            {
                ChainOf(seen.Seen).Saw(seen.Seen);
            }

            End(call, new Answer.OfTransaction(answer.Value is { } view ? FactsOf(view) : null));
        }
    }

    private async Task ReadLocallyAsync(AccountId id)
    {
        var answer = await CallAsync(
            $"read account {id} locally",
            s => s.RunAsync(Topology.Ledger, new FindAccount(id, null, ReadConsistency.Local), CancellationToken.None));
        Saw(answer.Value);
    }

    // Reads as of the recent past or the near future. The leader's clock may disagree on which of the two it is.
    private async Task ReadAsOfAsync(AccountId id)
    {
        var time = Timestamp.From(_process.Time.GetUtcNow() + TimeSpan.FromSeconds((4 * _random.Fraction()) - 3));
        var answer = await CallAsync(
            $"read account {id} as of {time}",
            s => s.RunAsync(Topology.Ledger, new FindAccount(id, new AsOf(null, time), ReadConsistency.Strong), CancellationToken.None));
        if (answer.Value is { } account)
        {
            ChainOf(account.Seen).Saw(account, time);
        }
    }

    private async Task ReadReceiptAsync(TransactionId id)
    {
        var answer = await CallAsync(
            $"receipt of {id}",
            s => s.RunAsync(Topology.Ledger, new FindReceipt(id), CancellationToken.None));
        if (answer.Value is { } receipt)
        {
            _receipts.HandedOut(id, receipt);
        }
    }

    private async Task ReadStatementProofAsync(AccountId id, string? server = null)
    {
        var answer = await CallAsync(
            $"proof of the statement of {id}", s => s.RunAsync(Topology.Ledger, new ProveBalance(id, 0), CancellationToken.None), server);
        if (answer.Value is { File: { } statement })
        {
            _receipts.HandedOut(id, statement);
        }
    }

    private void Saw(AccountView? account)
    {
        if (account is not null)
        {
            ChainOf(account.Seen).Saw(account);
        }
    }

    private ChainChecker ChainOf(Seen seen) => _deployment.ChainOf(new ShardKey(Topology.Ledger, seen.Shard));

    private static TransactionFacts FactsOf(TransactionView view) => new(
        (view.Creation, view.Resolution) switch
        {
            (TransactionPosted, _) => TransactionPhase.Posted,
            (_, null) => TransactionPhase.Reserved,
            (_, PendingPosted) => TransactionPhase.Settled,
            (_, _) => TransactionPhase.Released,
        },
        view.Creation.Transfers,
        (view.Resolution as PendingPosted)?.Transfers,
        (view.Creation as TransactionPosted)?.Reverses,
        view.ReversedBy)
    {
        EffectiveAt = (view.Resolution ?? (Entry)view.Creation).Additions?.EffectiveAt,
    };
}
