using System.Globalization;
using System.Text.Json;
using Synod.Ledger;
using Synod.Proofs;

namespace Synod.Storage.Tables;

/// <summary>Where a store on tables keeps its plan (the list of its acceptors), its store format and its API keys.</summary>
internal enum StoreMode
{
    /// <summary>One storage account, the primary account or "home", has the authoritative list of acceptors, format and API keys.</summary>
    Home,

    /// <summary>
    /// <c>synod store upgrade</c> is moving the list of acceptors, the format and API keys out of the primary account. No other process may
    /// use the store meanwhile.
    /// </summary>
    Upgrading,

    /// <summary>
    /// The list of acceptors, the format and API keys are replicated, and can be read from any majority of the acceptors.
    /// </summary>
    Majority,
}

/// <summary>
/// An acceptor's row in the <c>SynodStore</c> table, which describes the store and says that this table service holds that acceptor. It is
/// written when the acceptor is created, and checked whenever the store is opened.
/// </summary>
/// <param name="StoreId">The store's id: 16 random bytes, in hex.</param>
/// <param name="Acceptor">The acceptor's number, from 1. It is 0 in the row of a primary account that has replaced a lost one.</param>
/// <param name="Acceptors">How many acceptors the store began with: 1, 3, 5 or 7.</param>
/// <param name="Origin">
/// The prefix of each shard's origin, the name of its log in checkpoints (docs/reference/formats.md, "Checkpoint").
/// </param>
/// <param name="ServiceId">The prefix of the keys of the votes.</param>
/// <param name="CreatedAt">When the store was created, RFC 3339.</param>
/// <param name="SigningKey">SHA-256 of the signing key's public half (SPKI), in hex.</param>
/// <param name="Complete">
/// False until the store's creation has made all acceptors' tables and rows. In a store with a primary account, only the value in that
/// account's row counts.
/// </param>
/// <param name="Format">The store format, which says which versions of Synod can open the store: see <see cref="StoreFormats"/>.</param>
/// <param name="Version">The table's version of this row when it was read, for conditional writes. It is null for a new row.</param>
internal sealed record StoreRow(
    string StoreId, int Acceptor, int Acceptors, string Origin, string ServiceId, string CreatedAt, string SigningKey, bool Complete,
    long Format, string? Version = null)
{
    /// <summary>The name of the table.</summary>
    public const string TableName = "SynodStore";

    private const string PartitionKey = "store";

    /// <summary>
    /// The plan, which lists the store's acceptors, or null if they were never changed. Only the plan in a primary account's row is
    /// authoritative. In any other row it is a copy, which may be outdated.
    /// </summary>
    public AcceptorPlan? Plan { get; init; }

    /// <summary>
    /// The store's timeline, which identifies its history. A recovery with data loss, such as a restore, starts a new timeline.
    /// </summary>
    public Timeline Timeline { get; init; }

    /// <summary>
    /// True while a restore has not yet written all blocks. In a store with a primary account, only that account's row has this flag.
    /// </summary>
    public bool Restoring { get; init; }

    public StoreMode Mode { get; init; }

    /// <inheritdoc cref="IStoreFormat.CreatorFormat"/>
    public long CreatorFormat { get; init; }

    /// <summary>
    /// The <see cref="ITableService.Name"/> of the table service for which this row was written, which reveals a row that was copied
    /// elsewhere. Only a store without a primary account sets it.
    /// </summary>
    public string? Account { get; init; }

    /// <summary>
    /// The secret from which the keys of an index in blobs are derived. Only a store without a primary account keeps it in this row.
    /// </summary>
    public byte[]? IndexSecret { get; init; }

    /// <summary>
    /// The name of the table service that, with <see cref="IndexSecret"/>, is an input to the keys of an index in blobs. It stays the same
    /// even after that service is replaced. Only a store without a primary account sets it.
    /// </summary>
    public string? IndexAccount { get; init; }

    /// <summary>
    /// Every address that an acceptor has had, as one line <c>NUMBER ADDRESS</c> each, oldest first. Only a store without a primary account
    /// sets it.
    /// </summary>
    public string? Addresses { get; init; }

    /// <summary>The lines of <see cref="Addresses"/>.</summary>
    public IEnumerable<(int Acceptor, string Address)> KnownAddresses =>
        from line in Addresses?.Split('\n') ?? []
        let words = line.Split(' ', 2)
        select (int.TryParse(words[0], CultureInfo.InvariantCulture, out var number) ? number : 0, words[^1]);

    /// <summary>
    /// True once the list of acceptors in this row includes the row's own acceptor. A refused change of acceptors leaves a row for which
    /// this stays false, and whose acceptor has no votes.
    /// </summary>
    public bool HasJoined => Acceptor <= PlanOrFirst.Highest;

    /// <summary>The store's list of acceptors: <see cref="Plan"/> or, if that is null, the list that the store began with.</summary>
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
    /// Returns this row with the given plan, a changed list of acceptors, and with at least the oldest format that this program
    /// writes.
    /// </summary>
    public StoreRow With(AcceptorPlan plan) => this with { Plan = plan, Format = Math.Max(Format, StoreFormats.OldestWritten) };

    /// <summary>
    /// Returns this row with its store format raised to <paramref name="format"/>, or null if the format is already at least that high.
    /// </summary>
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

    /// <summary>
    /// Returns this row converted for a store without a primary account. It sets the values that are the same in all rows of such a store:
    /// the mode, the index's secret and the acceptors' addresses.
    /// </summary>
    public StoreRow WithoutHome(StoreTables first, byte[] indexSecret, Func<AcceptorPlace, string> addressOf) => this with
    {
        Format = Math.Max(Format, StoreFormats.OldestWritten),
        Mode = StoreMode.Majority,
        Account = first.Name,
        IndexSecret = indexSecret,
        IndexAccount = first.Name,
        Addresses = string.Join('\n', PlanOrFirst.Acceptors.Select(place => $"{place.Number} {addressOf(place)}")),
    };

    /// <summary>
    /// For a store without a primary account, returns this row with its creation, restore or upgrade marked as finished. Returns null if
    /// the row is already marked so.
    /// </summary>
    public StoreRow? Finished() => Mode == StoreMode.Majority && Complete && !Restoring
        ? null
        : this with { Mode = StoreMode.Majority, Complete = true, Restoring = false };

    /// <summary>Returns a row with the same description of the store, for the given acceptor in the given table service.</summary>
    public StoreRow For(int acceptor, StoreTables tables) => Mode == StoreMode.Home
        ? this with { Acceptor = acceptor, Complete = false, Restoring = false }
        : this with { Acceptor = acceptor, Account = tables.Name };

    /// <summary>An acceptor's newest entry in <see cref="Addresses"/>; null if it has none.</summary>
    public string? AddressOf(int acceptor) => KnownAddresses.LastOrDefault(one => one.Acceptor == acceptor).Address;

    /// <summary>Returns this row with more entries in <see cref="Addresses"/>.</summary>
    public StoreRow WithAddresses(IEnumerable<(int Acceptor, string Address)> more) =>
        this with { Addresses = string.Join('\n', KnownAddresses.Union(more).Select(one => $"{one.Acceptor} {one.Address}")) };

    /// <summary>Throws if a restore into this store has not finished, because its chains may still lack blocks.</summary>
    /// <exception cref="TableStoreException">The restore has not finished.</exception>
    public void RequireRestored(StoreTables home) => TableStoreException.ThrowIf(!Restoring ? null
        : $"The restore to '{home}' has not finished. If it was interrupted, "
            + $"delete the store's {home.Backend.Words.Tables} and repeat it.");

    /// <summary>True if this row and <paramref name="other"/> describe the same store.</summary>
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

        // Rows from versions in which the service id could not be chosen have no ServiceId value, and get the default.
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
