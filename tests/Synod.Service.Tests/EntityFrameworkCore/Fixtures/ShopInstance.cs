using System.Collections.Concurrent;
using System.Data.Common;
using System.Reflection;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Synod.Client;
using Synod.Ledger;

namespace Synod.EntityFrameworkCore.Tests;

/// <summary>The moments at which a process can die or stall.</summary>
internal enum Step
{
    Statement,
    Commit,
    Committed,
    Request,
    Response,
}

/// <summary>One process of the application. It sweeps only on request.</summary>
internal sealed class ShopInstance : IAsyncDisposable
{
    private readonly Shop _shop;
    private readonly ServiceProvider _services;
    private DbTransaction? _transaction;

    /// <param name="addContext">Registers the context in another way than <c>AddDbContext</c>, given its usual options.</param>
    public ShopInstance(
        Shop shop, SynodPaymentOptions? options = null, ShopDatabase? database = null,
        Action<IServiceCollection, Action<DbContextOptionsBuilder>>? addContext = null)
    {
        _shop = shop;
        var services = new ServiceCollection();
        services.AddSingleton<TimeProvider>(shop.Time).AddSingleton(ClientProxy.Create(Call));
        addContext ??= (all, configure) => all.AddDbContext<ShopDb>(configure);
        addContext(services, builder => (database ?? shop.Database).Configure(builder.AddInterceptors(new Steps(this))));
        _services = services.AddSynodPayments<ShopDb>(options).BuildServiceProvider(validateScopes: true);
    }

    /// <summary>Runs at each step. An exception fails the step's call.</summary>
    public Func<Step, Task> AtStep { get; set; } = _ => Task.CompletedTask;

    /// <summary>True to fail all further calls of the database and the ledger.</summary>
    public bool IsDead { get; set; }

    /// <summary>Sends the newest write to the ledger, as a network that delivers it late.</summary>
    public Func<Task>? NewestRequest { get; private set; }

    /// <summary>The ledger of each call so far.</summary>
    public ConcurrentQueue<LedgerName> CalledLedgers { get; } = new();

    /// <summary>True while it has SQLite's only write lock.</summary>
    public bool LocksSqlite => _shop.Database.Provider == ShopDatabase.Sqlite && _transaction?.Connection is not null;

    public IServiceProvider Services => _services;

    public SynodPayments<ShopDb> Payments => _services.GetRequiredService<SynodPayments<ShopDb>>();

    /// <summary>Adds an order with its payment to a context.</summary>
    public static void Place(ShopDb db, SubmitTransaction payment, LedgerName? ledger = null)
    {
        db.Purchases.Add(new Purchase { Id = payment.Id.Value });
        db.Pay(ledger ?? Shop.Books, payment);
    }

    /// <summary>Runs a request.</summary>
    public async Task UseAsync(Func<ShopDb, Task> request)
    {
        await using var scope = _services.CreateAsyncScope();
        await request(scope.ServiceProvider.GetRequiredService<ShopDb>());
    }

    public Task BuyAsync(SubmitTransaction payment, LedgerName? ledger = null) => UseAsync(db =>
    {
        Place(db, payment, ledger);
        return db.SaveChangesAsync();
    });

    public Task SubmitAsync(Command command) => UseAsync(db =>
    {
        db.SubmitAfterCommit(Shop.Books, command);
        return db.SaveChangesAsync();
    });

    /// <summary>Runs an action once, at the first step of a kind.</summary>
    public void AtFirst(Step step, Func<Task> action) => AtStep = async reached =>
    {
        if (reached == step)
        {
            AtStep = _ => Task.CompletedTask;
            await action();
        }
    };

    public void DieAtFirst(Step step) => AtFirst(step, () =>
    {
        IsDead = true;
        return Task.CompletedTask;
    });

    public async Task<HealthStatus> CheckHealthAsync() =>
        (await _services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries["synod-payments:ShopDb"].Status;

    public ValueTask DisposeAsync() => _services.DisposeAsync();

    private object? Call(MethodInfo method, object?[] arguments)
    {
        ThrowIfDead();
        CalledLedgers.Enqueue((LedgerName)arguments[0]!);
        return ClientProxy.IsWrite(method) ? WriteAsync() : _shop.Call(method, arguments);

        async Task<Written<TransactionDetails>> WriteAsync()
        {
            NewestRequest = Send;
            await PassAsync(Step.Request);
            var written = await Send();
            await PassAsync(Step.Response);
            return written;
        }

        Task<Written<TransactionDetails>> Send() => (Task<Written<TransactionDetails>>)_shop.Call(method, arguments)!;
    }

    private async Task PassAsync(Step step)
    {
        ThrowIfDead();
        await AtStep(step);
        ThrowIfDead();
    }

    private void ThrowIfDead()
    {
        if (IsDead)
        {
            throw new InvalidOperationException("The process is dead.");
        }
    }

    // It is added before the package's interceptor, so a failure after a commit hides that commit from the package.
    private sealed class Steps(ShopInstance instance) : DbCommandInterceptor, IDbTransactionInterceptor
    {
        public override async ValueTask<InterceptionResult<DbDataReader>> ReaderExecutingAsync(
            DbCommand command, CommandEventData eventData, InterceptionResult<DbDataReader> result,
            CancellationToken cancellationToken = default)
        {
            await instance.PassAsync(Step.Statement);
            return result;
        }

        public override async ValueTask<InterceptionResult<int>> NonQueryExecutingAsync(
            DbCommand command, CommandEventData eventData, InterceptionResult<int> result, CancellationToken cancellationToken = default)
        {
            await instance.PassAsync(Step.Statement);
            return result;
        }

        ValueTask<DbTransaction> IDbTransactionInterceptor.TransactionStartedAsync(
            DbConnection connection, TransactionEndEventData eventData, DbTransaction result, CancellationToken cancellationToken)
        {
            instance._transaction = result;
            return ValueTask.FromResult(result);
        }

        async ValueTask<InterceptionResult> IDbTransactionInterceptor.TransactionCommittingAsync(
            DbTransaction transaction, TransactionEventData eventData, InterceptionResult result, CancellationToken cancellationToken)
        {
            await instance.PassAsync(Step.Commit);
            return result;
        }

        Task IDbTransactionInterceptor.TransactionCommittedAsync(
            DbTransaction transaction, TransactionEndEventData eventData, CancellationToken cancellationToken) =>
            instance.PassAsync(Step.Committed);
    }
}
