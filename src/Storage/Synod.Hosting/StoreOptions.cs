using Synod.Engine.Ports;

namespace Synod.Hosting;

/// <summary>The choices at the creation of a store, the same for every kind of store.</summary>
public static class StoreOptions
{
    /// <summary>The default number of acceptors. More would not help on one disk, since they would fail with it.</summary>
    public const int DefaultAcceptors = 1;

    /// <summary>The largest size that an acceptor set may have.</summary>
    public const int MaxAcceptors = 7;

    /// <summary>The beginning of every <see cref="DefaultOrigin"/>.</summary>
    public const string DefaultOriginPrefix = "synod/";

    /// <summary>How a store on nodes or tables gets a new timeline, as the end of a sentence.</summary>
    public const string RestoreAfterLoss = "run 'synod backup' on this one, and 'synod restore --replace --after-loss' into a new place";

    private const string MustExistRule = "--must-exist (MustExist in .NET) forbids creating one";
    private const string SuccessorRule = "A new store would forget its revoked keys, and could sign a second history";

    private const string LastingRule = "Synod creates none there";

    // An origin is `<prefix>/<ledger>/<shard>` and has at most 255 bytes in an entry (docs/reference/formats.md, "Entry").
    private const int MaxOriginLength = 255 - 1 - 63 - 1 - 3;

    /// <summary>True for the sizes that an acceptor set may have.</summary>
    public static bool IsSetSize(int acceptors) => acceptors is 1 or 3 or 5 or MaxAcceptors;

    /// <summary>True if a text can begin the name of a key in a signed note: C2SP leaves out white space and the plus sign.</summary>
    public static bool IsOrigin(string text) =>
        text is { Length: > 0 and <= MaxOriginLength } && text.All(c => c is > ' ' and <= '~' and not '+') && !text.EndsWith('/');

    /// <summary>True for the id of a timeline, and for null, which stands for the first.</summary>
    public static bool IsTimeline(string? id) => Proofs.Timeline.FromId(id).Id == id;

    /// <summary>The origin of a store whose creator does not choose one.</summary>
    /// <param name="storeId">The store's id: 32 hex digits.</param>
    public static string DefaultOrigin(string storeId)
    {
        return DefaultOriginPrefix + storeId[..12];
    }

    /// <summary>An error message if the options are invalid; otherwise null.</summary>
    public static string? Problem(int? acceptors, string? origin) =>
        acceptors is { } count && !IsSetSize(count)
            ? $"A store must have 1, 3, 5 or 7 acceptors, not {count}."
        : origin is not null && !IsOrigin(origin)
            ? $"'{origin}' cannot be an origin: it must be 1 to {MaxOriginLength} visible ASCII characters without '+', and must not end "
                + "in '/'."
        : null;

    /// <summary>The error message of <c>--must-exist</c>.</summary>
    public static string Missing(string place) =>
        $"There is no store in '{place}', and {MustExistRule}. "
        + "Correct the location, bring the store back, or run 'synod restore'. For a first start, leave the option out.";

    /// <summary>The refusal to create a store in the place of one that is remembered.</summary>
    /// <param name="place">Where the store would be.</param>
    /// <param name="earlier">All memories of an earlier store.</param>
    /// <param name="otherBooks">How to get a second store beside that one, as the end of a sentence.</param>
    public static string Lost(string place, IReadOnlyList<RememberedStore> earlier, string otherBooks) =>
        $"There is no store in '{place}', but {string.Join(", and ", earlier)}. {SuccessorRule}. "
        + $"For other books, {otherBooks}, since each store needs a signing key of its own. "
        + "Mount the volume, or correct the location, to get the same books. "
        + "If the store is lost, run 'synod restore --replace --after-loss' with its backup. If it is gone, and you need none of its "
        + $"books and receipts, delete {string.Join(" and ", earlier.Select(one => $"'{one.Memory}'"))} to begin anew.";

    /// <summary>The refusal to create a deployed application's store at a relative path.</summary>
    public static string Relative(string path) =>
        $"There is no store in '{Path.GetFullPath(path)}'. Outside Development, {LastingRule}, because '{path}' is a relative path, "
        + "and the next release or another working directory would begin with empty books. "
        + "Set the option Data to the absolute path of a directory that outlasts deployments. "
        + "AddSynodLedger() without an argument reads it from Synod:Data. On a developer's machine, set DOTNET_ENVIRONMENT=Development.";

