using Synod.Engine.Ports;
using Synod.Engine.Shards;

namespace Synod.Engine.Hosts;

/// <summary>Creates a ledger, and waits until its shards respond. Repeating it is harmless.</summary>
public sealed record CreateAndOpenLedger(CreateLedger Command) : LedgerWrite<LedgerCreation>("create-ledger", Command.Name)
{
    internal override async ValueTask<LedgerCreation> ExecuteAsync(LedgerService service, CancellationToken cancellationToken)
    {
        if (Ledger == LedgerName.Directory)
        {
            return new LedgerCreation(null, new CommandResult.Refused(new Refusal(
                RefusalCode.LedgerConflict, $"The name '{Ledger}' is reserved for the service's list of ledgers. Choose another name.")));
        }

        // Event ids get a mark in every store that outlasts its process.
        var command = Command with { TimeZone = TimeZoneOf(Command), MarksEventIds = service.Format is { HasFormat: true } };

        // Cancellation only stops the wait: a ledger that was created must still be opened.
        return await CreateAndOpenAsync(service, command).WaitAsync(cancellationToken);
    }

    // Checked here, since a ledger's time zone can never be changed.
    private static string TimeZoneOf(CreateLedger ledger) => LedgerCalendar.TryFindName(ledger.TimeZone, out var zone)
        ? zone
        : throw new ArgumentException($"Unknown time zone '{ledger.TimeZone}'. Use an IANA name, such as Europe/Prague.", nameof(ledger));

    private async Task<LedgerCreation> CreateAndOpenAsync(LedgerService service, CreateLedger command)
    {
        var results = await service.LedgerList.SubmitAsync([command], default, CancellationToken.None);
        if (results[0] is not CommandResult.Done)
        {
            return new LedgerCreation(null, results[0]);
        }

        try
        {
            var info = await ReadCreatedAsync(service.LedgerList);
            if (!info.IsDeleted)
            {
                await service.OpenAsync(info);
            }

            return new LedgerCreation(info, results[0]);
        }
        catch (UnavailableException e)
        {
            throw new OutcomeUnknownException($"The ledger '{Ledger}' was created, but does not answer yet. {e.Message}", e);
        }
    }

    // Since the write, the ledger list's shard may have moved to a former leader that does not have the new ledger yet. That leader catches
    // up only when it is asked to confirm its leadership.
    private async ValueTask<LedgerInfo> ReadCreatedAsync(IShard ledgerList)
    {
        if (await ledgerList.RunAsync(new FindLedger(Ledger), CancellationToken.None) is { } listed)
        {
            return listed;
        }

        await ledgerList.RunAsync(ConfirmLeadership.Instance, CancellationToken.None);
        return await ledgerList.RunAsync(new FindLedger(Ledger), CancellationToken.None)
            ?? throw new UnavailableException(UnavailableReason.Starting, "The list of ledgers does not have it yet.");
    }
}

/// <summary>Joins a consortium, and creates its ledger here (docs/operate/consortium.md). Repeating it is harmless.</summary>
/// <remarks>
/// It throws a <see cref="FormatException"/> if the member list names no ledger, or the key history does not match the list. It throws a
/// <see cref="RefusedException"/> if this service cannot be that member.
/// </remarks>
/// <param name="Ledger">The ledger that the member list names.</param>
/// <param name="Membership">The consortium's member list, and the name of the member that this service is.</param>
public sealed record JoinConsortium(LedgerName Ledger, Membership Membership) : LedgerWrite<LedgerCreation>("join-consortium", Ledger)
{
    internal override ValueTask<LedgerCreation> ExecuteAsync(LedgerService service, CancellationToken cancellationToken) =>
        service.JoinConsortiumAsync(Membership, cancellationToken);
}
