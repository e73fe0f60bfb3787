using System.ComponentModel;

namespace Synod.Ledger;

/// <summary>
/// The facts of earlier blocks that a command needs, fetched from disk before it is executed, so that memory does not grow with history.
/// They must be complete up to the state's head for the command's ids, for their <see cref="KnownTransaction.PendingRefunds"/>, and for the
/// original of a refund that is still reserved. The draft adds the facts of its own block.
/// </summary>
/// <param name="transactions">Those of the requested transactions that exist.</param>
/// <param name="accountMetadata">The metadata of the requested accounts; null for erased metadata.</param>
/// <param name="aborts">The last aborted attempt of each requested transaction; null for none.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class History(
    IReadOnlyDictionary<TransactionId, KnownTransaction> transactions,
    IReadOnlyDictionary<AccountId, Metadata?> accountMetadata,
    IReadOnlyDictionary<TransactionId, AbortedAttempt>? aborts = null)
{
    /// <summary>The most changes that an opening appends: one for the debit limits of its rule, and one for its own.</summary>
    public const uint MaxChangesAfterOpening = 2;

    private static readonly Dictionary<AccountId, Metadata?> EmptyMetadata = [];

    /// <summary>A history without any facts.</summary>
    public static History Empty { get; } =
        new(new Dictionary<TransactionId, KnownTransaction>(), EmptyMetadata);

    /// <summary>True if nothing is known of any transaction.</summary>
    public bool IsEmpty => transactions.Count == 0;

    /// <summary>Adds the ids of the transactions that a command's execution asks for.</summary>
    public static void AddNeededTransactions(Command command, ICollection<TransactionId> ids)
    {
        switch (command)
        {
            case SubmitTransaction submit:
                ids.Add(submit.Id);
                if (submit.Replaces is { } replaced)
                {
                    ids.Add(replaced);
                }

                break;
            case PostPending post:
                ids.Add(post.Id);
                break;
            case CapturePending capture:
                ids.Add(capture.Id);
                ids.Add(capture.Reservation);
                break;
            case VoidPending @void:
                ids.Add(@void.Id);
                break;
            case ReverseTransaction reverse:
                ids.Add(reverse.Id);
                ids.Add(reverse.Reverses);
                break;
            case ChangeMetadata change:
                ids.Add(change.Id);
                break;
            case ChangeGrant change:
                ids.Add(change.Id);
                break;
            case PrepareTransaction prepare:
                ids.Add(prepare.Id);
                break;
            case DecideTransaction decide:
                AddNeededTransactions(decide.Transaction, ids);
                break;
            case AbortTransaction abort:
                ids.Add(abort.Id);
                break;
        }
    }

    /// <summary>The transaction whose last aborted attempt a command's execution asks for; null for none.</summary>
    public static TransactionId? NeededAbort(Command command) => command switch
    {
        DecideTransaction { Transaction: SubmitTransaction submit } => submit.Id,
        DecideTransaction { Transaction: ReverseTransaction reverse } => reverse.Id,
        AbortTransaction abort => abort.Id,
        _ => null,
    };

    /// <summary>The account whose metadata a command's execution asks for, if that account exists; null for none.</summary>
    public static AccountId? NeededAccount(Command command) => command is OpenAccount open ? open.Id : null;

    /// <summary>The current metadata of the accounts that are to be changed; null for erased metadata.</summary>
    public IReadOnlyDictionary<AccountId, Metadata?> NewestMetadata { get; init; } = EmptyMetadata;

    /// <summary>
    /// For existing accounts that a command opens with debit limits: the changes right after their openings and in the same blocks, by
    /// their positions in the tree. Null for none.
    /// </summary>
    public IReadOnlyDictionary<ulong, AccountChanged>? ChangesAfterOpenings { get; init; }

    internal KnownTransaction? Find(TransactionId id) => transactions.TryGetValue(id, out var known) ? known : null;

    internal AbortedAttempt? FindAbort(TransactionId id) => aborts is not null && aborts.TryGetValue(id, out var aborted) ? aborted : null;

    /// <summary>The account's metadata; null if it was erased or not fetched.</summary>
    internal Metadata? FindMetadata(AccountId id) => accountMetadata.TryGetValue(id, out var metadata) ? metadata : null;
}

/// <summary>The last attempt at a transaction that its home aborted.</summary>
/// <param name="Attempt">Its number, from 1.</param>
/// <param name="Index">The position in the home's tree of the <see cref="TransactionAborted"/>.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct AbortedAttempt(int Attempt, ulong Index);
