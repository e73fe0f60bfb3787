using Synod.Ledger;

namespace Synod.Storage.Tables;

/// <summary>The purpose for which a process opens a store.</summary>
internal enum StoreUse
{
    /// <summary>The process is a server or silo. It keeps retrying a table service that does not answer.</summary>
    Service,

    /// <summary>The process runs a CLI command that may write to the store.</summary>
    Command,

    /// <summary>The process runs an audit or a backup, and writes no votes.</summary>
    Reading,
}

/// <summary>The acceptors of a store on tables that has no primary account: no single storage account holds its metadata.</summary>
/// <remarks>
/// Such a store must start and work with any majority of its table services, so no single row can be the authority for its own metadata.
/// Instead the acceptors decide the plan (the list of acceptors), the API keys and the list of silos by Paxos, each in its own chain, as
/// the nodes of a cluster do. Each acceptor's row has a copy of the plan, from which a starting process finds the acceptors.
/// </remarks>
internal sealed class MajorityAcceptors : TableAcceptors
{
    private readonly StoreUse _use;
    private readonly StoreAccounts _accounts;
    private readonly DecidedPlans _plans;
    private readonly MajorityFormat _format;

    private MajorityAcceptors(StoreSearch search, StoreRow row, StoreUse use, bool areCopies, TimeProvider clock)
        : base(search, row, use)
    {
        _use = use;
        _accounts = new StoreAccounts(search, Addresses, row, () => Plan, clock)
        {
            AreCopies = areCopies,
            AcceptsMinority = use == StoreUse.Reading,
        };
        _plans = new DecidedPlans(
            this, place => new StoredAcceptor(DecidedPlans.Chain, _accounts.Of(place).Votes), ReadPlansInRowsAsync, PublishPlanAsync,
            new CryptographicEntropy(), TimeProvider.System)
        {
            ReadsOnly = use == StoreUse.Reading,
        };
        _format = new MajorityFormat(
            () => Plan.Newest, StoreFormats.First, Words.Service + "s",
            async (place, token) => (int)(await ChangeRowAsync(place, _ => null, token)).Format,
            (place, format, token) => ChangeRowAsync(place, stored => stored.RaisedTo(format), token));
    }

    public override IReadOnlyList<IMovingChain> Texts =>
        field ??= [TextOf(ReplicatedValue.Silos), TextOf(ReplicatedValue.Keys), TextOf(ReplicatedValue.Servers)];

    /// <summary>
    /// Opens a store that has no primary account, and so works with any majority of its table services. Lost acceptors are reported, and
    /// never recreated.
    /// </summary>
    /// <exception cref="TableStoreException">
    /// The tables were copied from another table service, and the process is not an audit or a backup.
    /// </exception>
    public static async Task<SharedTables> OpenStoreAsync(
        StoreSearch search, StoreUse use, TimeProvider clock, CancellationToken cancellationToken)
    {
        var (service, row) = search.DescribeMajority();
        var areCopies = !service.IsOriginal(row);
        if (areCopies && use != StoreUse.Reading)
        {
            throw new TableStoreException(
                $"'{service}' has a copy of the tables of the account '{row.Account}', and a copy must not vote. "
                + "Give the store's own accounts, or back up the copy and restore that backup.");
        }

        var sets = new MajorityAcceptors(search, row, use, areCopies, clock);
        await sets.FindAccountsAsync(clock, cancellationToken);
        if (use == StoreUse.Service && sets.HasMajority())
        {
            await sets.FinishRowsAsync(cancellationToken);
        }

        TableAcceptor[] acceptors = [.. sets.Plan.Acceptors.Select(place =>
            new TableAcceptor(place.Number, sets.Describe(place), sets.VotesOf(place.Number), sets.LossProblem(place.Number)))];
        return new SharedTables(
            acceptors[0].Endpoint, row.StoreId, row.Timeline.PrefixOf(row.Origin), row.ServiceId, acceptors,
            new MajorityCheckpoints(sets._accounts))
        {
            Sets = sets,
            Format = sets,
            Access = new DecidedKeys(sets.TextOf(ReplicatedValue.Keys)) { Patience = AccessRow.PollInterval },
            BackupNote = new MajorityBackupNote(sets._accounts),
            Processes = new MajorityProcesses(sets, sets._accounts, sets.TextOf(ReplicatedValue.Servers)),
            Members = new StoreMembers(sets._accounts, sets.TextOf(ReplicatedValue.Silos)),
        };
    }

