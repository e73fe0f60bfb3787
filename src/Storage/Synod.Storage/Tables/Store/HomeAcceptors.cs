using System.Collections.Concurrent;
using Synod.Consensus;
using Synod.Ledger;

namespace Synod.Storage.Tables;

/// <summary>
/// The acceptors of a store that has a primary account: one storage account, called "home" in the code, that holds its metadata.
/// </summary>
/// <remarks>
/// All processes must agree on the set of acceptors and on the store format. Here one row in the primary account is the authority for both,
/// and is changed by conditional writes. The other acceptors' rows have copies that may lag. The store therefore cannot be opened while the
/// primary account is down. <see cref="MajorityAcceptors"/> has no such dependence.
/// </remarks>
internal sealed class HomeAcceptors : TableAcceptors
{
    private readonly StoreTables _home;
    private readonly HomeFormat _format;
    private readonly bool _isServing;
    private readonly ConcurrentDictionary<AcceptorPlace, TableAcceptor> _open = [];
    private readonly TaskCompletionSource<string> _upgraded = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private HomeAcceptors(StoreSearch search, StoreTables home, StoreRow row, StoreUse use)
        : base(search, row, use)
    {
        _home = home;
        _format = new HomeFormat(row);
        _isServing = use == StoreUse.Service;
        Addresses.AtOpening = Plan;
    }

    // Only a server or silo carries on without the primary account. A CLI command waits for every storage account, and leaves no work to
    // the background.
    public override bool OutlivesHome => _isServing && HasSeveralAccounts(Plan);

    /// <summary>
    /// Opens an existing store. A lost acceptor is reported to the operator and never recreated: having forgotten its votes, it could let
    /// two different blocks be chosen in one slot.
    /// </summary>
    public static async Task<SharedTables> OpenStoreAsync(
        StoreSearch search, StoreTables home, StoreRow row, StoreUse use, TimeProvider clock, CancellationToken cancellationToken)
    {
        var sets = new HomeAcceptors(search, home, row, use);
        var places = sets.Plan.Acceptors;
        await sets.FindLossesAsync(clock, cancellationToken);
        return new SharedTables(
            home.ToString(), row.StoreId, row.Timeline.PrefixOf(row.Origin), row.ServiceId, [.. places.Select(sets.Find)],
            home.Checkpoints)
        {
            Sets = sets,
            Home = home.Connection,
            Upgraded = sets._upgraded.Task,
            Format = sets,
            Access = new AccessRow(home.Store, sets),
            BackupNote = home.BackupNote,
            Processes = new TableProcesses(home.Store),
        };
    }

    public override ISlotStore? VotesOf(int number) => Find(number)?.Store;

    public override string? LossProblem(int number) => Find(number) switch
    {
        { Store: LateVotes late } => late.Loss is { } loss ? DescribeLoss(number, loss) : null,
        var acceptor => acceptor?.Lost,
    };

    public override string Describe(AcceptorPlace place) => ServiceOf(place).ToString();

    // Never advise the operator to delete the current primary account. A retired acceptor can wrongly appear to be there: the list of
    // acceptors records no address for one in the primary account, and that account may have been lost and replaced since.
    public override string AdviceOn(AcceptorPlace retired) => retired.At.Length == 0 && Describe(retired) == _home.ToString()
        ? $"Keep '{_home}', the store's home. If the acceptor was in another account that has none left, delete that, "
            + $"and run {ForgetCommand(retired.Number)}."
        : $"Unless its account is the store's home or has another acceptor, delete the account, and run {ForgetCommand(retired.Number)}.";

    public override int KnownFormat => HasSeveralAccounts(Plan) ? _format.Seen : FormatAtOpening;

    public override async ValueTask RaiseAsync(int format, CancellationToken cancellationToken)
    {
        if (!OutlivesHome)
        {
            await ChangeRowsAsync(row => row.RaisedTo(format), cancellationToken);
        }
        else if (_format.Seen < format)
        {
            await _home.ChangeRowAsync(Row.Acceptor, row => row.RaisedTo(format), cancellationToken);

            // Reading the row back updates the cached format, and throws if the primary account had no row to change.
            await ReadRowAsync(cancellationToken);
            BeginCatchingUp();
        }
    }

