using Synod.Proofs;

namespace Synod.Runtime;

/// <summary>The progress of the newest sweep (docs/reference/formats.md, "Alarms").</summary>
/// <param name="Origin">The directory's origin when the sweep began, which names the timeline.</param>
/// <param name="Key">The directory's signing key then, in Base64.</param>
internal sealed record SweepNote(string Origin, string Key)
{
    public const string Name = "sweep";

    /// <summary>The last name that the sweep has passed; null for none.</summary>
    public string? After { get; init; }

    /// <summary>The ledgers up to that name that have failed.</summary>
    public string[] Left { get; init; } = [];

    /// <summary>True once every ledger has woken.</summary>
    public bool IsDone { get; init; }

    /// <summary>True once only the ledgers in <see cref="Left"/> remain. Version 1.6 takes such a sweep for a running one.</summary>
    public bool HasPassedAll { get; init; }

    /// <summary>The time of a recent block of any ledger, in microseconds. A start reads it, since the busiest ledger may sleep.</summary>
    public long NewestBlock { get; init; }

    /// <summary>The ids of damaged rows that were known when a sweep began. Such a row may stay, and starts no further sweep.</summary>
    public string[] Damage { get; init; } = [];

    /// <summary>When the sweep began, or the last weekly check of the alarms ended, in microseconds; 0 in a note of version 1.5.</summary>
    public long CheckedAt { get; init; }

    /// <summary>The last name that the running weekly check has passed; null for none.</summary>
    public string? CheckedAfter { get; init; }

    /// <summary>False if the JSON lacks a field, or has a value that no sweep writes.</summary>
    public bool IsValid() =>
        this is { Origin: not null, Key: not null, Left: not null, Damage: not null }
        && Left.All(IsName) && (After is null || IsName(After)) && (CheckedAfter is null || IsName(CheckedAfter))
        && IsTime(NewestBlock) && IsTime(CheckedAt);

    /// <summary>True if the alarms and heads of all ledgers can be trusted, except those of <see cref="Left"/>.</summary>
    public bool HasEnded() => IsDone || HasPassedAll;

    /// <summary>True if the other note is of the same sweep, at the same position.</summary>
    public bool IsAt(SweepNote other) =>
        (Origin, Key, After, IsDone, HasEnded()) == (other.Origin, other.Key, other.After, other.IsDone, other.HasEnded());

    public bool IsOf(ShardSigner signer) => Origin == signer.Origin && Key == Convert.ToBase64String(signer.Key.Span);

    /// <summary>The id of the key, if the sweep is done and the key still signs the directory; otherwise null.</summary>
    public string? FindSweptKey(ShardSigner? signer) =>
        IsDone && signer is not null && IsOf(signer) ? $"{VerifierKey.For(signer.Origin, signer.Key).KeyId:x8}" : null;

    private static bool IsName(string text) => LedgerName.TryParse(text, out _);

    private static bool IsTime(long microseconds) => microseconds >= 0 && microseconds <= Timestamp.Max.Microseconds;
}