    public override ISlotStore? VotesOf(int number)
    {
        var votes = _accounts.VotesOf(number);
        var isKept = _use == StoreUse.Service && votes is { MayReturn: true } or { Loss.IsMisplaced: true };
        return isKept || votes?.Loss is null ? votes : null;
    }

    public override string? LossProblem(int number) =>
        _accounts.VotesOf(number) is { Loss: { } loss } votes
            ? DescribeLoss(number, loss, _use == StoreUse.Service, asksAgain: votes.MayReturn)
            : null;

    public override StoreTables? ServiceOf(AcceptorPlace place) =>
        _accounts.Of(place).Tables ?? (place.At.Length > 0 ? Addresses.Resolve(place).Tables : Search.ServiceOf(Row, place.Number));

    public override string Describe(AcceptorPlace place) =>
        ServiceOf(place)?.ToString() ?? Row.AddressOf(place.Number) ?? $"the {Words.Service} of acceptor {place.Number}";

    public override string AdviceOn(AcceptorPlace retired) =>
        $"Unless its {Words.Place} has another acceptor, delete the {Words.Place}, and run {ForgetCommand(retired.Number)}.";

    public override ValueTask RaiseAsync(int format, CancellationToken cancellationToken) => _format.RaiseAsync(format, cancellationToken);

    public override ValueTask<int> ReadAsync(CancellationToken cancellationToken) => _format.ReadAsync(cancellationToken);

    public override async Task<StoreTables> VerifyAsync(int number, CancellationToken cancellationToken)
    {
        var account = _accounts.Of(Plan.Find(number) ?? throw new StoreException($"Acceptor {number} is retired."));
        await account.RequireAsync(cancellationToken);
        return await account.VerifyAsync(cancellationToken);
    }

    public override Task<(byte[] Secret, string Account)> ReadIndexSecretAsync(CancellationToken cancellationToken) =>
        Task.FromResult((Row.IndexSecret!, Row.IndexAccount!));

    public override async Task EndRestoreAsync(CancellationToken cancellationToken) =>
        await ChangeRowsAsync(row => row with { Restoring = false }, cancellationToken);

    protected override async ValueTask ChangeRowsAsync(Func<StoreRow, StoreRow?> change, CancellationToken cancellationToken) =>
        await _accounts.WriteEachAsync((tables, number) => tables.ChangeRowAsync(number, change, cancellationToken), cancellationToken);

    protected override ValueTask<AcceptorPlan> ReadPlanAsync(CancellationToken cancellationToken) => _plans.ReadAsync(cancellationToken);

    protected override async ValueTask<bool> TryWritePlanAsync(AcceptorPlan plan, CancellationToken cancellationToken)
    {
        if (!await _plans.TryWriteAsync(plan, cancellationToken))
        {
            return false;
        }

        // A failure to copy the plan (the list of acceptors) to the acceptors' rows is ignored. A process that opens the store starts from
        // the plan in the rows, and reads any newer revisions from the plan's Paxos chain.
        await CopyPlanAsync(plan, FormatAtOpening, cancellationToken);
        return true;
    }

    protected override string ReadPlace(string typed) => ConnectTyped(typed).Backend.ToStored(typed);

    protected override async Task CreateAsync(int number, StoreTables tables, CancellationToken cancellationToken)
    {
        var row = Row.With(Plan).For(number, tables);
        await tables.CreateAsync(row, cancellationToken);

        // Overwrite an existing row with this number if it has no Account value. Such a row is left over from a change of acceptors that
        // was refused while the store still had a primary account.
        await tables.ChangeRowAsync(number, stored => stored.Account is null ? row : null, cancellationToken);
        await tables.BackupNote.CopyFromAsync(new MajorityBackupNote(_accounts), cancellationToken);
    }

    protected override Task<StoreTables> FindRetiredAsync(AcceptorPlace retired, CancellationToken cancellationToken) =>
        _accounts.OfRetired(retired).VerifyAsync(cancellationToken);

    protected override async Task ExpectAsync(IReadOnlyList<AcceptorPlace> renamed, CancellationToken cancellationToken)
    {
        _accounts.Expected = renamed;
        await Task.WhenAll(renamed.Select(place => _accounts.Of(place).RequireAsync(cancellationToken)));
        TableStoreException.ThrowIf(AddressProblem);
    }

