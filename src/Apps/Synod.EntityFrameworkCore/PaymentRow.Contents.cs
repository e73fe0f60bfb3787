using System.Text.Json;

namespace Synod.EntityFrameworkCore;

/// <content>Makes and reads rows. EF Core maps none of these members.</content>
public partial class PaymentRow
{
    internal LedgerName LedgerName => LedgerName.Parse(Ledger);

    /// <summary>True if the command is paid from a reservation, which it may not have yet.</summary>
    internal bool IsReserved => Attempt != Id;

    /// <summary>The reservation that pays the command; null if it has none.</summary>
    internal TransactionId? Reservation => IsReserved && Attempt is not null ? TransactionId.Parse(Attempt) : null;

    internal Effect Effect => Effect.Of(ToCommand());

    /// <summary>True if the command acts on an earlier transaction, as a refund, post, capture, void or replacement does.</summary>
    internal bool RefersToAnother => ToCommand() is not SubmitTransaction { Replaces: null };

    /// <param name="isReserved">True to leave the attempt null, so that the database refuses the row until its money is reserved.</param>
    internal static PaymentRow OfCommand(LedgerName ledger, Command command, bool isReserved, long time)
    {
        // A refused post or void can be followed by another, so only a new transaction's id is unique.
        var stored = StoredCommand.Of(command);
        var id = Effect.Of(command).Kind == EffectKind.Created ? PaymentIds.OfRow(ledger, stored.Id) : NewId();
        return new()
        {
            Id = id,
            Attempt = isReserved ? null : id,
            Ledger = ledger.Value,
            Subject = (stored.Target ?? stored.Id).Value,
            State = PaymentState.Due,
            CreatedAt = time,
            Command = stored.ToJson(),
            Metadata = StoredCommand.MetadataJsonOf(command),
        };
    }

    internal static PaymentRow OfAbandoned(LedgerName ledger, TransactionId attempt, long time) =>
        OfNoCommand(PaymentState.Abandoned, attempt.Value, ledger, attempt.Value, time);

    internal static PaymentRow OfWatch(LedgerName ledger, string mark, long time) =>
        OfNoCommand(PaymentState.Watch, NewId(), ledger, mark, time);

    internal static string TextOf(Problem refusal) => JsonSerializer.Serialize(refusal, SynodJson.Default.Problem);

    internal Command ToCommand() => StoredCommand.Read(Command!, Metadata);

    /// <summary>Describes a row that is refused, or one that is done and that the ledger lacks.</summary>
    internal PaymentDifference ToDifference()
    {
        var kind = State == PaymentState.Done ? PaymentDifferenceKind.MissingInLedger : PaymentDifferenceKind.Refused;
        return new(kind, LedgerName, Effect.Id, new Timestamp(CreatedAt).ToDateTimeOffset())
        {
            Command = ToCommand(),
            Refusal = Refusal is null ? null : JsonSerializer.Deserialize(Refusal, SynodJson.Default.Problem),
            RowId = Id,
        };
    }

    private static PaymentRow OfNoCommand(PaymentState state, string id, LedgerName ledger, string subject, long time) =>
        new() { Id = id, Attempt = id, Ledger = ledger.Value, Subject = subject, State = state, CreatedAt = time };

    private static string NewId() => Guid.NewGuid().ToString("N");
}