    public override async ValueTask<int> ReadAsync(CancellationToken cancellationToken) =>
        (int)(await ReadRowAsync(cancellationToken)).Format;

    public override async Task<(byte[] Secret, string Account)> ReadIndexSecretAsync(CancellationToken cancellationToken) =>
        (await IndexSecretRow.ReadOrCreateAsync(_home.Store, cancellationToken), _home.Name);

    public override Task EndRestoreAsync(CancellationToken cancellationToken) =>
        _home.ChangeRowAsync(Row.Acceptor, row => row with { Restoring = false }, cancellationToken);

    public override async Task<StoreTables> VerifyAsync(int number, CancellationToken cancellationToken)
    {
        var place = Plan.Find(number) ?? throw new StoreException($"Acceptor {number} is retired.");
        var loss = Find(place).Store is LateVotes { Loss: { IsSilent: false } known }
            ? known
            : await FindLossAsync(place, cancellationToken);
        if (loss is not null)
        {
            throw new StoreException(loss.Why);
        }

        return ServiceOf(place);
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
        if (!await _home.ChangeRowAsync(
            Row.Acceptor, row => row.Mode == StoreMode.Home && row.PlanOrFirst.Revision == plan.Revision - 1 ? row.With(plan) : null,
            cancellationToken))
        {
            return false;
        }

        _format.Note(StoreFormats.OldestWritten);
        await ChangeOtherRowsAsync(plan, row => row.PlanOrFirst.Revision < plan.Revision ? row.With(plan) : null, cancellationToken);
        return true;
    }

    // The store's list of acceptors has an empty address for the primary account, since every process already has that account's
    // connection.
    protected override string ReadPlace(string typed) =>
        ConnectTyped(typed).ToString() == _home.ToString() ? "" : _home.Backend.ToStored(typed);

    protected override Task CreateAsync(int number, StoreTables tables, CancellationToken cancellationToken) =>
        tables.CreateAsync(Row.With(Plan).For(number, tables), cancellationToken);

    // An acceptor that the store was created with has no address in the store's list of acceptors, and is found only by its row. A missing
    // row therefore counts as a failure to reach the acceptor, and not as proof that it was deleted.
    protected override async Task<StoreTables> FindRetiredAsync(AcceptorPlace retired, CancellationToken cancellationToken) =>
        await ServiceOf(retired).FindLossAsync(Row, retired.Number, cancellationToken) is { } loss
            ? throw new StoreException(loss.Why)
            : ServiceOf(retired);

    private bool HasSeveralAccounts(AcceptorPlan plan) => plan.All.Any(place => Describe(place) != _home.ToString());

    private async Task<AcceptorLoss?> FindLossAsync(AcceptorPlace place, CancellationToken cancellationToken) =>
        Addresses.FindRefusal(place) is { } refusal
            ? new AcceptorLoss(refusal, IsMisplaced: true)
            : await ServiceOf(place).FindLossAsync(Row, place.Number, cancellationToken);

    private async Task FindLossesAsync(TimeProvider clock, CancellationToken cancellationToken)
    {
        var checks = Plan.All.ToDictionary(place => place.Number, place => FindLossAsync(place, cancellationToken));
        await SlowAccounts.WaitAsync(
            checks.Values, () => OutlivesHome && AreEnough(), _isServing,
            () => checks.All(one => one.Key == Search.Leaving || one.Value.IsCompleted), clock, cancellationToken);
        foreach (var place in Plan.All)
        {
            var check = checks[place.Number];
            var loss = check.IsCompleted ? await check : new AcceptorLoss($"'{Describe(place)}' did not answer in time.", IsSilent: true);
            if (loss is not null)
            {
                _open[place] = OpenLost(place.Number, ServiceOf(place), loss, clock);
            }
        }

        bool AreEnough() => Plan.Acceptors.Count(place => checks[place.Number] is { IsCompletedSuccessfully: true } one
            && one.Result is null) >= Quorum.Majority(Plan.Acceptors.Count);
    }

