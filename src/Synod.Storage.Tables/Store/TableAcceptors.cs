using System.Collections.Concurrent;
using Synod.Consensus;
using Synod.Ledger;
using Synod.Proofs;

namespace Synod.Storage.Tables;

/// <summary>The acceptors of a store on tables. Their plan and the store's format are in the row of its home.</summary>
internal sealed class TableAcceptors : StoreAcceptors, IStoreFormat
{
    /// <summary>The format that any payment may need. A store on several accounts gets it early, while its home answers.</summary>
    public const int FormatOfPayments = 4;

    private readonly StoreSearch _search;
    private readonly StoreTables _home;
    private readonly StoreRow _row;
    private readonly HomeFormat _format;
    private readonly bool _isServing;
    private readonly ConcurrentDictionary<string, StoreTables> _connected = [];
    private readonly ConcurrentDictionary<int, TableAcceptor> _open = [];

    private TableAcceptors(StoreSearch search, StoreTables home, StoreRow row, bool isServing)
        : base(row.StoreId, row.PlanOrFirst)
    {
        (_search, _home, _row) = (search, home, row);
        _format = new HomeFormat(row);
        _isServing = isServing;
    }

    /// <summary>The tables of the store's home.</summary>
    public StoreTables Home => _home;

    public override bool KeepsAlarms => true;

    // A command waits for every account, and leaves no work to the background.
    public override bool OutlivesHome => _isServing && HasSeveralAccounts(Plan);

    // Each read is a request that costs money.
    public override TimeSpan PollInterval { get; } = TimeSpan.FromSeconds(5);

    public override (string Store, string Place)? CommandArguments => ("--store CONNECTION", "CONNECTION");

