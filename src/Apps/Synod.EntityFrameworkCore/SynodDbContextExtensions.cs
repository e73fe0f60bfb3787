using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata.Builders;
using Synod.EntityFrameworkCore;

namespace Microsoft.EntityFrameworkCore;

/// <summary>Saves payments together with the other changes of a <see cref="DbContext"/>.</summary>
public static class SynodDbContextExtensions
{
    // The longest id of a transaction.
    private const int IdLength = 128;

    /// <summary>Adds the table <c>SynodPayments</c> to a model.</summary>
    /// <param name="modelBuilder">The builder of <c>OnModelCreating</c>.</param>
    /// <returns>The table's builder, to give it another name or schema.</returns>
    public static EntityTypeBuilder<PaymentRow> AddSynodPayments(this ModelBuilder modelBuilder)
    {
        ArgumentNullException.ThrowIfNull(modelBuilder);
        var table = modelBuilder.Entity<PaymentRow>();
        table.ToTable("SynodPayments");
        table.HasChangeTrackingStrategy(ChangeTrackingStrategy.Snapshot);
        table.Property(row => row.Id).HasMaxLength(IdLength).ValueGeneratedNever();
        table.Property(row => row.Attempt).HasMaxLength(IdLength).IsRequired();
        table.Property(row => row.Ledger).HasMaxLength(LedgerName.MaxLength);
        table.Property(row => row.Subject).HasMaxLength(IdLength);
        table.Property(row => row.State).HasConversion<string>().HasMaxLength(16);

        // Null overrides a convention of the application that limits all strings.
        table.Property(row => row.Command).Metadata.SetMaxLength(null);
        table.Property(row => row.Metadata).Metadata.SetMaxLength(null);
        table.Property(row => row.Refusal).Metadata.SetMaxLength(null);

        // This index decides between a late commit and the sweeper: only one of them can insert the attempt.
        table.HasIndex(row => row.Attempt).IsUnique();
        table.HasIndex(row => new { row.Ledger, row.Subject });
        table.HasIndex(row => new { row.State, row.CreatedAt });
        return table;
    }

    /// <summary>
    /// Adds a payment to the context's changes. <c>SaveChangesAsync</c> reserves its money, and throws the ledger's refusal without saving
    /// anything. The payment is made once the database has committed, and never if the database rolls back.
    /// </summary>
    /// <remarks>Like any change, the payment stays in the context after a failed save, and the next save tries it again.</remarks>
    /// <param name="context">The context.</param>
    /// <param name="ledger">The ledger that pays.</param>
    /// <param name="payment">A posted or pending transaction. Derive its id from your own data, such as an order.</param>
    /// <returns>The entry of the payment's row. To withdraw the payment before it is saved, set the entry's state to detached.</returns>
    /// <exception cref="ArgumentException">
    /// The payment is malformed. Or it cannot be reserved, like a grant, and needs <see cref="SubmitAfterCommit"/>.
    /// </exception>
    /// <exception cref="InvalidOperationException">The context is not set up, or has another unsaved payment with this id.</exception>
    public static EntityEntry Pay(this DbContext context, LedgerName ledger, SubmitTransaction payment)
    {
        ArgumentNullException.ThrowIfNull(context);
        ArgumentNullException.ThrowIfNull(payment);
        return (PaymentRules.ProblemOf(ledger, payment) ?? PaymentRules.WhyNotReservable(payment)) is { } problem
            ? throw new ArgumentException(problem, nameof(payment))
            : PaymentInterceptor.PaymentsOf(context).Add(ledger, payment, isReserved: true);
    }

    /// <summary>
    /// Adds a command to the context's changes, as to an outbox. It is sent once the database has committed, and never if the database
    /// rolls back. Nothing is reserved, so the ledger can still refuse it: see <see cref="SynodPaymentOptions.OnRefused"/>.
    /// </summary>
    /// <param name="context">The context.</param>
    /// <param name="ledger">The ledger that gets the command.</param>
    /// <param name="command">
    /// A <see cref="SubmitTransaction"/>, <see cref="ReverseTransaction"/>, <see cref="PostPending"/>, <see cref="CapturePending"/> or
    /// <see cref="VoidPending"/>.
    /// </param>
    /// <returns>The entry of the command's row. To withdraw the command before it is saved, set the entry's state to detached.</returns>
    /// <exception cref="ArgumentException">The command is malformed, or of another type.</exception>
    /// <exception cref="InvalidOperationException">The context is not set up, or has another unsaved command with this id.</exception>
    public static EntityEntry SubmitAfterCommit(this DbContext context, LedgerName ledger, Command command)
    {
        ArgumentNullException.ThrowIfNull(context);
        ArgumentNullException.ThrowIfNull(command);
        return PaymentRules.ProblemOf(ledger, command) is { } problem
            ? throw new ArgumentException(problem, nameof(command))
            : PaymentInterceptor.PaymentsOf(context).Add(ledger, command, isReserved: false);
    }

    /// <summary>
    /// Saves the changes, unless an earlier save has committed one of their payments or commands. In that case it saves nothing, and clears
    /// the change tracker. Call it in place of <c>SaveChangesAsync</c> where a request or a job may be repeated.
    /// </summary>
    /// <param name="context">The context.</param>
    /// <param name="cancellationToken">Cancels the save.</param>
    /// <returns>True if this call has saved the changes, and false for a repeat.</returns>
    public static async Task<bool> SaveOnceAsync(this DbContext context, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(context);
        try
        {
            await context.SaveChangesAsync(cancellationToken);
            return true;
        }
        catch (PaymentAlreadySavedException)
        {
            context.ChangeTracker.Clear();
            return false;
        }
    }
}
