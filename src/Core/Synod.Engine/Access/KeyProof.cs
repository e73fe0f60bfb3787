using System.Globalization;
using System.Text;
using Synod.Engine.Ports;
using Synod.Proofs;

namespace Synod.Engine.Access;

/// <summary>
/// Signs and verifies the token by which a caller proves to a read replica that it has a signing key of the store
/// (docs/reference/formats.md, "Read replicas"). A restore uses it, because a restore has the signing key but no API key for the replica. A
/// proof lets its holder read the checkpoints of one ledger for an hour.
/// </summary>
public static class KeyProof
{
    /// <summary>
    /// The URL path under which a process serves a ledger's key changes and newest checkpoints to a caller that presents a token which
    /// proves that it has a signing key of the store.
    /// </summary>
    public const string Path = "/health/checkpoints/";

    /// <summary>The character that precedes each checkpoint in the response from <see cref="Path"/>.</summary>
    public const char Separator = '\f';

    private const long ValidSeconds = 3_600;

    /// <summary>Makes a proof: a signed token that lets its holder read one ledger's checkpoints for an hour.</summary>
    /// <exception cref="StoreException">The key cannot sign now.</exception>
    public static async Task<string> SignAsync(
        ICheckpointSigner signer, LedgerName ledger, DateTimeOffset now, CancellationToken cancellationToken)
    {
        var seconds = now.ToUnixTimeSeconds();
        return $"{seconds}.{Convert.ToHexString(await signer.SignAsync(TextOf(ledger, seconds), cancellationToken))}";
    }

    /// <summary>
    /// True if the proof is for this ledger, is signed by one of the keys, and is dated within an hour of <paramref name="now"/>.
    /// </summary>
    public static bool Holds(string? proof, IEnumerable<VerifierKey> keys, LedgerName ledger, DateTimeOffset now) =>
        proof?.Split('.') is [var time, var signature]
        && long.TryParse(time, NumberStyles.None, CultureInfo.InvariantCulture, out var seconds)
        && Math.Abs(seconds - now.ToUnixTimeSeconds()) <= ValidSeconds && signature.Length % 2 == 0 && signature.All(char.IsAsciiHexDigit)
        && keys.Any(key => key.Verify(TextOf(ledger, seconds), Convert.FromHexString(signature)));

    // The text to sign. Its first line contains a space, which no log origin does, so the signature cannot be passed off as that of a
    // checkpoint or a key change.
    private static byte[] TextOf(LedgerName ledger, long seconds) => Encoding.UTF8.GetBytes($"synod checkpoints\n{ledger}\n{seconds}\n");
}
