using Synod.Storage.Tables;

namespace Synod.Silo;

/// <summary>Orleans' list of silos in an Azure table. While the silo starts, its reads wait for the end of an outage.</summary>
/// <remarks>
/// Orleans repeats failed writes and periodic reads by itself. But it ends the start if it cannot open the table, or cannot read it while
/// it probes the other silos.
/// </remarks>
/// <param name="table">Orleans' provider.</param>
/// <param name="where">Names the table in messages.</param>
internal sealed partial class RetryingMembership(IMembershipTable table, string where, IHostApplicationLifetime host, ILogger log)
    : IMembershipTable
{
    private readonly StartRetries _retries = new(why => LogWait(log, why)) { AssumesOutage = true };

    /// <summary>Wraps the provider that was registered last.</summary>
    public static void AddTo(IServiceCollection services, string where)
    {
        var provider = services.Last(service => service.ServiceType == typeof(IMembershipTable));
        services.Remove(provider);
        services.AddSingleton<IMembershipTable>(silo => new RetryingMembership(
            (IMembershipTable)ActivatorUtilities.CreateInstance(silo, provider.ImplementationType!), where,
            silo.GetRequiredService<IHostApplicationLifetime>(), silo.GetRequiredService<ILogger<RetryingMembership>>()));
    }

    public Task InitializeMembershipTable(bool tryInitTableVersion) =>
        InitializeMembershipTableAsync(tryInitTableVersion, CancellationToken.None);

    public Task InitializeMembershipTableAsync(bool tryInitTableVersion, CancellationToken cancellationToken) => AskAsync(
        async () =>
        {
            await table.InitializeMembershipTableAsync(tryInitTableVersion, cancellationToken);
            return true;
        },
        cancellationToken);

    public Task<MembershipTableData> ReadAll() => ReadAllAsync(CancellationToken.None);

    public Task<MembershipTableData> ReadAllAsync(CancellationToken cancellationToken) =>
        AskAsync(() => table.ReadAllAsync(cancellationToken), cancellationToken);

    public Task<MembershipTableData> ReadRow(SiloAddress key) => ReadRowAsync(key, CancellationToken.None);

    public Task<MembershipTableData> ReadRowAsync(SiloAddress key, CancellationToken cancellationToken) =>
        AskAsync(() => table.ReadRowAsync(key, cancellationToken), cancellationToken);

    public Task<bool> InsertRow(MembershipEntry entry, TableVersion tableVersion) =>
        table.InsertRowAsync(entry, tableVersion, CancellationToken.None);

    public Task<bool> UpdateRow(MembershipEntry entry, string etag, TableVersion tableVersion) =>
        table.UpdateRowAsync(entry, etag, tableVersion, CancellationToken.None);

    public Task UpdateIAmAlive(MembershipEntry entry) => table.UpdateIAmAliveAsync(entry, CancellationToken.None);

    public Task CleanupDefunctSiloEntries(DateTimeOffset beforeDate) =>
        table.CleanupDefunctSiloEntriesAsync(beforeDate, CancellationToken.None);

    public Task DeleteMembershipTableEntries(string clusterId) =>
        table.DeleteMembershipTableEntriesAsync(clusterId, CancellationToken.None);

    /// <summary>The start waits for the membership table.</summary>
    /// <seealso href="docs/operate/runbooks.md#a-start-waits"/>
    [LoggerMessage(EventId = 2105, Level = LogLevel.Warning, Message = "{Why}")]
    private static partial void LogWait(ILogger log, string why);

    // Orleans wraps the SDK's errors of a query.
    private static Exception CauseOf(Exception error) => error is OrleansException { InnerException: { } cause } ? cause : error;

    private async Task<T> AskAsync<T>(Func<Task<T>> request, CancellationToken cancellationToken)
    {
        if (host.ApplicationStarted.IsCancellationRequested || host.ApplicationStopping.IsCancellationRequested)
        {
            return await request();
        }

        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, host.ApplicationStopping);
        return await _retries.RunAsync(AskOnceAsync, stop.Token);

        async Task<T> AskOnceAsync()
        {
            try
            {
                return await request();
            }
            catch (Exception error) when (TableErrors.IsOutage(CauseOf(error)))
            {
                stop.Token.ThrowIfCancellationRequested();
                throw TableErrors.Describe(where, CauseOf(error));
            }
        }
    }
}
