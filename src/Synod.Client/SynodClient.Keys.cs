using System.ComponentModel;
using System.Runtime.CompilerServices;

namespace Synod.Client;

/// <content>Access keys.</content>
public sealed partial class SynodClient
{
    /// <summary>The name and the permissions of this client's key or token.</summary>
    public Task<CallerDetails> ReadCallerAsync(CancellationToken cancellationToken = default) =>
        _sender.AskAsync(ApiRequest.Get(ApiPath.Caller), SynodJson.Default.CallerDetails, cancellationToken);

    /// <summary>Where callers get tokens; null if the service takes none, or is too old to say. It needs no key.</summary>
    public async Task<ProviderDetails?> ReadProviderAsync(CancellationToken cancellationToken = default)
    {
        try
        {
            var resource = await _sender.AskAsync(
                ApiRequest.Get(".well-known/oauth-protected-resource"), WireJson.Default.ProtectedResource, cancellationToken);
            return resource.AuthorizationServers is [var issuer, ..] ? new ProviderDetails(issuer, resource.Audience) : null;
        }
        catch (SynodProblemException e) when (e.Status is 404 or 401)
        {
            // An older service that has keys asks for one at every unknown path.
            return null;
        }
    }

    /// <summary>Superseded by <see cref="FindKeysAsync"/>.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public async Task<IReadOnlyList<KeyDetails>> ListKeysAsync(CancellationToken cancellationToken = default) =>
        (await _sender.AskAsync(ApiRequest.Get(ApiPath.Keys), WireJson.Default.KeyList, cancellationToken)).Keys;

    /// <summary>The API keys of the service, by name. They are fetched in pages.</summary>
    /// <param name="ledger">Only keys with a permission that names this ledger.</param>
    /// <param name="search">Only keys whose names contain this.</param>
    public async IAsyncEnumerable<KeyDetails> FindKeysAsync(
        LedgerName? ledger = null, string? search = null, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        for (KeyList? page = null; page is not { Next: null };)
        {
            var request = KeyPage(ApiPath.Keys, ("ledger", ledger?.Value), ("search", search), ("after", page?.Next));
            page = await _sender.AskAsync(request, WireJson.Default.KeyList, cancellationToken);
            foreach (var key in page.Keys)
            {
                yield return key;
            }
        }
    }

    /// <summary>Who made and revoked keys, and when, oldest first. The changes are fetched in pages.</summary>
    /// <param name="name">Only the changes of keys with this name.</param>
    public async IAsyncEnumerable<KeyLogChange> ReadKeyLogAsync(
        string? name = null, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        for (KeyLogPage? page = null; page is not { Next: null };)
        {
            var request = KeyPage(ApiPath.KeyLog, ("name", name), ("after", page?.Next));
            page = await _sender.AskAsync(request, WireJson.Default.KeyLogPage, cancellationToken);
            foreach (var change in page.Changes)
            {
                yield return change;
            }
        }
    }

    /// <summary>Moves the keys to the key log, unless they are there. Versions without it can no longer open the store.</summary>
    public async Task UpgradeKeysAsync(CancellationToken cancellationToken = default) =>
        await _sender.AskAsync(ApiRequest.Put(ApiPath.KeyLog), WireJson.Default.KeyList, cancellationToken);

    /// <summary>Adds keys of another store, and moves the keys to the key log. Repeating the call is harmless.</summary>
    /// <param name="changes">All changes of each key, at most 1,000. A creation needs its <see cref="KeyLogChange.Hash"/>.</param>
    public async Task<KeyImportDetails> ImportKeysAsync(IReadOnlyList<KeyLogChange> changes, CancellationToken cancellationToken = default)
    {
        var body = new KeyLogPage([.. changes.Select(change => change with { ByName = null, ImportedAt = null, ImportedBy = null })]);
        return await _sender.AskAsync(
            ApiRequest.Post(ApiPath.KeyLog, body, WireJson.Default.KeyLogPage), SynodJson.Default.KeyImportDetails, cancellationToken);
    }

