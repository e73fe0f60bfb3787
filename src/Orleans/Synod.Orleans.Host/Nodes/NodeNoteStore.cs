using System.Text.Json;

namespace Synod.Silo;

/// <summary>The notes of an acceptor on another node.</summary>
/// <param name="link">The connection.</param>
/// <param name="store">The store's id.</param>
/// <param name="acceptor">The acceptor's number.</param>
internal sealed class NodeNoteStore(NodeLink link, string store, int acceptor) : INoteStore
{
    public ValueTask<StoreNote?> ReadNoteAsync(string name, CancellationToken cancellationToken) => link.SendAsync(
        Request(HttpMethod.Get, $"notes/{Uri.EscapeDataString(name)}"),
        answer => JsonSerializer.Deserialize<StoreNote>(answer.Body, NodeJson.Options), cancellationToken);

    public ValueTask<IReadOnlyList<StoreNote>> ReadNotesAsync(string after, string before, int limit, CancellationToken cancellationToken)
    {
        var path = $"notes?after={Uri.EscapeDataString(after)}&before={Uri.EscapeDataString(before)}&limit={limit}";
        return link.AskAsync<IReadOnlyList<StoreNote>>(Request(HttpMethod.Get, path), cancellationToken);
    }

    public async ValueTask WriteNoteAsync(StoreNote note, CancellationToken cancellationToken)
    {
        var request = Request(HttpMethod.Post, "notes");
        request.Content = new ByteArrayContent(JsonSerializer.SerializeToUtf8Bytes(note, NodeJson.Options));
        await link.SendAsync(request, answer => answer, cancellationToken);
    }

    public async ValueTask DeleteNoteAsync(string name, CancellationToken cancellationToken) =>
        await link.SendAsync(Request(HttpMethod.Delete, $"notes/{Uri.EscapeDataString(name)}"), answer => answer, cancellationToken);

    private HttpRequestMessage Request(HttpMethod method, string path) => link.Request(method, $"{store}/{path}", acceptor);
}
