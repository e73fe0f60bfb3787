using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Synod.Engine.Hosts;
using Synod.Engine.Ledgers;
using Synod.Gateway;
using Synod.Grains;
using Synod.Ledger;
using Synod.Runtime;

namespace Synod.Scenarios;

/// <summary>
/// A client app of three machines, with ledgers of four shards. A gateway in the app turns the requests of a scenario into calls of
/// <see cref="ILedgerGrain"/>.
/// </summary>
public sealed partial class OrleansClient : Machines
{
    private string _app = "";

    internal override int Shards => 4;

    public override async Task InitializeAsync()
    {
        await base.InitializeAsync();
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls(AnyPort).ConfigureSynodKestrel();

        // Fixed gateways, since scenarios repeat no call. UseSynodMachines leaves a machine that is a second late, and loses its answers.
        builder.UseOrleansClient(client => client.AddOutgoingGrainCallFilter(new SynodKey(Key!))
            .UseLocalhostClustering([.. Cluster.Select(one => one.Options.GatewayPort)], serviceId: "synod", clusterId: "synod"));
        builder.Services.AddSynodGateway().AddSingleton<ILedgerService>(
            services => new GrainLedgers(services.GetRequiredService<IClusterClient>(), Cluster[0].Silo.Ledgers));
        var app = builder.Build();
        app.MapSynodGateway();
        await app.StartAsync();
        AtTheEnd(async () =>
        {
            await app.StopAsync();
            await app.DisposeAsync();
        });
        _app = app.Urls.Single();
    }

    internal override Task<Answer> SendAsync(Request request) =>
        OfTheSilo().IsMatch(request.Path) ? base.SendAsync(request) : SendAsync(_app, request, key: null);

    // The routes that the silo's own gateway carries out, without a call to a ledger.
    [GeneratedRegex("^/(?!v1/ledgers)|/webhooks|/imports/|/reconciliations/|author")]
    private static partial Regex OfTheSilo();

    /// <summary>Calls the grain wherever it has a method, and a silo's own service for the rest.</summary>
    private sealed class GrainLedgers(IClusterClient client, ILedgerService silo) : ForwardedLedgers(silo)
    {
        public override IServiceFacts Facts { get; } = new PlainFacts();

        // An app has commands, and no columns.
        public override async ValueTask<IReadOnlyList<CommandResult>> SubmitAsync(
            LedgerName ledger, IReadOnlyList<Command> commands, BatchOptions? batch, CancellationToken cancellationToken) =>
            await (batch is var (atomic, preview)
                ? Grain(ledger).SubmitBatchAsync(commands.ToArray(), atomic, preview, cancellationToken)
                : Grain(ledger).SubmitAsync(commands.ToArray(), cancellationToken));

        public override ValueTask<T> RunAsync<T>(Operation<T> operation, CancellationToken cancellationToken) =>
            operation.About is { } ledger && Run(Grain(ledger), operation, cancellationToken) is { } call
                ? new((Task<T>)call)
                : base.RunAsync(operation, cancellationToken);

        private static Task? Run<T>(ILedgerGrain grain, Operation<T> operation, CancellationToken token) => operation switch
        {
            CreateAndOpenLedger { Command: { Together: { } together } ledger } =>
                grain.CreateAsync(ledger.Shards, ledger.TimeZone, together, token),
            CreateAndOpenLedger { Command: var ledger } => grain.CreateAsync(ledger.Shards, ledger.TimeZone, token),
            DescribeLedger => grain.FindAsync(token),
            CloseLedgerBooks close => grain.CloseBooksAsync(close.Before, token),
            RunQuery<T> run => Query(grain, run.Query, token),
            _ => null,
        };

        private static Task? Query(ILedgerGrain grain, object query, CancellationToken token) => query switch
        {
            FindAccount q => grain.FindAccountAsync(q.Id, q.AsOf, q.Consistency, token),
            ReadAccounts q => grain.ReadAccountsAsync([.. q.Ids], token),
            ReadPast q => grain.ReadPastAsync([.. q.Ids], q.Past, token),
            ListAccounts { LimitUsedPercent: not null } => null,
            ListAccounts { Match: { } match } q => grain.ListMatchingAsync(match, q.Filter, q.After, q.Limit, token),
            ListAccounts q => grain.ListAccountsAsync(q.Filter, q.After, q.Limit, token),
            ListGrants q => grain.ListGrantsAsync(q.Filter, q.After, q.Limit, token),
            ListTransactions { PostedAmounts: false } => null,
            ListTransactions { PartOf: { } pending } q => grain.ListCapturesAsync(pending, q.Filter, q.After, q.Limit, token),
            ListTransactions q => grain.ListTransactionsAsync(q.Filter, q.After, q.Limit, token),
            ReadEvents q => grain.ReadEventsAsync(q.Filter, q.From, q.Limit, q.Wait, token),
            SumAccounts { Match: { } match } q => grain.SumMatchingAsync(match, q.Filter, token),
            SumAccounts q => grain.SumAccountsAsync(q.Filter, token),
            ReadJournal q => grain.ReadJournalAsync(q.Dates, q.After, q.Heights, q.Limit, token),
            ReadStatement { Height: null, Dates: { } dates } q =>
                grain.ReadDatedStatementAsync(q.Id, dates, q.Place, q.Limit, q.Consistency, token),
            ReadStatement { Height: null, IsOldestFirst: true } q =>
                grain.ReadStatementFromAsync(q.Id, q.Place ?? 0, q.Limit, q.Consistency, token),
            ReadStatement { Height: null } q => grain.ReadStatementAsync(q.Id, q.Place, q.Limit, q.Consistency, token),
            FindTransaction q => grain.FindTransactionAsync(q.Id, q.Consistency, token),
            ReadMetadataVersions q => grain.ReadMetadataVersionsAsync(q.Id, token),
            FindReceipt q => grain.FindReceiptAsync(q.Id, q.Of, token),
            ProveBalance q => grain.ProveBalanceAsync(q.Id, q.From, token),
            ListVerifierKeys => grain.VerifierKeysAsync(token),
            ListLogKeys => grain.LogKeysAsync(token),
            ReadKeyHistory => grain.KeyHistoryAsync(token),
            FindCheckpoint { Log: null } q => grain.CheckpointAsync(q.Shard, token),
            FindBlock q => grain.FindBlockAsync(q.Shard, q.Height, token),
            _ => null,
        };

        private ILedgerGrain Grain(LedgerName ledger) => client.GetGrain<ILedgerGrain>(ledger.Value);
    }
}
