using Synod.Client;
using Synod.Grains;
using Synod.Ledger;

namespace Synod.Benchmarks.Features;

/// <summary>The inputs of one call of a row.</summary>
/// <param name="service">Null for a turn that only builds requests.</param>
/// <param name="number">Unique in the service.</param>
internal sealed class Turn(FeatureService? service, FeatureBooks books, int number)
{
    /// <summary>The items that a list is read for.</summary>
    public const int Page = 100;

    public FeatureService Service => service!;

    public FeatureBooks Books => books;

    public ISynodClient Client => Service.Client;

    public ILedgerGrain Grain => Service.GrainOf(Ledger);

    /// <summary>The client that prepares calls. It uses HTTP, which every build understands.</summary>
    public ISynodClient Setup => Service.Setup;

    public LedgerName Ledger => books.Name;

    public string ReceiverUrl => service?.Receiver.Url ?? "";

    /// <summary>An unused name for an account, transaction, ledger, key, webhook or file.</summary>
    public string New { get; } = $"new-{number}";

    public TransactionId NewId => TransactionId.Parse(New);

    public LedgerName NewLedger => LedgerName.Parse(New);

    public AccountId Customer { get; } = books.DrawCustomer();

    public TransactionId Payment { get; } = TransactionId.Parse($"pay-{books.DrawPayment()}");

    /// <summary>The commands that the row's preparation has made.</summary>
    public Command[] Commands { get; set; } = [];

    /// <summary>The file that the row's preparation has imported.</summary>
    public BankFile Bank { get; set; } = new([], [], "0");

    /// <summary>Reads a list to its end, or up to a number of items.</summary>
    public static Task<List<T>> ReadAsync<T>(IAsyncEnumerable<T> list, int items = Page) => list.Take(items).ToListAsync().AsTask();

    /// <param name="path">Relative to the ledger, unless it begins with a slash.</param>
    public ApiCall Get(string path) => Send(HttpMethod.Get, path, null);

    public ApiCall List(string path) => Get($"{path}{(path.Contains('?') ? '&' : '?')}limit={Page}") with { IsList = true };

    public ApiCall Put(string path, object? body = null) => Send(HttpMethod.Put, path, body);

    public ApiCall Post(string path, object? body = null) => Send(HttpMethod.Post, path, body);

    public ApiCall Patch(string path, object body) => Send(HttpMethod.Patch, path, body);

    public ApiCall Delete(string path) => Send(HttpMethod.Delete, path, null);

    public Task SubmitAsync(params IEnumerable<Command> commands) => books.SubmitAsync(Setup, commands);

    /// <summary>The path of a file in the working directory of the CLI.</summary>
    public string PathOf(string file) => Path.Combine(Service.Files, file);

    private ApiCall Send(HttpMethod method, string path, object? body) => new(
        method,
        path.StartsWith('/') ? path : $"/v1/ledgers/{Ledger}/{path}",
        body is null ? null : body as HttpContent ?? ApiCall.Json(body));
}
