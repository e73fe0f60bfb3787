using System.Security.Cryptography;
using System.Text;
using Synod.Engine.Ports;

namespace Synod.Engine.Access;

/// <content>The author ids of callers without a key: the subjects of tokens, and the users of an application.</content>
public sealed partial class AccessControl
{
    private ICheckpointSigner? _signer;
    private byte[]? _secret;

    /// <summary>Sets the signing key from which the author ids of token subjects are derived: see <see cref="AuthorOf"/>.</summary>
    public void KnowAuthorsBy(ICheckpointSigner signer)
    {
        ArgumentNullException.ThrowIfNull(signer);
        _signer = signer;
        _secret = signer.SecretFor(SigningKeys.AuthorsPurpose);
    }

    /// <summary>
    /// The author id of a token's subject. It is derived from the subject, which is not stored, and a secret of the service. Without the
    /// secret, neither id nor subject can be computed from the other.
    /// </summary>
    public AuthorId AuthorOf(string subject) => _secret is null ? AuthorId.None : Derive(_secret, subject);

    /// <summary>
    /// Returns a subject's author id like <see cref="AuthorOf"/>, but derives it from the key that <paramref name="signer"/> uses now.
    /// </summary>
    public static AuthorId AuthorOfUser(ICheckpointSigner signer, string subject)
    {
        ArgumentNullException.ThrowIfNull(signer);
        return Derive(signer.SecretFor(SigningKeys.AuthorsPurpose), subject);
    }

    /// <summary>
    /// Returns all author ids that a subject has or had: one for each signing key in the key file, also a forgotten one. The list is
    /// empty until <see cref="KnowAuthorsBy"/> has been called.
    /// </summary>
    public IReadOnlyList<AuthorId> AuthorsOfSubject(string subject)
    {
        if (_signer is null || _secret is null)
        {
            return [];
        }

        // Include the secret from this process's start. Tokens still get their ids from it, even if its signing key has been deleted since.
        return [.. _signer.Keys.AuthorSecrets.Append(_secret).Select(secret => Derive(secret, subject)).Distinct()];
    }

    private static AuthorId Derive(byte[] secret, string subject) =>
        AuthorId.Of(HMACSHA256.HashData(secret, Encoding.UTF8.GetBytes(subject)));
}
