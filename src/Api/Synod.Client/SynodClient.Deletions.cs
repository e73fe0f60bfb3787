using System.Runtime.CompilerServices;

namespace Synod.Client;

/// <content>The deletion of ledgers (docs/operate/tenants.md).</content>
public sealed partial class SynodClient
{
    /// <inheritdoc/>
    public Task<DeletionDetails> DeleteLedgerAsync(LedgerName name, CancellationToken cancellationToken = default) =>
        AskOfDeletionAsync(ApiRequest.Put(ApiPath.Ledger(name) + "/deletion"), cancellationToken);

    /// <inheritdoc/>
    public Task<DeletionDetails> UndeleteLedgerAsync(LedgerName name, CancellationToken cancellationToken = default) =>
        AskOfDeletionAsync(ApiRequest.Delete(ApiPath.Ledger(name) + "/deletion"), cancellationToken);

    /// <inheritdoc/>
    public Task<DeletionDetails> PurgeLedgerAsync(LedgerName name, CancellationToken cancellationToken = default) =>
        PurgeLedgerAsync(name, force: false, cancellationToken);

    /// <inheritdoc/>
    public Task<DeletionDetails> PurgeLedgerAsync(LedgerName name, bool force, CancellationToken cancellationToken = default) =>
        AskOfDeletionAsync(ApiRequest.Post(ApiPath.Ledger(name) + (force ? "/purge?force=true" : "/purge")), cancellationToken);

    /// <inheritdoc/>
    public Task<DeletionDetails> ReadDeletionAsync(LedgerName name, CancellationToken cancellationToken = default) =>
        AskOfDeletionAsync(ApiRequest.Get(ApiPath.Ledger(name) + "/deletion"), cancellationToken);

    private async Task<DeletionDetails> AskOfDeletionAsync(
        ApiRequest request, CancellationToken cancellationToken, [CallerMemberName] string method = "") =>
        await _sender.AskAsync(request, SynodJson.Default.DeletionDetails, cancellationToken, method);
}
