using Synod.Proofs;

namespace Synod.Engine.Hosts;

/// <summary>
/// The stored progress record of the latest <see cref="LedgerSweep"/>, which wakes every ledger once (docs/reference/formats.md, "Alarms").
/// </summary>
/// <param name="Origin">The name of the ledger list's log when the sweep began, which changes after a recovery with data loss.</param>
/// <param name="Key">The public key that signed the ledger list when the sweep began, in Base64.</param>
internal sealed record SweepNote(string Origin, string Key)
{
    public const string Name = "sweep";

    /// <summary>
    /// The name of the last ledger that has been visited by the sweep, which wakes all ledgers in name order; null if it has visited none.
    /// </summary>
    public string? After { get; init; }

    /// <summary>The ledgers up to <see cref="After"/> that failed to wake, and must be retried.</summary>
    public string[] Left { get; init; } = [];

    /// <summary>True once every ledger has woken.</summary>
    public bool IsDone { get; init; }

    /// <summary>True once the sweep has tried to wake every ledger, and only the failed ones in <see cref="Left"/> remain.</summary>
    public bool HasPassedAll { get; init; }

    /// <summary>
    /// The time of a recent block of any ledger, in microseconds. A starting process checks its clock against this time, since the ledger
    /// with the newest block may be asleep.
    /// </summary>
    public long NewestBlock { get; init; }

    /// <summary>
    /// The ids of the damaged rows that were known when this sweep (a pass that wakes every ledger once) began. A newly found damaged row
    /// starts another sweep. These rows do not, although they may remain in the store.
    /// </summary>
    public string[] Damage { get; init; } = [];

    /// <summary>
    /// The time from which the next weekly check for lost rows is counted: when the sweep of all ledgers began, or the last weekly
    /// <see cref="AlarmCheck"/> ended, in microseconds; 0 in a record that version 1.5 wrote.
    /// </summary>
    public long CheckedAt { get; init; }

    /// <summary>
    /// The name of the last ledger that the running weekly <see cref="AlarmCheck"/> has checked; null if it has checked none.
    /// </summary>
    public string? CheckedAfter { get; init; }

    /// <summary>False if the JSON lacks a field, or has a value that no sweep writes.</summary>
    public bool IsValid() =>
        this is { Origin: not null, Key: not null, Left: not null, Damage: not null }
        && Left.All(IsName) && (After is null || IsName(After)) && (CheckedAfter is null || IsName(CheckedAfter))
        && IsTime(NewestBlock) && IsTime(CheckedAt);

    /// <summary>
    /// True if the sweep has tried to wake every ledger. The stored wake-up times and newest blocks can then be trusted, except those of
    /// the ledgers in <see cref="Left"/>, which failed to wake.
    /// </summary>
    public bool HasEnded() => IsDone || HasPassedAll;

    /// <summary>True if the other record describes the same sweep (pass over all ledgers), at the same position.</summary>
    public bool IsAt(SweepNote other) =>
        (Origin, Key, After, IsDone, HasEnded()) == (other.Origin, other.Key, other.After, other.IsDone, other.HasEnded());

    public bool IsOf(ShardSigner signer) => Origin == signer.Origin && Key == Convert.ToBase64String(signer.Key.Span);

    /// <summary>
    /// Returns the id of the signing key that all ledgers are known to use. That requires that a sweep has woken every ledger under that
    /// key, and that the key still signs the ledger list. Otherwise it returns null.
    /// </summary>
    public string? FindSweptKey(ShardSigner? signer) =>
        IsDone && signer is not null && IsOf(signer) ? $"{VerifierKey.For(signer.Origin, signer.Key).KeyId:x8}" : null;

    private static bool IsName(string text) => LedgerName.TryParse(text, out _);

    private static bool IsTime(long microseconds) => microseconds >= 0 && microseconds <= Timestamp.Max.Microseconds;
}
