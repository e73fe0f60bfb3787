using System.Collections.Concurrent;
using Synod.Ledger;
using Synod.Proofs;

namespace Synod.Storage.Tables;

/// <summary>The acceptors of a store on tables. Their plan and the store's format are in the row of its home.</summary>
internal sealed class TableAcceptors : StoreAcceptors, IStoreFormat
{
    private readonly StoreSearch _search;
    private readonly StoreTables _home;
    private readonly StoreRow _row;
    private readonly ConcurrentDictionary<string, StoreTables> _connected = [];
    private readonly ConcurrentDictionary<int, TableAcceptor> _open = [];

    private TableAcceptors(StoreSearch search, StoreTables home, StoreRow row)
        : base(row.StoreId, row.PlanOrFirst) => (_search, _home, _row) = (search, home, row);

    /// <summary>The tables of the store's home.</summary>
    public StoreTables Home => _home;

    public override bool KeepsAlarms => true;

    // Each read is a request that costs money.
    public override TimeSpan PollInterval { get; } = TimeSpan.FromSeconds(5);

    public override (string Store, string Place)? CommandArguments => ("--store CONNECTION", "CONNECTION");

    /// <summary>
    /// Opens an existing store. A lost acceptor is reported to the operator and never recreated: without its votes it could let two blocks
    /// be chosen in one slot.
    /// </summary>
    public static async Task<SharedTables> OpenStoreAsync(
        StoreSearch search, StoreTables home, StoreRow row, string howLong, CancellationToken cancellationToken)
    {
        var sets = new TableAcceptors(search, home, row);
        var places = sets.Plan.Acceptors;
        foreach (var place in sets.Plan.All)
        {
            var tables = sets.ServiceOf(place);
            if (await tables.FindLossAsync(row, place.Number, cancellationToken) is { } why)
            {
                sets._open[place.Number] = new TableAcceptor(
                    place.Number, tables.ToString(), null, $"{sets.Plan.NameOf(place.Number)} is lost{howLong}. {why}");
            }
        }

        return new SharedTables(
            home.ToString(), row.StoreId, row.Timeline.PrefixOf(row.Origin), row.ServiceId, [.. places.Select(sets.Find)],
            home.Checkpoints())
        {
            Sets = sets,
            ConnectionOf = number => sets.ServiceOf(places.Single(place => place.Number == number)).Connection,
            Format = sets,
            Access = new AccessRow(home.Store, sets),
            BackupNote = new BackupNoteRow(home.Store),
            Processes = new TableProcesses(home.Store),
        };
    }

    public override ISlotStore? VotesOf(int number) => Find(number)?.Store;

    public override IAlarmStore? AlarmsOf(int number) => Plan.Find(number) is { } place && Find(place).Store is not null
        ? new TableAlarmStore(ServiceOf(place).Alarms, _row.ServiceId, number)
        : null;

    public override string? LossProblem(int number) => Find(number)?.Lost;

    public override string Describe(AcceptorPlace place) => ServiceOf(place).ToString();

    public override string AdviceOn(AcceptorPlace retired) =>
        $"Unless its account is the store's home or has another acceptor, delete the account, and run {ForgetCommand(retired.Number)}.";

    public int FormatAtOpening => (int)_row.Format;

    public ValueTask RaiseAsync(int format, CancellationToken cancellationToken) =>
        ChangeRowsAsync(row => row.Format < format ? row with { Format = format } : null, cancellationToken);

    public async ValueTask<int> ReadAsync(CancellationToken cancellationToken) => (int)(await ReadRowAsync(cancellationToken)).Format;

    /// <inheritdoc cref="SharedTables.EnterAsync"/>
    public ValueTask EnterAsync(Timeline timeline, CancellationToken cancellationToken) => ChangeRowsAsync(
        row => timeline.IsFirst ? null : row with { Timeline = timeline, Format = Math.Max(row.Format, StoreFormats.WithTimelines) },
        cancellationToken);

    /// <inheritdoc cref="SharedTables.EndRestoreAsync"/>
    public Task EndRestoreAsync(CancellationToken cancellationToken) =>
        _home.ChangeRowAsync(_row.Acceptor, row => row with { Restoring = false }, cancellationToken);

    protected override async ValueTask<AcceptorPlan> ReadPlanAsync(CancellationToken cancellationToken) =>
        (await ReadRowAsync(cancellationToken)).PlanOrFirst;