    private TableAcceptor OpenLost(int number, StoreTables tables, AcceptorLoss loss, TimeProvider clock)
    {
        var votes = loss.IsSilent && OutlivesHome
            ? new LateVotes(() => tables.Votes.Of(Row.ServiceId, number), loss, AskAsync, clock)
            : null;
        return new TableAcceptor(number, tables.ToString(), votes, DescribeLoss(number, loss));

        Task<AcceptorLoss?> AskAsync() => tables.FindLossAsync(Row, number, CancellationToken.None);
    }

    private string DescribeLoss(int number, AcceptorLoss loss) =>
        DescribeLoss(number, loss, _isServing, asksAgain: loss.IsSilent && OutlivesHome);

    // Starts two things in the background, without waiting: a new check of each storage account that has not answered yet, and the copying
    // of the store format to the other acceptors' rows. Each poll of the store's list of acceptors calls this, which retries whatever
    // failed.
    private void BeginCatchingUp()
    {
        foreach (var place in Plan.All)
        {
            _ = (Find(place).Store as LateVotes)?.CheckAsync();
            if (place.Number != Row.Acceptor && LossProblem(place.Number) is null)
            {
                _format.BeginCopy(place.Number, ServiceOf(place));
            }
        }
    }

    private async ValueTask<StoreRow> ReadRowAsync(CancellationToken cancellationToken)
    {
        try
        {
            if (await StoreRow.ReadAsync(_home.Store, Row.Acceptor, cancellationToken) is not { } row || !row.IsOfStore(Row))
            {
                throw new StoreException($"'{_home}' no longer has the store's row.");
            }

            if (row.Mode != StoreMode.Home)
            {
                const string Why = "'synod store upgrade' has changed the store. Start this process again, with all accounts.";
                _upgraded.TrySetResult(Why);
                throw new StoreException(Why);
            }

            _format.Note(row.Format);
            return row;
        }
        catch (FormatException error)
        {
            throw new StoreException($"The store in '{_home}' cannot be read: {error.Message}.", error);
        }
    }

    protected override async ValueTask ChangeRowsAsync(Func<StoreRow, StoreRow?> change, CancellationToken cancellationToken)
    {
        await _home.ChangeRowAsync(Row.Acceptor, change, cancellationToken);
        await ChangeOtherRowsAsync(Plan, change, cancellationToken);
    }

    private async Task ChangeOtherRowsAsync(AcceptorPlan plan, Func<StoreRow, StoreRow?> change, CancellationToken cancellationToken)
    {
        foreach (var place in plan.All.Where(place => place.Number != Row.Acceptor))
        {
            try
            {
                await ServiceOf(place).ChangeRowAsync(place.Number, change, cancellationToken);
            }
            catch (StoreException)
            {
                // An outdated row in this account is harmless: a process that opens the store reads the list of acceptors from the primary
                // account's row.
            }
        }
    }

    private TableAcceptor? Find(int number) => Plan.Find(number) is { } place ? Find(place) : null;

    private TableAcceptor Find(AcceptorPlace place) => _open.GetOrAdd(place, _ => new TableAcceptor(
        place.Number, Describe(place), ServiceOf(place).Votes.Of(Row.ServiceId, place.Number), null));

    public override StoreTables ServiceOf(AcceptorPlace place)
    {
        if (place.At.Length > 0)
        {
            return Addresses.Resolve(place).Tables;
        }

        if (place.Number > Row.Acceptors)
        {
            return _home;
        }

        // An acceptor that the store was created with has no recorded address. If the connections are in the acceptors' order, acceptor n
        // is behind connection n. Otherwise search for its row.
        return Search.IsInOrder(Row)
            ? Search.Services[place.Number - 1]
            : Search.ServiceOf(Row, place.Number) ?? Search.Blank ?? _home;
    }
}
