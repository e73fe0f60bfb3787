using System.Data;
using System.Threading.Channels;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Synod.Client;
using Synod.Client.Tests;
using Synod.Ledger;
using Synod.Testing;

namespace Synod.Embedded.Tests;

/// <summary>An event handler in plain SQL, on two instances that share a database.</summary>
public sealed class ExampleTests
{
    private static readonly LedgerName Shop = LedgerName.Parse("shop");
    private readonly string _database = $"Data Source={Guid.NewGuid()};Mode=Memory;Cache=Shared";
    private readonly ManualTimeProvider _time = new();

    [Fact]
    public async Task An_instance_that_is_overtaken_applies_nothing_twice_stays_healthy_and_takes_over()
    {
        await using var db = new SqliteConnection(_database);
        await db.OpenAsync();
        await using var command = new SqliteCommand(Sales.Schema, db);
        await command.ExecuteNonQueryAsync();
        await using var ledger = new SynodTestLedger();
        await ledger.Client.CreateLedgerAsync(Shop);
        await ledger.Client.OpenAccountsAsync(
            Shop, [.. "abcd".Select(id => new OpenAccount(AccountId.Parse($"{id}"), Asset.Parse("EUR/2")))]);

        // Each instance waits before an event. Its next turn shows that it has finished that event.
        using var slow = await StartAsync(ledger.Client);
        var late = await TurnAsync(slow);
        using var fast = await StartAsync(ledger.Client);
        (await TurnAsync(fast)).SetResult();
        (await TurnAsync(fast)).SetResult();
        await TurnAsync(fast);
        await fast.StopAsync();

        late.SetResult();
        var wait = await _time.Waits.ReadAsync();
        Assert.Equal(HealthStatus.Healthy, (await slow.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Status);
        _time.Advance(wait);
        (await TurnAsync(slow)).SetResult();
        await TurnAsync(slow);
        await slow.StopAsync();

        command.CommandText = "select group_concat(id) from sales";
        Assert.Equal("a,b,c", await command.ExecuteScalarAsync());
    }

    private static ValueTask<TaskCompletionSource> TurnAsync(IHost host) =>
        host.Services.GetRequiredService<Channel<TaskCompletionSource>>().Reader.ReadAsync();

    private async Task<IHost> StartAsync(ISynodClient client)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton(client).AddSingleton<TimeProvider>(_time)
            .AddSingleton(Channel.CreateUnbounded<TaskCompletionSource>())
            .AddScoped(_ => new SqliteConnection(_database)).AddScoped<Sales>().AddSynodEvents<InTurns>(Shop);
        var host = builder.Build();
        await host.StartAsync();
        return host;
    }

    private sealed class InTurns(Sales sales, Channel<TaskCompletionSource> turns) : ISynodEventHandler
    {
        public Task<string?> ReadPositionAsync(LedgerName ledger, CancellationToken cancellationToken) =>
            sales.ReadPositionAsync(ledger, cancellationToken);

        public async Task HandleAsync(LedgerName ledger, LedgerEvent happened, CancellationToken cancellationToken)
        {
            var turn = new TaskCompletionSource();
            turns.Writer.TryWrite(turn);
            await turn.Task.WaitAsync(cancellationToken);
            await sales.HandleAsync(ledger, happened, cancellationToken);
        }
    }
}

public sealed class Sales(SqliteConnection db) : ISynodEventHandler
{
    public const string Schema = """
        create table positions (ledger text primary key, cursor text not null);
        create table sales (ledger text not null, id text not null);
        """;

    public async Task<string?> ReadPositionAsync(LedgerName ledger, CancellationToken cancellationToken)
    {
        await db.OpenAsync(cancellationToken);
        await using var read = new SqliteCommand("select cursor from positions where ledger = @ledger", db);
        read.Parameters.AddWithValue("ledger", ledger.Value);
        return (string?)await read.ExecuteScalarAsync(cancellationToken);
    }

    public async Task HandleAsync(LedgerName ledger, LedgerEvent happened, CancellationToken cancellationToken)
    {
        await db.OpenAsync(cancellationToken);
        await using var transaction = await db.BeginTransactionAsync(cancellationToken);
        await using var write = db.CreateCommand();
        write.Parameters.AddWithValue("ledger", ledger.Value);
        write.Parameters.AddWithValue("cursor", happened.Cursor);
        write.Parameters.AddWithValue("previous", happened.PreviousCursor ?? "");
        write.CommandText = """
            insert into positions values (@ledger, @cursor)
            on conflict (ledger) do update set cursor = @cursor where positions.cursor = @previous
            """;
        if (await write.ExecuteNonQueryAsync(cancellationToken) == 0)
        {
            throw new DBConcurrencyException("Another instance is ahead.");
        }

        write.Parameters.AddWithValue("id", happened.Subject);
        write.CommandText = "insert into sales values (@ledger, @id)";
        await write.ExecuteNonQueryAsync(cancellationToken);
        await transaction.CommitAsync(cancellationToken);
    }
}
