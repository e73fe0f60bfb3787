using System.Data.Common;
using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;

namespace Synod.EntityFrameworkCore;

/// <summary>Passes EF Core's events to the payments of their context. A context that has never paid costs one lookup for each.</summary>
internal sealed class PaymentInterceptor(PaymentRuntime runtime, LedgerWatch watch)
    : ISaveChangesInterceptor, IDbTransactionInterceptor, IDbConnectionInterceptor
{
    private readonly ConditionalWeakTable<DbContext, ContextPayments> _contexts = new();

    /// <exception cref="InvalidOperationException">The context lacks the interceptor or the table.</exception>
    public static ContextPayments PaymentsOf(DbContext db)
    {
        var name = db.GetType().Name;
        var interceptors = db.GetService<IDbContextOptions>().FindExtension<CoreOptionsExtension>()?.Interceptors;
        if (interceptors?.OfType<PaymentInterceptor>().FirstOrDefault() is not { } interceptor)
        {
            throw new InvalidOperationException(
                $"{name} cannot pay. Call services.AddSynodPayments<{name}>(), and get the context from those services. "
                + $"Its constructor must pass a DbContextOptions<{name}> to its base.");
        }

        return db.Model.FindEntityType(typeof(PaymentRow)) is null
            ? throw new InvalidOperationException($"{name} cannot pay. Call modelBuilder.AddSynodPayments() in its OnModelCreating.")
            : interceptor.FindOrAdd(db);
    }

    InterceptionResult<int> ISaveChangesInterceptor.SavingChanges(DbContextEventData eventData, InterceptionResult<int> result) =>
        Find(eventData)?.ListUnsaved() is { Count: > 0 }
            ? throw new InvalidOperationException("These changes include a payment. Save them with SaveChangesAsync.")
            : result;

    async ValueTask<InterceptionResult<int>> ISaveChangesInterceptor.SavingChangesAsync(
        DbContextEventData eventData, InterceptionResult<int> result, CancellationToken cancellationToken)
    {
        if (Find(eventData) is { } payments)
        {
            await payments.BeginSaveAsync(cancellationToken);
        }

        return result;
    }

    async ValueTask<int> ISaveChangesInterceptor.SavedChangesAsync(
        SaveChangesCompletedEventData eventData, int result, CancellationToken cancellationToken)
    {
        if (Find(eventData) is { } payments)
        {
            await payments.EndSaveAsync();
        }

        return result;
    }

    Task ISaveChangesInterceptor.SaveChangesFailedAsync(DbContextErrorEventData eventData, CancellationToken cancellationToken) =>
        Find(eventData)?.FailSaveAsync(eventData.Exception) ?? Task.CompletedTask;

    Task ISaveChangesInterceptor.SaveChangesCanceledAsync(DbContextEventData eventData, CancellationToken cancellationToken) =>
        Find(eventData)?.EndSaveAsync() ?? Task.CompletedTask;

    ValueTask<InterceptionResult> ISaveChangesInterceptor.ThrowingConcurrencyExceptionAsync(
        ConcurrencyExceptionEventData eventData, InterceptionResult result, CancellationToken cancellationToken)
    {
        Find(eventData)?.NoteConflict();
        return ValueTask.FromResult(result);
    }

    async ValueTask<InterceptionResult> IDbTransactionInterceptor.TransactionCommittingAsync(
        DbTransaction transaction, TransactionEventData eventData, InterceptionResult result, CancellationToken cancellationToken)
    {
        if (Find(eventData) is { } payments)
        {
            await payments.BeginCommitAsync(eventData.TransactionId, transaction, cancellationToken);
        }

        return result;
    }

    Task IDbTransactionInterceptor.TransactionCommittedAsync(
        DbTransaction transaction, TransactionEndEventData eventData, CancellationToken cancellationToken) =>
        Find(eventData)?.EndTransactionAsync(eventData.TransactionId, isCommitted: true) ?? Task.CompletedTask;

    Task IDbTransactionInterceptor.TransactionRolledBackAsync(
        DbTransaction transaction, TransactionEndEventData eventData, CancellationToken cancellationToken) =>
        Find(eventData)?.EndTransactionAsync(eventData.TransactionId, isCommitted: false) ?? Task.CompletedTask;

    void IDbConnectionInterceptor.ConnectionClosed(DbConnection connection, ConnectionEndEventData eventData) =>
        Find(eventData)?.Close();

    Task IDbConnectionInterceptor.ConnectionClosedAsync(DbConnection connection, ConnectionEndEventData eventData) =>
        Find(eventData)?.CloseAsync() ?? Task.CompletedTask;

    private ContextPayments FindOrAdd(DbContext db) => _contexts.GetValue(db, _ => new ContextPayments(db, runtime, watch));

    private ContextPayments? Find(DbContextEventData eventData) =>
        eventData.Context is { } db && _contexts.TryGetValue(db, out var payments) ? payments : null;
}
