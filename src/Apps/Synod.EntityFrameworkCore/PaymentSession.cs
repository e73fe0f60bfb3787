using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Synod.EntityFrameworkCore;

/// <summary>A service scope with a context of its own, which sees only committed rows, and a client. Not shared between threads.</summary>
internal sealed class PaymentSession(PaymentRuntime runtime, AsyncServiceScope scope, CancellationToken stop) : IAsyncDisposable
{
    public IServiceProvider Services => scope.ServiceProvider;

    public ISynodClient Client => field ??= runtime.Options.Client(Services);

    public PaymentTable Table => field ??= new PaymentTable(Db, stop);

    public string Mark => field ??= DatabaseMark.Of(Db, runtime.EnvironmentName);

    private DbContext Db =>
        field ??= (DbContext?)Services.GetService(runtime.ContextType) ?? Services.GetRequiredKeyedService<DbContext>(runtime.ContextType);

    public PaymentSender SenderTo(LedgerName ledger) => new(runtime, Client, ledger, stop);

    /// <summary>Commits a row by itself. It waits briefly for an open transaction that has inserted the same attempt.</summary>
    public async Task InsertAsync(PaymentRow row)
    {
        var entry = Db.Add(row);
        try
        {
            await runtime.WithPatienceAsync(token => Db.SaveChangesAsync(token), stop);
        }
        finally
        {
            entry.State = EntityState.Detached;
        }
    }

    /// <summary>Voids a reservation, unless a save has committed it. Returns true if the reservation is not needed.</summary>
    public async Task<bool> ReleaseAsync(LedgerName ledger, TransactionId attempt)
    {
        var state = await Table.FindStateAsync(attempt) ?? await AbandonAsync(ledger, attempt);
        if (!PaymentRules.MayVoid(state))
        {
            return false;
        }

        await SenderTo(ledger).VoidAsync(attempt);
        return true;
    }

    /// <summary>Marks the rows that the ledger has accepted as done, which deletes their metadata.</summary>
    public async Task RecordDeliveredAsync()
    {
        var ids = new List<string>();
        while (runtime.Delivered.TryDequeue(out var id))
        {
            ids.Add(id);
        }

        await Table.MarkDoneAsync(ids);
    }

    public ValueTask DisposeAsync() => scope.DisposeAsync();

    // Takes the attempt's place in the unique index, so that a late commit fails. Returns the state of the row that has won.
    private async Task<PaymentState> AbandonAsync(LedgerName ledger, TransactionId attempt)
    {
        try
        {
            await InsertAsync(PaymentRow.OfAbandoned(ledger, attempt, runtime.Now));
            return PaymentState.Abandoned;
        }
        catch (DbUpdateException)
        {
            if (await Table.FindStateAsync(attempt) is { } winner)
            {
                return winner;
            }

            throw;
        }
    }
}
