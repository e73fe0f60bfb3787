namespace Synod.Client;

/// <content>Access keys.</content>
public sealed partial class SynodClient
{
    /// <summary>The name and the permissions of this client's key or token.</summary>
    public Task<CallerDetails> ReadCallerAsync(CancellationToken cancellationToken = default) =>
        _sender.AskAsync(ApiRequest.Get("v1/caller"), SynodJson.Default.CallerDetails, cancellationToken);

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

    /// <summary>All keys of the service, by name.</summary>
    public async Task<IReadOnlyList<KeyDetails>> ListKeysAsync(CancellationToken cancellationToken = default) =>
        (await _sender.AskAsync(ApiRequest.Get(ApiPath.Keys), WireJson.Default.KeyList, cancellationToken)).Keys;

    /// <summary>
    /// Makes a key. Only this answer has its <see cref="KeyDetails.Secret"/>: if it was lost, revoke the key and make another one.
    /// </summary>
    /// <param name="name">Its name: 1 to 63 of <c>a-z 0-9 -</c>.</param>
    /// <param name="may">Its permissions, such as <c>read</c> or <c>shop/write</c>.</param>
    /// <param name="cancellationToken">Stops the waiting.</param>
    public async Task<KeyDetails> CreateKeyAsync(string name, IReadOnlyList<string> may, CancellationToken cancellationToken = default)
    {
        var request = ApiRequest.Put(ApiPath.Key(name), new KeyRequest(may), WireJson.Default.KeyRequest);
        return await _sender.AskAsync(request, SynodJson.Default.KeyDetails, cancellationToken);
    }

    /// <summary>Revokes a key.</summary>
    /// <returns>The remaining keys.</returns>
    public async Task<IReadOnlyList<KeyDetails>> RevokeKeyAsync(string name, CancellationToken cancellationToken = default) =>
        (await _sender.AskAsync(ApiRequest.Delete(ApiPath.Key(name)), WireJson.Default.KeyList, cancellationToken)).Keys;

    /// <summary>Shows whose key or token submitted a transaction.</summary>
    public async Task<AuthorDetails> ReadAuthorAsync(
        LedgerName ledger, TransactionId id, CancellationToken cancellationToken = default) =>
        await _sender.AskAsync(
            ApiRequest.Get(ApiPath.Transaction(ledger, id) + "/author"), SynodJson.Default.AuthorDetails, cancellationToken);

    /// <summary>Permanently erases the name of a revoked key. The entries submitted with the key are unchanged.</summary>
    public async Task EraseAuthorAsync(string name, CancellationToken cancellationToken = default) =>
        await _sender.AskAsync(ApiRequest.Delete(ApiPath.Author(name)), WireJson.Default.KeyList, cancellationToken);
}
