using System.Text.Json.Nodes;
using Synod.Client;
using Synod.Proofs;

namespace Synod.Embedded;

/// <content>The calls that only a service supports.</content>
internal sealed partial class EmbeddedClient
{
    Task<ServiceDetails> ISynodClient.ReadStatusAsync(CancellationToken cancellationToken) =>
        throw new NotSupportedException("The status is available only over HTTP. Use WhyNotReadyAsync.");

    Task<IReadOnlyList<ItemResult>> ISynodClient.SubmitBatchJsonAsync(
        LedgerName ledger, JsonObject request, CancellationToken cancellationToken) =>
        throw new NotSupportedException("An embedded ledger takes no batch as JSON. Use SubmitBatchAsync.");

    Task<CallerDetails> ISynodClient.ReadCallerAsync(CancellationToken cancellationToken) => throw HasNoKeys();

    Task<ProviderDetails?> ISynodClient.ReadProviderAsync(CancellationToken cancellationToken) => throw HasNoKeys();

    IAsyncEnumerable<KeyDetails> ISynodClient.FindKeysAsync(LedgerName? ledger, string? search, CancellationToken cancellationToken) =>
        throw HasNoKeys();

    IAsyncEnumerable<KeyLogChange> ISynodClient.ReadKeyLogAsync(string? name, CancellationToken cancellationToken) => throw HasNoKeys();

    Task ISynodClient.UpgradeKeysAsync(CancellationToken cancellationToken) => throw HasNoKeys();

    Task<KeyImportDetails> ISynodClient.ImportKeysAsync(IReadOnlyList<KeyLogChange> changes, CancellationToken cancellationToken) =>
        throw HasNoKeys();

    Task<KeyDetails> ISynodClient.CreateKeyAsync(NewKey key, CancellationToken cancellationToken) => throw HasNoKeys();

    Task<IReadOnlyList<KeyDetails>> ISynodClient.RevokeKeyAsync(string name, CancellationToken cancellationToken) => throw HasNoKeys();

    Task<AuthorDetails> ISynodClient.ReadAuthorAsync(LedgerName ledger, TransactionId id, CancellationToken cancellationToken) =>
        throw HasNoKeys();

    Task<IReadOnlyList<int>> ISynodClient.EraseAuthorNameAsync(string name, CancellationToken cancellationToken) => throw HasNoKeys();

    Task<Written<LedgerSummary>> ISynodClient.JoinConsortiumAsync(MemberList list, string member, CancellationToken cancellationToken) =>
        throw IsNoMember();

    Task<Written<LedgerSummary>> ISynodClient.JoinChangedConsortiumAsync(
        MemberList list, string member, string trust, CancellationToken cancellationToken) => throw IsNoMember();

    Task<ConsortiumDetails> ISynodClient.ChangeMembersAsync(MemberList list, bool afterStop, CancellationToken cancellationToken) =>
        throw IsNoMember();

    Task<ConsortiumDetails> ISynodClient.CancelMemberChangeAsync(LedgerName ledger, CancellationToken cancellationToken) =>
        throw IsNoMember();

    Task<ConsortiumDetails> ISynodClient.ReadMembersAsync(LedgerName ledger, CancellationToken cancellationToken) => throw IsNoMember();

    // An application that embeds the ledger has its own access control.
    private static NotSupportedException HasNoKeys() => new("API keys can be managed only over HTTP.");

    private static NotSupportedException IsNoMember() => new("Only a server can be a member of a consortium.");
}
