using System.ComponentModel;

namespace Synod.Runtime;

/// <summary>A page of the result of <c>ListReservationChanges</c>.</summary>
/// <param name="Ids">The changed transactions that have an account on the participant.</param>
/// <param name="Through">The participant's cursor after these changes.</param>
/// <param name="HasMore">True if another page follows.</param>
/// <param name="AffectsRead">True if one of the transactions has an account that the caller reads.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ReservationChanges(IReadOnlyList<TransactionId> Ids, ulong Through, bool HasMore, bool AffectsRead);
