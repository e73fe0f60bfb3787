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
        // The silos send them.
        public override Webhooks? Webhooks => null;

        public override async ValueTask<LedgerCreation> CreateLedgerAsync(CreateLedger ledger, CancellationToken cancellationToken) =>
            await (ledger.Together is { } together
                ? Grain(ledger.Name).CreateAsync(ledger.Shards, ledger.TimeZone, together, cancellationToken)
                : Grain(ledger.Name).CreateAsync(ledger.Shards, ledger.TimeZone, cancellationToken));

        public override async ValueTask<LedgerView?> FindLedgerAsync(LedgerName name, CancellationToken cancellationToken) =>
            await Grain(name).FindAsync(cancellationToken);

        public override async ValueTask<CommandResult> CloseBooksAsync(
            LedgerName ledger, Timestamp before, CancellationToken cancellationToken) =>
            await Grain(ledger).CloseBooksAsync(before, cancellationToken);

        // An app has commands, and no columns.
        public override async ValueTask<IReadOnlyList<CommandResult>> SubmitAsync(
            LedgerName ledger, IReadOnlyList<Command> commands, CancellationToken cancellationToken) =>
            await Grain(ledger).SubmitAsync(commands.ToArray(), cancellationToken);

        public override async ValueTask<IReadOnlyList<CommandResult>> SubmitBatchAsync(
            LedgerName ledger, IReadOnlyList<Command> commands, bool atomic, bool preview, CancellationToken cancellationToken) =>
            await Grain(ledger).SubmitBatchAsync(commands.ToArray(), atomic, preview, cancellationToken);

        public override ValueTask<T> AskAsync<T>(LedgerName ledger, ILedgerQuestion<T> question, CancellationToken cancellationToken) =>
            Ask(Grain(ledger), question, cancellationToken) is { } call
                ? new((Task<T>)call)
                : base.AskAsync(ledger, question, cancellationToken);

        private static Task? Ask(ILedgerGrain grain, object question, CancellationToken token) => question switch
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
