using System.Runtime.CompilerServices;

namespace Synod.Client;

/// <content>Access keys.</content>
public sealed partial class SynodClient
{
    // An application that embeds the ledger has its own access control.
    private RetryingSender KeySender => RemoteSender("API keys can be managed only over HTTP.");

    /// <inheritdoc/>
    public async Task<CallerDetails> ReadCallerAsync(CancellationToken cancellationToken = default) =>
        await KeySender.AskAsync(ApiRequest.Get(ApiPath.Caller), SynodJson.Default.CallerDetails, cancellationToken);

    /// <inheritdoc/>
    public async Task<ProviderDetails?> ReadProviderAsync(CancellationToken cancellationToken = default)
    {
        try
        {
            var resource = await KeySender.AskAsync(
                ApiRequest.Get(".well-known/oauth-protected-resource"), WireJson.Default.ProtectedResource, cancellationToken);
            return resource.AuthorizationServers is [var issuer, ..] ? new ProviderDetails(issuer, resource.Audience) : null;
        }
        catch (SynodProblemException e) when (e.Status == 404)
        {
            return null;
        }
    }

    /// <inheritdoc/>
    public async IAsyncEnumerable<KeyDetails> FindKeysAsync(
        LedgerName? ledger = null, string? search = null, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        for (KeyList? page = null; page is not { Next: null };)
        {
            var request = KeyPage(ApiPath.Keys, ("ledger", ledger?.Value), ("search", search), ("after", page?.Next));
            page = await KeySender.AskAsync(request, WireJson.Default.KeyList, cancellationToken);
            foreach (var key in page.Keys)
            {
                yield return key;
            }
        }
    }

    /// <inheritdoc/>
    public async IAsyncEnumerable<KeyLogChange> ReadKeyLogAsync(
        string? name = null, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        for (KeyLogPage? page = null; page is not { Next: null };)
        {
            var request = KeyPage(ApiPath.KeyLog, ("name", name), ("after", page?.Next));
            page = await KeySender.AskAsync(request, WireJson.Default.KeyLogPage, cancellationToken);
            foreach (var change in page.Changes)
            {
                yield return change;
            }
        }
    }

    /// <inheritdoc/>
    public async Task UpgradeKeysAsync(CancellationToken cancellationToken = default) =>
        await KeySender.AskAsync(ApiRequest.Put(ApiPath.KeyLog), WireJson.Default.KeyList, cancellationToken);

    /// <inheritdoc/>
    public async Task<KeyImportDetails> ImportKeysAsync(IReadOnlyList<KeyLogChange> changes, CancellationToken cancellationToken = default)
    {
        var body = new KeyLogPage([.. changes.Select(change => change with { ByName = null, ImportedAt = null, ImportedBy = null })]);
        return await KeySender.AskAsync(
            ApiRequest.Post(ApiPath.KeyLog, body, WireJson.Default.KeyLogPage), SynodJson.Default.KeyImportDetails, cancellationToken);
    }

    /// <inheritdoc/>
    public async Task<KeyDetails> CreateKeyAsync(NewKey key, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(key);
        var request = ApiRequest.Put(ApiPath.Key(key.Name), new KeyRequest(key.May, key.Rate, key.ExpiresAt), WireJson.Default.KeyRequest);
        return await KeySender.AskAsync(request, SynodJson.Default.KeyDetails, cancellationToken);
    }

    /// <inheritdoc/>
    public async Task<IReadOnlyList<KeyDetails>> RevokeKeyAsync(string name, CancellationToken cancellationToken = default) =>
        (await KeySender.AskAsync(ApiRequest.Delete(ApiPath.Key(name)), WireJson.Default.KeyList, cancellationToken)).Keys;

    /// <inheritdoc/>
    public async Task<AuthorDetails> ReadAuthorAsync(
        LedgerName ledger, TransactionId id, CancellationToken cancellationToken = default) =>
        await KeySender.AskAsync(
            ApiRequest.Get(ApiPath.Transaction(ledger, id) + "/author"), SynodJson.Default.AuthorDetails, cancellationToken);

    /// <inheritdoc/>
    public async Task<IReadOnlyList<int>> EraseAuthorNameAsync(string name, CancellationToken cancellationToken = default)
    {
        var keys = await KeySender.AskAsync(ApiRequest.Delete(ApiPath.Author(name)), WireJson.Default.KeyList, cancellationToken);
        return keys.MissingAcceptors ?? [];
    }

    private static ApiRequest KeyPage(string path, params (string Name, string? Value)[] query) => ApiRequest.Get(
        path + "?limit=1000"
        + string.Concat(query.Select(one => one.Value is null ? "" : $"&{one.Name}={Uri.EscapeDataString(one.Value)}")));
}
