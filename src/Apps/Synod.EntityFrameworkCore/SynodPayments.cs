using Microsoft.EntityFrameworkCore;

namespace Synod.EntityFrameworkCore;

/// <summary>Lists and resolves the differences between a context's database and its ledgers. Many threads may share it.</summary>
/// <typeparam name="TContext">The context that pays.</typeparam>
public sealed class SynodPayments<TContext>
    where TContext : DbContext
{
    private readonly PaymentRuntime _runtime;
    private readonly LedgerWatch _watch;
    private readonly Sweeper _sweeper;

    internal SynodPayments(PaymentRuntime runtime)
    {
        _runtime = runtime;
        _watch = new LedgerWatch(runtime);
        Health = new PaymentHealth(runtime);
        Interceptor = new PaymentInterceptor(runtime, _watch);
        _sweeper = new Sweeper(runtime, _watch, Health);
    }

    internal PaymentHealth Health { get; }

    internal PaymentInterceptor Interceptor { get; }

    /// <summary>Lists the committed commands that their ledgers have refused, and that are neither repeated nor dismissed.</summary>
    /// <returns>The refusals of all ledgers, oldest first.</returns>
    public async Task<IReadOnlyList<PaymentDifference>> ListRefusedAsync(CancellationToken cancellationToken = default)
    {
        await using var session = _runtime.Open(cancellationToken);
        var rows = await session.Table.ListRefusedAsync();
        return [.. rows.Select(row => row.ToDifference())];
    }

    /// <summary>Compares the database with one ledger, as you must after a restore of either. It makes no payment.</summary>
    /// <remarks>It reads all that both stores have got within <see cref="SynodPaymentOptions.Retention"/>.</remarks>
    /// <param name="ledger">The ledger.</param>
    /// <param name="since">
    /// The earliest change of the ledger to list as <see cref="PaymentDifferenceKind.MissingInDatabase"/>, such as the time to which the
    /// database was restored. The other kinds are listed for the whole retention.
    /// </param>
    /// <returns>The differences, oldest first.</returns>
    /// <exception cref="ArgumentOutOfRangeException">The rows of that time are no longer kept.</exception>
    public async Task<IReadOnlyList<PaymentDifference>> CompareAsync(
        LedgerName ledger, DateTimeOffset since, CancellationToken cancellationToken = default)
    {
        var retention = _runtime.Options.Retention;
        if (since < _runtime.Time.GetUtcNow() - retention)
        {
            throw new ArgumentOutOfRangeException(
                nameof(since), since, $"The rows are kept for {retention.TotalDays} days. Compare since a later time.");
        }

        await using var session = _runtime.Open(cancellationToken);
        await session.RecordDeliveredAsync();
        var differences = await new Comparison(_runtime, session, ledger, cancellationToken).ListAsync(since);

        // A restore may have lost a watch, or brought back a reservation that was voided.
        _watch.SearchAgain(ledger);
        return differences;
    }

    /// <summary>
    /// Sends a refused or lost command again. If its reservation is gone, it is an ordinary payment. It is safe to retry. Repeat
    /// differences in the order of their list.
    /// </summary>
    /// <exception cref="SynodProblemException">The ledger refuses it. The difference stays.</exception>
    /// <exception cref="ArgumentException">The database has no such command, or it was dismissed.</exception>
    public async Task RepeatAsync(PaymentDifference difference, CancellationToken cancellationToken = default)
    {
        await using var session = _runtime.Open(cancellationToken);
        var row = await ReadRowAsync(session, difference);
        if (row.State == PaymentState.Dismissed)
        {
            throw new ArgumentException($"'{difference.Id}' was dismissed. Send its command with ISynodClient.", nameof(difference));
        }

        await session.SenderTo(difference.Ledger).RepeatAsync(row);
        await session.Table.MarkDoneAsync([row.Id]);
    }

    /// <summary>Gives up a refused or lost command, and releases its reservation. It is safe to retry.</summary>
    /// <exception cref="ArgumentException">The database has no such command.</exception>
    public async Task DismissAsync(PaymentDifference difference, CancellationToken cancellationToken = default)
    {
        await using var session = _runtime.Open(cancellationToken);
        var row = await ReadRowAsync(session, difference);
        await session.Table.DismissAsync(row);
        if (row.Reservation is { } attempt)
        {
            await session.ReleaseAsync(difference.Ledger, attempt);
        }
    }

    /// <summary>
    /// Does the work of the hosted service once: it sends all committed commands, reports refusals, and releases reservations that no
    /// save has committed for a minute. Call it in tests, and regularly in a program without a host.
    /// </summary>
    /// <exception cref="AggregateException">Some of the work has failed. The rest is done.</exception>
    public async Task SweepAsync(CancellationToken cancellationToken = default)
    {
        var failures = await _sweeper.SendAsync(createdBefore: long.MaxValue, cancellationToken);
        failures.AddRange(await _sweeper.CleanAsync(cancellationToken));
        if (failures.Count > 0)
        {
            throw new AggregateException(failures);
        }
    }

    internal SweeperService CreateService() => new(_runtime, _sweeper);

    private static async Task<PaymentRow> ReadRowAsync(PaymentSession session, PaymentDifference difference)
    {
        ArgumentNullException.ThrowIfNull(difference);
        return difference.RowId is { } id && await session.Table.FindAsync([id]) is [var row]
            ? row
            : throw new ArgumentException(
                $"The database has no command for '{difference.Id}'. Pass a listed difference that is Refused or MissingInLedger.",
                nameof(difference));
    }
}
