namespace Synod.Grains;

/// <summary>
/// The API key or signed-in user on whose behalf one of the application's grains runs (docs/guides/host.md, "Who may call your grains").
/// </summary>
public sealed class GrainCaller
{
    private static readonly AsyncLocal<GrainCaller?> CurrentCaller = new();

    internal GrainCaller(string name, bool isUser, string[] permissions, AuthorId author)
    {
        Name = name;
        IsUser = isUser;
        PermissionTexts = permissions;
        Author = author;
    }

    /// <summary>
    /// The caller that began the current chain of grain calls. It is null if none is known: in timers, reminders, events and
    /// <c>OnActivateAsync</c>, behind a route with <c>CallGrainsAsApplication</c>, and for a client app of a store without keys.
    /// </summary>
    /// <remarks>Only silos set it. It is not part of Orleans' request context, so streams do not carry it.</remarks>
    public static GrainCaller? Current => CurrentCaller.Value;

    /// <summary>The name of the API key, or the subject of the user. It is empty if the application does not describe the user.</summary>
    public string Name { get; }

    /// <summary>True for a user of the application's login, and false for an API key. A user may have the name of a key.</summary>
    public bool IsUser { get; }

    /// <summary>The caller's permissions, such as <c>tenant-1/call</c>.</summary>
    public IReadOnlyList<string> Permissions => Array.AsReadOnly(PermissionTexts);

    /// <summary>The author id of the entries that are written on the caller's behalf.</summary>
    public AuthorId Author { get; }

    /// <summary>
    /// A user who is anonymous, or whom the application's function does not describe. Without a caller, a grain would take the call for one
    /// of the application's own.
    /// </summary>
    internal static GrainCaller UnknownUser { get; } = new("", isUser: true, [], AuthorId.None);

    internal string[] PermissionTexts { get; }

    /// <summary>
    /// True if one of the caller's permissions includes this one. For example, <c>write</c> includes <c>shop/read:sellers:7</c>.
    /// </summary>
    /// <exception cref="ArgumentException">The text is not a permission.</exception>
    public bool May(string permission)
    {
        var wanted = Parse(permission);
        return PermissionTexts.Any(own => Parse(own).Includes(wanted));
    }

    /// <inheritdoc/>
    public override string ToString() => IsUser ? $"user '{Name}'" : $"key '{Name}'";

    internal static GrainCaller OfKey(string name, IEnumerable<Permission> may, AuthorId author) =>
        new(name, isUser: false, TextsOf(may), author);

    internal static GrainCaller OfUser(string subject, IEnumerable<Permission> may, AuthorId author) =>
        new(subject, isUser: true, TextsOf(may), author);

    /// <summary>Makes a caller the current one, and the author of entries, until the calling async method returns.</summary>
    internal static void Begin(GrainCaller? caller)
    {
        CurrentCaller.Value = caller;
        Authorship.Current = caller?.Author ?? AuthorId.None;
    }

    private static string[] TextsOf(IEnumerable<Permission> may) => [.. may.Select(permission => permission.ToString())];

    private static Permission Parse(string permission) =>
        Permission.TryParse(permission, out var parsed, out var why) ? parsed : throw new ArgumentException(why, nameof(permission));
}