    /// <summary>
    /// Creates an API key. Only this response has its <see cref="KeyDetails.Secret"/>: if it was lost, revoke the key and create another.
    /// </summary>
    public async Task<KeyDetails> CreateKeyAsync(NewKey key, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(key);
        return await PutKeyAsync(key.Name, new KeyRequest(key.May, key.Rate, key.ExpiresAt), cancellationToken);
    }

    /// <summary>Superseded by <see cref="CreateKeyAsync(NewKey, CancellationToken)"/>.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public async Task<KeyDetails> CreateKeyAsync(string name, IReadOnlyList<string> may, CancellationToken cancellationToken = default) =>
        await PutKeyAsync(name, new KeyRequest(may), cancellationToken);

    /// <summary>Superseded by <see cref="CreateKeyAsync(NewKey, CancellationToken)"/>.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public async Task<KeyDetails> CreateKeyWithRateAsync(
        string name, IReadOnlyList<string> may, int rate, CancellationToken cancellationToken = default) =>
        await PutKeyAsync(name, new KeyRequest(may, rate), cancellationToken);

    /// <summary>Superseded by <see cref="CreateKeyAsync(NewKey, CancellationToken)"/>.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public async Task<KeyDetails> CreateExpiringKeyAsync(
        string name, IReadOnlyList<string> may, Timestamp expiresAt, int? rate = null, CancellationToken cancellationToken = default) =>
        await PutKeyAsync(name, new KeyRequest(may, rate, expiresAt), cancellationToken);

    /// <summary>Revokes a key.</summary>
    /// <returns>The first 200 of the remaining keys.</returns>
    public async Task<IReadOnlyList<KeyDetails>> RevokeKeyAsync(string name, CancellationToken cancellationToken = default) =>
        (await _sender.AskAsync(ApiRequest.Delete(ApiPath.Key(name)), WireJson.Default.KeyList, cancellationToken)).Keys;

    /// <summary>Shows whose key or token submitted a transaction.</summary>
    public async Task<AuthorDetails> ReadAuthorAsync(
        LedgerName ledger, TransactionId id, CancellationToken cancellationToken = default) =>
        await _sender.AskAsync(
            ApiRequest.Get(ApiPath.Transaction(ledger, id) + "/author"), SynodJson.Default.AuthorDetails, cancellationToken);

    /// <summary>Permanently erases the name of a revoked key. The entries submitted with the key are unchanged.</summary>
    /// <remarks>Prefer <see cref="EraseAuthorNameAsync"/>, which says whether the erasure is complete.</remarks>
    public Task EraseAuthorAsync(string name, CancellationToken cancellationToken = default) =>
        EraseAuthorNameAsync(name, cancellationToken);

    /// <summary>Permanently erases the name of a revoked key. The entries submitted with the key are unchanged.</summary>
    /// <returns>The numbers of the acceptors that did not answer, and may still have the name. Call again when they are back.</returns>
    public async Task<IReadOnlyList<int>> EraseAuthorNameAsync(string name, CancellationToken cancellationToken = default)
    {
        var keys = await _sender.AskAsync(ApiRequest.Delete(ApiPath.Author(name)), WireJson.Default.KeyList, cancellationToken);
        return keys.MissingAcceptors ?? [];
    }

    private Task<KeyDetails> PutKeyAsync(string name, KeyRequest key, CancellationToken cancellationToken) => _sender.AskAsync(
        ApiRequest.Put(ApiPath.Key(name), key, WireJson.Default.KeyRequest), SynodJson.Default.KeyDetails, cancellationToken);

    private static ApiRequest KeyPage(string path, params (string Name, string? Value)[] query) => ApiRequest.Get(
        path + "?limit=1000"
        + string.Concat(query.Select(one => one.Value is null ? "" : $"&{one.Name}={Uri.EscapeDataString(one.Value)}")));
}