    /// <summary>The refusal to create a store that would be lost with its container; null if the directory lasts or is temporary.</summary>
    /// <param name="directory">Its full path.</param>
    public static string? FindMissingVolume(string directory) => Volumes.IsLostWithContainer(directory) && !Volumes.IsTemporary(directory)
        ? $"There is no store in '{directory}'. {LastingRule}, because it is on no volume, and would be lost with this container. "
            + $"Mount a volume at '{directory}'. For books that you will throw away, name a data directory in '{Path.GetTempPath()}'."
        : null;

    /// <summary>The refusal to create a store whose loss no later start would notice.</summary>
    /// <param name="place">Where the store would be.</param>
    /// <param name="memory">The folder that cannot remember it; null if there is none.</param>
    public static string Unremembered(string place, string? memory) =>
        $"There is no store in '{place}'. {LastingRule}, because it cannot tell a first start from a lost store: "
        + (memory is null ? "the user has no state folder for its memory. " : $"its memory '{memory}' is read-only or does not last. ")
        + "Mount the volume if the store exists. For a first start, pass --create once (Create in .NET), "
        + "or set XDG_STATE_HOME to a lasting, writable folder outside the store.";

    /// <summary>True if a start has failed because it may not create a store, whatever the exception's type.</summary>
    public static bool IsMissing(Exception refusal) =>
        new[] { MustExistRule, SuccessorRule, LastingRule }.Any(rule => refusal.Message.Contains(rule, StringComparison.Ordinal));

    /// <summary>How these options differ from what a store was created with, in a sentence; null if they do not.</summary>
    /// <param name="store">The store's place.</param>
    /// <param name="has">The options that the store was created with.</param>
    /// <param name="acceptors">The requested number; null to accept the store's.</param>
    /// <param name="origin">The requested origin; null to accept the store's.</param>
    public static string? Difference(string store, (int Acceptors, string Origin) has, int? acceptors, string? origin) =>
        acceptors is { } count && count != has.Acceptors
            ? $"The store in '{store}' has {Count(has.Acceptors)}; {count} were asked for. "
                + "To change the acceptors of an existing store, use 'synod acceptors'."
        : origin is not null && origin != has.Origin
            ? $"The store in '{store}' has the origin '{has.Origin}'; '{origin}' was asked for. "
                + "The origin is part of every checkpoint, and cannot change."
        : null;

    /// <summary>
    /// The number of acceptors to compare the option with: the current one, or the original one if the option equals that. So the command
    /// line that created the store still starts it after its acceptors have changed.
    /// </summary>
    /// <param name="first">How many acceptors the store began with.</param>
    /// <param name="asked">The option; null if it is not given.</param>
    public static int CountToCompare(int first, AcceptorPlan plan, int? asked)
    {
        return asked == first ? first : plan.Acceptors.Count;
    }

    /// <summary>"1 acceptor", "3 acceptors".</summary>
    public static string Count(int acceptors) => acceptors == 1 ? "1 acceptor" : $"{acceptors} acceptors";
}

/// <summary>The rules for a store's service id. Orleans prefixes the key of every vote with its cluster's service id.</summary>
public static class ServiceIds
{
    /// <summary>The service id of a store whose creator does not choose one.</summary>
    public const string Default = "synod";

    private const int MaxLength = 63;

    /// <summary>
    /// True if a text is a valid service id. An underscore is the separator in keys, and Orleans replaces characters that keys cannot have.
    /// </summary>
    public static bool IsOne(string text) =>
        text is { Length: > 0 and <= MaxLength } && text.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '.');

    /// <summary>An error message if the service id is invalid; otherwise null.</summary>
    public static string? Problem(string? serviceId) => serviceId is null || IsOne(serviceId) ? null
        : $"'{serviceId}' cannot be a service id: it must be 1 to {MaxLength} ASCII letters, digits, '-' and '.'.";

    /// <summary>An error message if the requested service id differs from the store's; otherwise null.</summary>
    public static string? Difference(string store, string has, string? asked) => asked is null || asked == has ? null
        : $"The store in '{store}' has the service id '{has}'; '{asked}' was asked for. "
            + "It is part of the key of every vote and never changes; another service needs tables of its own.";
}
