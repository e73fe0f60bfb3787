namespace Synod.Gateway;

/// <summary>A signed-in user of the application, as a caller of Synod (docs/guides/logins.md).</summary>
public sealed class SynodCaller
{
    /// <summary>Describes a user.</summary>
    /// <param name="subject">
    /// An id of the user that never changes and that no other user has, also in other tenants. The author id of the user's entries is
    /// derived from it, as from the subject of a token. It is not stored.
    /// </param>
    /// <param name="permissions">As for a key, such as <c>shop/write</c> or <c>read:sellers:*</c>. Without any, the user gets 403.</param>
    /// <exception cref="ArgumentException">The subject is empty, or a text is not a permission.</exception>
    public SynodCaller(string subject, params IEnumerable<string> permissions)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(subject);
        ArgumentNullException.ThrowIfNull(permissions);
        List<Permission> may = [];
        foreach (var text in permissions)
        {
            may.Add(Permission.TryParse(text, out var one, out var why) ? one : throw new ArgumentException(why, nameof(permissions)));
        }

        Caller = new Caller(subject, new ValueList<Permission>(may), CallerKind.User);
    }

    internal Caller Caller { get; }
}