    /// <summary>
    /// Opens an existing store. A lost acceptor is reported to the operator and never recreated: without its votes it could let two blocks
    /// be chosen in one slot.
    /// </summary>
    public static async Task<SharedTables> OpenStoreAsync(
        StoreSearch search, StoreTables home, StoreRow row, bool isServing, TimeProvider clock, CancellationToken cancellationToken)
    {
        var sets = new TableAcceptors(search, home, row, isServing);
        var places = sets.Plan.Acceptors;
        await sets.FindLossesAsync(clock, cancellationToken);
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

    public override IAlarmStore? AlarmsOf(int number) => Plan.Find(number) is { } place && LossProblem(number) is null
        ? new TableAlarmStore(ServiceOf(place).Alarms, _row.ServiceId, number)
        : null;

    public override string? LossProblem(int number) => Find(number) switch
    {
        { Store: LateVotes late } => late.Loss is { } loss ? DescribeLoss(number, loss) : null,
        var acceptor => acceptor?.Lost,
    };

    public override string Describe(AcceptorPlace place) => ServiceOf(place).ToString();

    public override string AdviceOn(AcceptorPlace retired) =>
        $"Unless its account is the store's home or has another acceptor, delete the account, and run {ForgetCommand(retired.Number)}.";

    public int FormatAtOpening => (int)_row.Format;

    public int KnownFormat => HasSeveralAccounts(Plan) ? _format.Seen : FormatAtOpening;

    public async ValueTask RaiseAsync(int format, CancellationToken cancellationToken)
    {
        if (!OutlivesHome)
        {
            await ChangeRowsAsync(row => row.RaisedTo(format), cancellationToken);
        }
        else if (_format.Seen < format)
        {
            await _home.ChangeRowAsync(_row.Acceptor, row => row.RaisedTo(format), cancellationToken);

            // Notes the format, and fails if the home had no row to change.
            await ReadRowAsync(cancellationToken);
            BeginCatchingUp();
        }
    }

    public async ValueTask<int> ReadAsync(CancellationToken cancellationToken) => (int)(await ReadRowAsync(cancellationToken)).Format;

    /// <inheritdoc cref="SharedTables.EnterAsync"/>
    public ValueTask EnterAsync(Timeline timeline, CancellationToken cancellationToken) => ChangeRowsAsync(
        row => timeline.IsFirst ? null : row with { Timeline = timeline, Format = Math.Max(row.Format, StoreFormats.WithTimelines) },
        cancellationToken);

    /// <inheritdoc cref="SharedTables.EndRestoreAsync"/>
    public Task EndRestoreAsync(CancellationToken cancellationToken) =>
        _home.ChangeRowAsync(_row.Acceptor, row => row with { Restoring = false }, cancellationToken);

    /// <inheritdoc cref="SharedTables.VerifyAsync"/>
    public async Task VerifyAsync(int number, CancellationToken cancellationToken)
    {
        var place = Plan.Find(number) ?? throw new StoreException($"Acceptor {number} is retired.");
        var loss = Find(place).Store is LateVotes { Loss: { IsSilent: false } known }
            ? known
            : await ServiceOf(place).FindLossAsync(_row, number, cancellationToken);
        if (loss is not null)
        {
            throw new StoreException(loss.Why);
        }
    }

    protected override async ValueTask<AcceptorPlan> ReadPlanAsync(CancellationToken cancellationToken)
    {
        if (OutlivesHome)
        {
            BeginCatchingUp();
        }

        return (await ReadRowAsync(cancellationToken)).PlanOrFirst;
    }

    protected override async ValueTask<bool> TryWritePlanAsync(AcceptorPlan plan, CancellationToken cancellationToken)
    {
        var format = HasSeveralAccounts(plan) ? FormatOfPayments : StoreFormats.WithAcceptorPlans;
        if (!await _home.ChangeRowAsync(
            _row.Acceptor, row => row.PlanOrFirst.Revision == plan.Revision - 1 ? WithPlan(row) : null, cancellationToken))
        {
            return false;
        }

        _format.Note(format);
        await ChangeCopiesAsync(plan, row => row.PlanOrFirst.Revision < plan.Revision ? WithPlan(row) : null, cancellationToken);
        return true;

        StoreRow WithPlan(StoreRow row) => (row.RaisedTo(format) ?? row).With(plan);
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
        if (await tables.FindLossAsync(_row, retired.Number, limit.Token) is { } loss)
        {
            // An original acceptor is located only by its row, so a missing row does not prove that the acceptor is gone.
            throw new StoreException(loss.Why);
        }

        if (erase is not null)
        {
            await erase(tables.Votes.Of(_row.ServiceId, retired.Number));
        }

        return true;
    }

    private bool HasSeveralAccounts(AcceptorPlan plan) => plan.All.Any(place => Describe(place) != _home.ToString());

    private async Task FindLossesAsync(TimeProvider clock, CancellationToken cancellationToken)
    {
        var checks = Plan.All.ToDictionary(
            place => place.Number, place => ServiceOf(place).FindLossAsync(_row, place.Number, cancellationToken));
        await SlowAccounts.WaitAsync(checks.Values, () => OutlivesHome && HasMajority(), clock, cancellationToken);
        foreach (var place in Plan.All)
        {
            var check = checks[place.Number];
            var loss = check.IsCompleted ? await check : new AcceptorLoss($"'{Describe(place)}' did not answer in time.", IsSilent: true);
            if (loss is not null)
            {
                _open[place.Number] = OpenLost(place.Number, ServiceOf(place), loss, clock);
            }
        }

        bool HasMajority() => Plan.Acceptors.Count(place => checks[place.Number] is { IsCompletedSuccessfully: true } one
            && one.Result is null) >= Quorum.Majority(Plan.Acceptors.Count);
    }

    private TableAcceptor OpenLost(int number, StoreTables tables, AcceptorLoss loss, TimeProvider clock)
    {
        var votes = loss.IsSilent && OutlivesHome ? new LateVotes(tables.Votes.Of(_row.ServiceId, number), loss, AskAsync, clock) : null;
        return new TableAcceptor(number, tables.ToString(), votes, DescribeLoss(number, loss));

        Task<AcceptorLoss?> AskAsync() => tables.FindLossAsync(_row, number, CancellationToken.None);
    }

    private string DescribeLoss(int number, AcceptorLoss loss)
    {
        var howLong = loss.IsSilent && OutlivesHome ? " until its account answers" : " until the next start";
        return $"{Plan.NameOf(number)} is lost{(_isServing ? howLong : "")}. {loss.Why}";
    }

    // Waits for no account. A service polls the plan, so what fails is tried again.
    private void BeginCatchingUp()
    {
        foreach (var place in Plan.All)
        {
            _ = (Find(place).Store as LateVotes)?.CheckAsync();
            if (place.Number != _row.Acceptor && LossProblem(place.Number) is null)
            {
                _format.BeginCopy(place.Number, ServiceOf(place));
            }
        }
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
            if (await StoreRow.ReadAsync(_home.Store, _row.Acceptor, cancellationToken) is not { } row || !row.IsOfStore(_row))
            {
                throw new StoreException($"'{_home}' no longer has the store's row.");
            }

            _format.Note(row.Format);
            return row;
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
