using Synod.Consensus;
using Synod.Ledger;
using Synod.Proofs;

namespace Synod.Storage.Tables;

/// <summary>
/// The acceptors of a store on tables. This base class creates new acceptors, reaches retired ones and reports lost ones.
/// <see cref="HomeAcceptors"/> and <see cref="MajorityAcceptors"/> differ in where they keep the list of acceptors and the store format.
/// </summary>
/// <param name="search">The table services that the process was given, and the rows found in them when the store was opened.</param>
/// <param name="description">The row that described the store when it was opened.</param>
/// <param name="use">What the process does with the store.</param>
internal abstract partial class TableAcceptors(StoreSearch search, StoreRow description, StoreUse use)
    : StoreAcceptors(description.StoreId, description.PlanOrFirst), IStoreFormat
{
    public override bool KeepsAlarms => true;

    // The store's list of acceptors is polled only every few seconds, because each read is a billed request.
    public override TimeSpan PollInterval { get; } = TimeSpan.FromSeconds(5);

    public override (string Store, string Place)? CommandArguments => ("--store CONNECTION", "CONNECTION");

    public int FormatAtOpening => (int)Row.Format;

    public int? RaisedFrom { get; } =
        use == StoreUse.Service && description.Format < StoreFormats.OldestWritten ? (int)description.Format : null;

    public int CreatorFormat => (int)Row.CreatorFormat;

    public virtual int KnownFormat => FormatAtOpening;

    /// <summary>The warnings of the services whose acceptors are not reported as lost.</summary>
    public IEnumerable<string> ServiceWarnings => ServicesInUse.Select(tables => tables?.Warning).OfType<string>().Distinct();

    /// <summary>A warning for each table service in use that has lost committed writes (<see cref="ITableService.LostCommits"/>).</summary>
    public IEnumerable<string> LostCommits => ServicesInUse.Select(tables => tables?.LostCommits).OfType<string>().Distinct();

    /// <summary>
    /// An error message if no majority of the acceptors is usable and at least one of them is refused because of its address; otherwise
    /// null.
    /// </summary>
    public string? AddressProblem => !HasMajority() && Plan.Acceptors.Any(place => Addresses.FindRefusal(place) is not null)
        ? "The connections lead to no majority of the acceptors. " + string.Join(' ', Warnings)
        : null;

    protected AcceptorAddresses Addresses { get; } = new(search, description, use == StoreUse.Reading);

    /// <summary>The addresses that the store's acceptors have had, including acceptors that were retired or are no longer listed.</summary>
    protected IEnumerable<(int Acceptor, string Address)> KnownAddresses => search.Rows.SelectMany(one => one.Row.KnownAddresses).Concat(
        from place in Plan.All.Concat(Plan.Retired)
        let tables = place.At.Length > 0 ? search.Connect(place.At) : search.ServiceOf(Row, place.Number)
        where tables is not null
        select (place.Number, tables.ToString()));

    private IEnumerable<StoreTables?> ServicesInUse => Plan.All.Where(place => LossProblem(place.Number) is null).Select(ServiceOf);

    protected StoreSearch Search => search;

    protected ServiceWords Words => search.Words;

    protected StoreRow Row => description;

    public abstract ValueTask RaiseAsync(int format, CancellationToken cancellationToken);

    public abstract ValueTask<int> ReadAsync(CancellationToken cancellationToken);

    /// <summary>Returns the table service that holds an acceptor, or null if it is not known.</summary>
    public abstract StoreTables? ServiceOf(AcceptorPlace place);

    /// <summary>
    /// Checks that an acceptor's table service currently has the acceptor's row and the table of votes, and returns that service.
    /// </summary>
    public abstract Task<StoreTables> VerifyAsync(int number, CancellationToken cancellationToken);

    /// <summary>
    /// Returns the two inputs from which the keys of an index in blobs are derived: a secret, and the name of a table service.
    /// </summary>
    public abstract Task<(byte[] Secret, string Account)> ReadIndexSecretAsync(CancellationToken cancellationToken);

    /// <inheritdoc cref="SharedTables.EndRestoreAsync"/>
    public abstract Task EndRestoreAsync(CancellationToken cancellationToken);

    /// <inheritdoc cref="SharedTables.EnterAsync"/>
    public ValueTask EnterAsync(Timeline timeline, CancellationToken cancellationToken) =>
        ChangeRowsAsync(row => timeline.IsFirst ? null : row with { Timeline = timeline }, cancellationToken);

    public override IAlarmStore? AlarmsOf(int number) =>
        Plan.Find(number) is { } place && LossProblem(number) is null && ServiceOf(place) is { } tables
            ? new TableAlarmStore(tables.Alarms, Row.ServiceId, number)
            : null;

    /// <summary>Changes the row of each acceptor. A change that returns null leaves a row as it is.</summary>
    protected abstract ValueTask ChangeRowsAsync(Func<StoreRow, StoreRow?> change, CancellationToken cancellationToken);

    /// <summary>Creates the tables and the row of a new acceptor.</summary>
    protected abstract Task CreateAsync(int number, StoreTables tables, CancellationToken cancellationToken);

    /// <summary>Returns the table service that holds a retired acceptor.</summary>
    /// <exception cref="StoreException">The acceptor is in none of the table services that answer.</exception>
    protected abstract Task<StoreTables> FindRetiredAsync(AcceptorPlace retired, CancellationToken cancellationToken);

    protected bool HasMajority() =>
        Plan.Acceptors.Count(place => LossProblem(place.Number) is null) >= Quorum.Majority(Plan.Acceptors.Count);

    protected string DescribeLoss(int number, AcceptorLoss loss, bool isServing, bool asksAgain)
    {
        var howLong = asksAgain ? $" until its {Words.Service} {(loss.IsSilent ? "answers" : "has it again")}" : " until the next start";
        return $"{Plan.NameOf(number)} is lost{(isServing && !loss.IsMisplaced ? howLong : "")}. {loss.Why}";
    }

    /// <summary>Returns the table service for a connection that an operator has typed.</summary>
    /// <exception cref="AcceptorChangeException">The connection is invalid.</exception>
    protected StoreTables ConnectTyped(string typed)
    {
        try
        {
            return search.Connect(typed);
        }
        catch (TableStoreException error)
        {
            throw new AcceptorChangeException(error.Message, error);
        }
    }

    protected override string PlaceBeside(AcceptorPlace place) => ReadPlace(ServiceOf(place)?.Connection
        ?? throw new AcceptorChangeException($"No connection leads to acceptor {place.Number}. Name a new {Words.Place} with --at."));

    protected override async Task CreateAsync(AcceptorPlan requested, CancellationToken cancellationToken)
    {
        if (requested.Acceptors.Select(Addresses.FindUnrecordedMove).OfType<string>().FirstOrDefault() is { } move)
        {
            throw new AcceptorChangeException(move);
        }

        RequireOneUserEach(requested.Incoming);
        try
        {
            foreach (var place in requested.Incoming)
            {
                var tables = ServiceOf(place)!;
                if ((await tables.ReadRowsAsync(cancellationToken)).Any(row => !row.IsOfStore(Row)))
                {
                    throw new AcceptorChangeException($"'{tables}' belongs to another store. Name another {Words.Place}.");
                }

                await RequireVotesNotLostAsync(requested, tables, cancellationToken);
                await RequireNotRebuiltAsync(tables, cancellationToken);
                await CreateAsync(place.Number, tables, cancellationToken);
            }
        }
        catch (Exception error) when (error is StoreException or TableStoreException)
        {
            throw new AcceptorChangeException($"The new acceptor cannot be made: {error.Message}", error);
        }
    }

    protected override async Task<bool> ReachRetiredAsync(
        AcceptorPlace retired, Func<ISlotStore, Task>? erase, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(AnswerTimeout);
        var tables = await FindRetiredAsync(retired, limit.Token);
        if (erase is not null)
        {
            await erase(tables.Votes.Of(Row.ServiceId, retired.Number));
        }

        return true;
    }

    // Refuses connections that have the same address but different users. They would count as one table service, although a connection
    // pooler may route them to two different servers.
    private void RequireOneUserEach(IReadOnlyList<AcceptorPlace> added)
    {
        var named = added.Where(place => place.At.Length > 0).Select(place => search.ConnectExactly(place.At)).ToArray();
        var known = Plan.All.Select(ServiceOf).OfType<StoreTables>().Concat(search.Services).Concat(named)
            .ToLookup(tables => tables.ToString(), tables => tables.User);
        if (named.FirstOrDefault(tables => known[tables.ToString()].Any(user => user != tables.User)) is { } shared)
        {
            throw new AcceptorChangeException(
                $"Two connections to '{shared}' differ only in their user, and would count as one {Words.Service}. "
                + $"If they lead to different servers, give each its own {Words.Place}. Otherwise use one user.");
        }
    }

    private async Task RequireNotRebuiltAsync(StoreTables tables, CancellationToken cancellationToken)
    {
        var (earlier, _) = KnownAddresses.FirstOrDefault(one => one.Address == tables.ToString());
        if (earlier > 0 && !tables.Backend.ReusesAddresses && !await tables.Votes.ExistsAsync(cancellationToken))
        {
            throw new AcceptorChangeException(
                $"'{tables}' had acceptor {earlier} and is empty now, so a running process would mark it as set back. "
                + $"Name another {Words.Place} with --at.");
        }
    }

    // Refuses to put a new acceptor in a table service that has lost its table of votes. Creating that table again would bring the
    // service's existing acceptors back without their votes, for any process that has them open.
    private async Task RequireVotesNotLostAsync(AcceptorPlan requested, StoreTables tables, CancellationToken cancellationToken)
    {
        if (requested.Acceptors.FirstOrDefault(place => Describe(place) == tables.ToString()) is { } lost
            && !await tables.Votes.ExistsAsync(cancellationToken))
        {
            throw new AcceptorChangeException(
                $"'{tables}' has lost its table of votes, and acceptor {lost.Number} would come back empty in a new one. "
                + $"Name another {Words.Place} with --at.");
        }
    }
}
