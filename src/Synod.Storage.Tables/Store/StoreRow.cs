using System.Globalization;
using System.Text.Json;
using Synod.Ledger;
using Synod.Proofs;

namespace Synod.Storage.Tables;

/// <summary>Where a store on tables has its plan, its format and its keys.</summary>
internal enum StoreMode
{
    /// <summary>In one account.</summary>
    Home,

    /// <summary><c>synod store upgrade</c> is moving them, and nothing else may use the store.</summary>
    Upgrading,

    /// <summary>In any majority of the accounts.</summary>
    Majority,
}

/// <summary>
/// The description of a store and of the acceptor in this table service: written at the creation, compared at every opening.
/// </summary>
/// <param name="StoreId">The store: 16 random bytes, in hex.</param>
/// <param name="Acceptor">The acceptor's number, from 1; 0 in the row of a home that replaced a lost home.</param>
/// <param name="Acceptors">How many acceptors the store began with: 1, 3, 5 or 7.</param>
/// <param name="Origin">The prefix of the shards' origins (docs/reference/formats.md, "Checkpoint").</param>
/// <param name="ServiceId">The prefix of the keys of the votes.</param>
/// <param name="CreatedAt">When the store was created, RFC 3339.</param>
/// <param name="SigningKey">SHA-256 of the signing key's public half (SPKI), in hex.</param>
/// <param name="Complete">False until all acceptors have their tables and rows. With a home, only its row counts.</param>
/// <param name="Format">The format that the store's entries need: see <see cref="StoreFormats"/>.</param>
/// <param name="Version">The version that was read; null for a row that is to be written.</param>
internal sealed record StoreRow(
    string StoreId, int Acceptor, int Acceptors, string Origin, string ServiceId, string CreatedAt, string SigningKey, bool Complete,
    long Format = StoreFormats.First, string? Version = null)
{
    /// <summary>The name of the table.</summary>
    public const string TableName = "SynodStore";

    private const string PartitionKey = "store";

    /// <summary>
    /// The plan of the acceptors; null if they were never changed. Only a home's plan is authoritative; other rows have copies.
    /// </summary>
    public AcceptorPlan? Plan { get; init; }

    /// <summary>The store's timeline.</summary>
    public Timeline Timeline { get; init; }

    /// <summary>True until a restore has written all blocks. With a home, only its row has this.</summary>
    public bool Restoring { get; init; }

    public StoreMode Mode { get; init; }

    /// <inheritdoc cref="IStoreFormat.CreatorFormat"/>
    public long CreatorFormat { get; init; }

    /// <summary>Without a home: the <see cref="ITableService.Name"/> of the account for which this row was written.</summary>
    public string? Account { get; init; }

    /// <summary>Without a home: the secret from which the keys of an index in blobs derive.</summary>
    public byte[]? IndexSecret { get; init; }

    /// <summary>Without a home: the name of the account that enters those keys. It outlasts that account.</summary>
    public string? IndexAccount { get; init; }

    /// <summary>Without a home: a line <c>NUMBER ADDRESS</c> for each address that an acceptor has had, oldest first.</summary>
    public string? Addresses { get; init; }

    /// <summary>The lines of <see cref="Addresses"/>.</summary>
    public IEnumerable<(int Acceptor, string Address)> KnownAddresses =>
        from line in Addresses?.Split('\n') ?? []
        let words = line.Split(' ', 2)
        select (int.TryParse(words[0], CultureInfo.InvariantCulture, out var number) ? number : 0, words[^1]);

    /// <summary>False until the row gets a plan that has its acceptor. A refused change leaves such a row, without any votes.</summary>
    public bool HasJoined => Acceptor <= PlanOrFirst.Highest;

    /// <summary><see cref="Plan"/>, or the one that the store began with.</summary>
    public AcceptorPlan PlanOrFirst => Plan ?? AcceptorPlan.First(Acceptors);

    /// <summary>Reads an acceptor's row; null if there is none.</summary>
    /// <exception cref="FormatException">This program does not understand it.</exception>
    public static async ValueTask<StoreRow?> ReadAsync(IStoreTable table, int acceptor, CancellationToken cancellationToken) =>
        await table.GetAsync(PartitionKey, RowKey(acceptor), cancellationToken) is { } stored ? Of(stored) : null;

    /// <summary>Reads all rows, in the order of their numbers.</summary>
    /// <exception cref="FormatException">This program does not understand one.</exception>
    public static async ValueTask<IReadOnlyList<StoreRow>> ReadAllAsync(IStoreTable table, CancellationToken cancellationToken) =>
        [.. (await table.ReadPartitionAsync(PartitionKey, cancellationToken)).Select(Of).OrderBy(row => row.Acceptor)];

    /// <summary>
    /// The row with a plan. Its format is raised, so that an older program refuses it instead of using the original acceptors.
    /// </summary>
    public StoreRow With(AcceptorPlan plan) => this with { Plan = plan, Format = Math.Max(Format, StoreFormats.WithAcceptorPlans) };

    /// <summary>The row with a higher format; null if it has that one already.</summary>
    public StoreRow? RaisedTo(int format) => Format < format ? this with { Format = format } : null;

    public TableRow ToRow() => new(PartitionKey, RowKey(Acceptor))
    {
        ["Format"] = Format,
        ["CreatorFormat"] = CreatorFormat > 0 ? CreatorFormat : null,
        ["StoreId"] = StoreId,
        ["Acceptor"] = (long)Acceptor,
        ["Acceptors"] = (long)Acceptors,
        ["Origin"] = Origin,
        ["Timeline"] = Timeline.Id,
        ["ServiceId"] = ServiceId,
        ["CreatedAt"] = CreatedAt,
        ["SigningKey"] = SigningKey,
        ["Complete"] = Complete ? 1L : 0L,
        ["Restoring"] = Restoring ? 1L : null,
        ["Plan"] = Plan is null ? null : JsonSerializer.Serialize(Plan, NodeJson.Options),
        ["Mode"] = Mode == StoreMode.Home ? null : Mode.ToString(),
        ["Account"] = Account,
        ["IndexSecret"] = IndexSecret,
        ["IndexAccount"] = IndexAccount,
        ["Addresses"] = Addresses,
    };

    /// <summary>The row with the values that all rows of a store without a home share.</summary>
    public StoreRow WithoutHome(StoreTables first, byte[] indexSecret, Func<AcceptorPlace, string> addressOf) => this with
    {
        Format = Math.Max(Format, StoreFormats.WithoutHome),
        Mode = StoreMode.Majority,
        Account = first.Name,
        IndexSecret = indexSecret,
        IndexAccount = first.Name,
        Addresses = string.Join('\n', PlanOrFirst.Acceptors.Select(place => $"{place.Number} {addressOf(place)}")),
    };

    /// <summary>The row of a store without a home after its creation, restore or upgrade; null if it is that already.</summary>
    public StoreRow? Finished() => Mode == StoreMode.Majority && Complete && !Restoring
        ? null
        : this with { Mode = StoreMode.Majority, Complete = true, Restoring = false };

    /// <summary>The same description as the row of another acceptor.</summary>
    public StoreRow For(int acceptor, StoreTables tables) => Mode == StoreMode.Home
        ? this with { Acceptor = acceptor, Complete = false, Restoring = false }
        : this with { Acceptor = acceptor, Account = tables.Name };

    /// <summary>An acceptor's newest entry in <see cref="Addresses"/>; null if it has none.</summary>
    public string? AddressOf(int acceptor) => KnownAddresses.LastOrDefault(one => one.Acceptor == acceptor).Address;

    /// <summary>The row with further <see cref="Addresses"/>.</summary>
    public StoreRow WithAddresses(IEnumerable<(int Acceptor, string Address)> more) =>
        this with { Addresses = string.Join('\n', KnownAddresses.Union(more).Select(one => $"{one.Acceptor} {one.Address}")) };

    /// <summary>Refuses a store whose chains may have holes.</summary>
    /// <exception cref="TableStoreException">Its restore has not finished.</exception>
    public void RequireRestored(StoreTables home) => TableStoreException.ThrowIf(!Restoring ? null
        : $"The restore to '{home}' has not finished. If it was interrupted, "
            + $"delete the store's {home.Backend.Words.Tables} and repeat it.");

    /// <summary>True if both are rows of one store.</summary>
    public bool IsOfStore(StoreRow other) => StoreId == other.StoreId && Acceptors == other.Acceptors;

    private static string RowKey(int acceptor) => string.Create(CultureInfo.InvariantCulture, $"acceptor-{acceptor}");

    private static AcceptorPlan PlanOf(string text)
    {
        try
        {
            return JsonSerializer.Deserialize<AcceptorPlan>(text, NodeJson.Options) is { IsPlausible: true } plan
                ? plan
                : throw new JsonException();
        }
        catch (JsonException error)
        {
            throw new FormatException("its plan of the acceptors is invalid", error);
        }
    }

    private static StoreRow Of(TableRow stored)
    {
        // The format is read first: in another version, the other properties may mean something else.
        var format = Get<long>("Format");
        if (format is < StoreFormats.First or > StoreFormats.Newest)
        {
            throw new FormatException(
                $"the store has format {format}, and this program reads formats {StoreFormats.First} to {StoreFormats.Newest}; "
                + "use the version of Synod that wrote it, or a later one");
        }

        var timeline = stored.Has("Timeline") ? Get<string>("Timeline") : null;

        // Before the service id could be chosen, rows did not have it.
        var row = new StoreRow(
            Get<string>("StoreId"), (int)Get<long>("Acceptor"), (int)Get<long>("Acceptors"), Get<string>("Origin"),
            stored.Has("ServiceId") ? Get<string>("ServiceId") : ServiceIds.Default, Get<string>("CreatedAt"),
            Get<string>("SigningKey"), Get<long>("Complete") != 0, format, stored.Version)
        {
            Plan = stored.Has("Plan") ? PlanOf(Get<string>("Plan")) : null,
            Timeline = Timeline.FromId(timeline),
            Restoring = stored.Has("Restoring"),
            CreatorFormat = stored["CreatorFormat"] as long? ?? 0,
            Mode = stored["Mode"] switch
            {
                null => StoreMode.Home,
                nameof(StoreMode.Upgrading) => StoreMode.Upgrading,
                nameof(StoreMode.Majority) => StoreMode.Majority,
                _ => throw new FormatException("its mode is unknown"),
            },
            Account = stored["Account"] as string,
            IndexSecret = stored["IndexSecret"] as byte[],
            IndexAccount = stored["IndexAccount"] as string,
            Addresses = stored["Addresses"] as string,
        };
        return row.StoreId.Length == 32 && StoreOptions.IsSetSize(row.Acceptors) && StoreOptions.IsOrigin(row.Origin)
            && ServiceIds.IsOne(row.ServiceId) && StoreOptions.IsTimeline(timeline)
            && (row.Mode != StoreMode.Majority || row is { Account: not null, IndexSecret: not null, IndexAccount: not null })
            ? row
            : throw new FormatException("its properties are invalid");

        T Get<T>(string name) => stored[name] is T found
            ? found
            : throw new FormatException($"the property '{name}' is missing, or has the wrong type");
    }
}
