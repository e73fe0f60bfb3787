using System.Collections.Concurrent;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Synod.EntityFrameworkCore;

/// <summary>The services and the clock that all contexts of one type share with their sweeper.</summary>
internal sealed partial class PaymentRuntime(IServiceProvider services, Type contextType, SynodPaymentOptions options)
{
    /// <summary>The category of the log, and the name of the meter.</summary>
    public const string TelemetryName = "Synod.EntityFrameworkCore";

    private readonly Lock _lock = new();
    private long _lastTime;
    private volatile string? _sweptMark;

    public IServiceProvider Services => services;

    public Type ContextType => contextType;

    public SynodPaymentOptions Options => options;

    public TimeProvider Time { get; } = services.GetService<TimeProvider>() ?? TimeProvider.System;

    public ILogger Log { get; } = services.GetRequiredService<ILoggerFactory>().CreateLogger(TelemetryName);

    public string EnvironmentName { get; } = services.GetService<IHostEnvironment>()?.EnvironmentName ?? "";

    /// <summary>
    /// The ids of rows that the ledger has accepted, and that are still due in the table. The sweeper marks them together, which saves a
    /// commit for each payment. If they are lost, the commands are sent again, without effect.
    /// </summary>
    public ConcurrentQueue<string> Delivered { get; } = new();

    /// <summary>The time in microseconds since 1970, as rows and the ledger have it.</summary>
    public long Now => Timestamp.From(Time.GetUtcNow()).Microseconds;

    public long Ago(TimeSpan span) => Now - (long)span.TotalMicroseconds;

    /// <summary>The time of a new command. It is later than that of all earlier ones of this process.</summary>
    public long NextTime()
    {
        lock (_lock)
        {
            _lastTime = Math.Max(Now, _lastTime + 1);
            return _lastTime;
        }
    }

    public PaymentSession Open(CancellationToken stop) => new(this, services.CreateAsyncScope(), stop);

    /// <summary>Runs a call that a request or other ledgers must not wait long for.</summary>
    /// <exception cref="TimeoutException">It took too long, and may still take effect.</exception>
    public async Task WithPatienceAsync(Func<CancellationToken, Task> call, CancellationToken stop)
    {
        using var deadline = new CancellationTokenSource(Timing.Patience, Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, stop);
        try
        {
            await call(either.Token);
        }
        catch (OperationCanceledException e) when (!stop.IsCancellationRequested)
        {
            throw new TimeoutException($"The ledger or the database did not respond within {Timing.Patience.TotalSeconds} seconds.", e);
        }
    }

    /// <summary>Returns the mark of a context's database.</summary>
    /// <exception cref="InvalidOperationException">The sweeper uses another database, and would never finish these payments.</exception>
    public async Task<string> ReadMarkAsync(DbContext db)
    {
        var mark = DatabaseMark.Of(db, EnvironmentName);
        if (mark != _sweptMark)
        {
            _sweptMark = await ReadMarkOutsideRequestAsync();
        }

        return mark == _sweptMark
            ? mark
            : throw new InvalidOperationException(
                $"This {contextType.Name} uses another database or schema than one that is created outside a request, so its payments "
                + "could not be finished after a crash. Give each database that pays a context type of its own.");
    }

    /// <summary>Logs the failure of a step that the sweeper makes up for.</summary>
    public void NoteDeferred(Exception cause) => LogDeferred(Log, contextType.Name, cause);

    /// <seealso href="docs/guides/entity-framework.md#monitor-it"/>
    [LoggerMessage(
        EventId = 2950, Level = LogLevel.Warning, Message = "A step of a payment of {Context} has failed, and is left to the sweeper.")]
    private static partial void LogDeferred(ILogger log, string context, Exception exception);

    // Without the execution context, which may tell the application's services the tenant of a request.
    private Task<string> ReadMarkOutsideRequestAsync()
    {
        using (ExecutionContext.SuppressFlow())
        {
            return Task.Run(async () =>
            {
                await using var session = Open(CancellationToken.None);
                return session.Mark;
            });
        }
    }
}