    protected override async ValueTask<bool> TryWritePlanAsync(AcceptorPlan plan, CancellationToken cancellationToken)
    {
        if (!await _home.ChangeRowAsync(
            _row.Acceptor, row => row.PlanOrFirst.Revision == plan.Revision - 1 ? row.With(plan) : null, cancellationToken))
        {
            return false;
        }

        await ChangeCopiesAsync(plan, row => row.PlanOrFirst.Revision < plan.Revision ? row.With(plan) : null, cancellationToken);
        return true;
    }

    // The plan does not store the home's connection, since every process already has it.
    protected override string ReadPlace(string typed)
    {
        try
        {
            return _home.Other(typed).ToString() == _home.ToString() ? "" : typed;
        }
        catch (TableStoreException error)
        {
            throw new AcceptorChangeException(error.Message, error);
        }
    }

    protected override string PlaceBeside(AcceptorPlace place) => ReadPlace(ServiceOf(place).Connection);

    protected override async Task CreateAsync(AcceptorPlan requested, CancellationToken cancellationToken)
    {
        try
        {
            foreach (var place in requested.Incoming)
            {
                var tables = ServiceOf(place);
                if ((await tables.ReadRowsAsync(cancellationToken)).Any(row => !row.IsOfStore(_row)))
                {
                    throw new AcceptorChangeException($"'{tables}' belongs to another store. Name another account.");
                }

                await RequireNoAmnesiaAsync(requested, tables, cancellationToken);
                var row = _row.With(Plan) with { Acceptor = place.Number, Complete = false };
                await tables.CreateAsync(row, cancellationToken);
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
        var tables = ServiceOf(retired);
        if (await tables.FindLossAsync(_row, retired.Number, limit.Token) is { } why)
        {
            // An original acceptor is located only by its row, so a missing row does not prove that the acceptor is gone.
            throw new StoreException(why);
        }

        if (erase is not null)
        {
            await erase(tables.Votes.Of(_row.ServiceId, retired.Number));
        }

        return true;
    }

    // Recreating a lost table of votes would bring that account's acceptors back empty, for any service that has them open.
    private async Task RequireNoAmnesiaAsync(AcceptorPlan requested, StoreTables tables, CancellationToken cancellationToken)
    {
        if (requested.Acceptors.FirstOrDefault(place => Describe(place) == tables.ToString()) is { } lost
            && !await tables.Votes.ExistsAsync(cancellationToken))
        {
            throw new AcceptorChangeException(
                $"'{tables}' has lost its table of votes, and acceptor {lost.Number} would come back empty in a new one. "
                + "Name another account with --at.");
        }
    }

    private async ValueTask<StoreRow> ReadRowAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await StoreRow.ReadAsync(_home.Store, _row.Acceptor, cancellationToken) is { } row && row.IsOfStore(_row)
                ? row
                : throw new StoreException($"'{_home}' no longer has the store's row.");
        }
        catch (FormatException error)
        {
            throw new StoreException($"The store in '{_home}' cannot be read: {error.Message}.", error);
        }
    }

    private async ValueTask ChangeRowsAsync(Func<StoreRow, StoreRow?> change, CancellationToken cancellationToken)
    {
        await _home.ChangeRowAsync(_row.Acceptor, change, cancellationToken);
        await ChangeCopiesAsync(Plan, change, cancellationToken);
    }

    private async Task ChangeCopiesAsync(AcceptorPlan plan, Func<StoreRow, StoreRow?> change, CancellationToken cancellationToken)
    {
        foreach (var place in plan.All.Where(place => place.Number != _row.Acceptor))
        {
            try
            {
                await ServiceOf(place).ChangeRowAsync(place.Number, change, cancellationToken);
            }
            catch (StoreException)
            {
                // A stale copy is harmless: every opening reads the plan from the home's row.
            }
        }
    }

    private TableAcceptor? Find(int number) => Plan.Find(number) is { } place ? Find(place) : null;

    private TableAcceptor Find(AcceptorPlace place) => _open.GetOrAdd(place.Number, number => new TableAcceptor(
        number, Describe(place), ServiceOf(place).Votes.Of(_row.ServiceId, number), null));

    // A connection from the caller overrides the one in the plan, so that an account's key can be changed.
    private StoreTables ServiceOf(AcceptorPlace place)
    {
        if (place.At.Length > 0)
        {
            var named = _connected.GetOrAdd(place.At, _home.Other);
            return _search.Services.FirstOrDefault(given => given.ToString() == named.ToString()) ?? named;
        }

        if (place.Number > _row.Acceptors)
        {
            return _home;
        }

        // An original acceptor is found by its position among the connections if they are in order, and otherwise by its row.
        return _search.IsInOrder(_row)
            ? _search.Services[place.Number - 1]
            : _search.ServiceOf(_row, place.Number) ?? _search.Blank ?? _home;
    }
}