    private ReplicatedValue TextOf(ShardKey chain) =>
        new(chain, this, new CryptographicEntropy(), TimeProvider.System) { ReadsOnly = _use == StoreUse.Reading };

    private async Task FindAccountsAsync(TimeProvider clock, CancellationToken cancellationToken)
    {
        try
        {
            await RefreshAsync(cancellationToken);
        }
        catch (NoQuorumException)
        {
            // Continue: the checks below report why each acceptor is lost, and a store without a majority must still open for reading.
        }

        var checks = Plan.All.Select(place => _accounts.Of(place).Votes.CheckAsync().WaitAsync(cancellationToken));
        await SlowAccounts.WaitAsync(checks, HasMajority, _use == StoreUse.Service, IsRestLeaving, clock, cancellationToken);
        Addresses.AtOpening = Plan;

        bool IsRestLeaving() => Plan.All.All(place => place.Number == Search.Leaving || LossProblem(place.Number) is null);
    }

    // Records in a majority of the acceptors' rows that the store's creation, restore or upgrade is finished. Its last step may have marked
    // only one row, and the store must still open if that row's table service is lost.
    private async Task FinishRowsAsync(CancellationToken cancellationToken)
    {
        var (_, failure) = await MajorityAnswers.AskAsync(
            Plan.Acceptors, place => ChangeRowAsync(place, row => row.Finished(), cancellationToken));
        cancellationToken.ThrowIfCancellationRequested();
        TableStoreException.ThrowIf(failure);
    }

    private async Task<IEnumerable<AcceptorPlan>> ReadPlansInRowsAsync(AcceptorPlan known, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(AnswerTimeout);
        var copies = await Task.WhenAll(_accounts.Reachable.Select(async tables =>
        {
            try
            {
                var rows = await tables.ReadRowsAsync(limit.Token);
                return rows.Where(row => row.IsOfStore(Row) && tables.IsOriginal(row)).Select(row => row.Plan ?? known);
            }
            catch (Exception error) when (error is StoreException or TableStoreException or OperationCanceledException)
            {
                cancellationToken.ThrowIfCancellationRequested();
                return [];
            }
        }));
        return copies.SelectMany(plans => plans);
    }

    private async Task PublishPlanAsync(AcceptorPlan plan, CancellationToken cancellationToken)
    {
        var format = Math.Max(FormatAtOpening, await ReadAsync(cancellationToken));
        if (await CopyPlanAsync(plan, format, cancellationToken) is { } failure)
        {
            throw new StoreException($"No majority of the next acceptors has the plan. {failure}");
        }
    }

    /// <summary>
    /// Writes a plan (the store's list of acceptors) and a store format to each acceptor's row. During a change of acceptors, it writes to
    /// the rows of the new set.
    /// </summary>
    /// <returns>Null if a majority of those rows has the plan; otherwise the reason for the failure.</returns>
    private async Task<string?> CopyPlanAsync(AcceptorPlan plan, int format, CancellationToken cancellationToken)
    {
        var planned = plan.All.Where(place => place.At.Length > 0).Select(place => (place.Number, Search.Connect(place.At).ToString()));
        var addresses = KnownAddresses.Concat(planned).ToArray();
        return (await MajorityAnswers.AskAsync(plan.Newest, place => ChangeRowAsync(place, Update, cancellationToken))).Failure;

        StoreRow? Update(StoreRow row) => row.PlanOrFirst.Revision < plan.Revision
            ? (row.RaisedTo(format) ?? row).With(plan).WithAddresses(addresses)
            : row.RaisedTo(format);
    }

    /// <summary>Changes one acceptor's row. If <paramref name="change"/> returns null, the row is only read.</summary>
    /// <returns>The row before the change.</returns>
    private Task<StoreRow> ChangeRowAsync(AcceptorPlace place, Func<StoreRow, StoreRow?> change, CancellationToken cancellationToken) =>
        _accounts.AskOneAsync(
            place,
            async (tables, token) =>
            {
                StoreRow? read = null;
                await tables.ChangeRowAsync(place.Number, row => row.IsOfStore(Row) ? change(read = row) : null, token);
                return read ?? throw new StoreException($"'{tables}' no longer has the row of acceptor {place.Number}.");
            },
            cancellationToken);
}
