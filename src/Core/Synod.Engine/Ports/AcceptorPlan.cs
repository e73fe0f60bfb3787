using System.Text.Json.Serialization;
using Synod.Consensus;

namespace Synod.Engine.Ports;

/// <summary>The number and the location of one acceptor of a store.</summary>
/// <param name="Number">The acceptor's number, from 1. The store never gives it to another acceptor.</param>
/// <param name="At">
/// The acceptor's directory, node or table service. Empty means the location that the store itself was opened with.
/// </param>
public sealed record AcceptorPlace(int Number, string At);

/// <summary>How far a change of the acceptors has come.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<ChangeStage>))]
public enum ChangeStage
{
    /// <summary>No change is under way.</summary>
    None,

    /// <summary>An operator has requested a change of the acceptors, and the new acceptors have been created.</summary>
    Wished,

    /// <summary>The service is copying the blocks to the new acceptors. The change of the acceptors can still be cancelled.</summary>
    Copying,

    /// <summary>Some chains may already have switched to the next set of acceptors, so the change can no longer be cancelled.</summary>
    Binding,
}

/// <summary>
/// A store's record of its acceptors: the current set, called the base set, and during a change the next set that will replace it
/// (docs/operate/acceptors.md). A change goes through the stages of <see cref="ChangeStage"/>, and each step writes a new revision of the
/// plan.
/// </summary>
/// <param name="Revision">The version of this record: 0 for the one that a store begins with, and one more with each write.</param>
/// <param name="Set">
/// The sequence number of the current set of acceptors, which rises with each completed change. A majority of the current set has every
/// block that an earlier set chose.
/// </param>
/// <param name="Acceptors">The base set, that is, the current acceptors, sorted by number.</param>
/// <param name="Highest">The highest number that an acceptor of the store has had.</param>
public sealed record AcceptorPlan(int Revision, int Set, IReadOnlyList<AcceptorPlace> Acceptors, int Highest)
{
    /// <summary>How far the change of the acceptors has come, if one is in progress.</summary>
    public ChangeStage Stage { get; init; }

    /// <summary>The acceptors that the store will have after the change in progress; empty if there is no change.</summary>
    public IReadOnlyList<AcceptorPlace> Next { get; init; } = [];

    /// <summary>
    /// The list of retired acceptors as it is serialized. It is null if the list can be derived from the acceptor numbers, or if an older
    /// version wrote this record.
    /// </summary>
    [JsonPropertyName("retired")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<AcceptorPlace>? NotedRetired { get; init; }

    /// <summary>
    /// The acceptors that were replaced or removed, or that belonged to a cancelled change. Their files may still exist, so they are listed
    /// until an operator calls <see cref="Forget"/>.
    /// </summary>
    [JsonIgnore]
    public IReadOnlyList<AcceptorPlace> Retired => NotedRetired ?? [.. RetiredNumbers.Select(number => new AcceptorPlace(number, ""))];

    /// <summary>
    /// The numbers of all former acceptors, which never vote again. This includes those that <see cref="Forget"/> has removed from
    /// <see cref="Retired"/>.
    /// </summary>
    [JsonIgnore]
    public IEnumerable<int> RetiredNumbers => Enumerable.Range(1, Highest).Where(number => Find(number) is null);

    /// <summary>The acceptors of the current set and of the next set, sorted by number.</summary>
    [JsonIgnore]
    public IReadOnlyList<AcceptorPlace> All => [.. Acceptors, .. Incoming];

    /// <summary>The acceptors that only the next set has.</summary>
    [JsonIgnore]
    public IReadOnlyList<AcceptorPlace> Incoming => [.. Next.Except(Acceptors)];

    /// <summary>
    /// The newest set of acceptors that any chain may be using: the next set once a change of the acceptors can no longer be cancelled, and
    /// otherwise the current set.
    /// </summary>
    [JsonIgnore]
    public IReadOnlyList<AcceptorPlace> Newest => Stage == ChangeStage.Binding ? Next : Acceptors;

    /// <summary>
    /// True if the fields of this record of the acceptors are consistent. Synod writes only consistent records, so false points to damage
    /// or a manual edit.
    /// </summary>
    [JsonIgnore]
    public bool IsPlausible => Revision >= Set && Set >= 0 && Highest <= ushort.MaxValue && IsSet(Acceptors) && Enum.IsDefined(Stage)
        && (Stage == ChangeStage.None ? Next.Count == 0 : IsSet(Next)) && All.DistinctBy(place => place.Number).Count() == All.Count
        && Retired.All(place => place?.Number > 0 && place.Number <= Highest && Find(place.Number) is null);

    internal string IsChanging => $"The acceptors are changing to {NumbersOf(Next)}. Wait until that is done, or cancel it.";

    /// <summary>Creates a store's first record of its acceptors, with one acceptor at each location, numbered from 1.</summary>
    public static AcceptorPlan First(IEnumerable<string> places)
    {
        AcceptorPlace[] all = [.. places.Select((at, i) => new AcceptorPlace(i + 1, at))];
        return new AcceptorPlan(0, 0, all, all.Length);
    }

    /// <summary>
    /// Creates a store's first record of its acceptors, with this many acceptors that are all at the store's own location.
    /// </summary>
    public static AcceptorPlan First(int count) => First(Enumerable.Repeat("", count));

    /// <summary>Finds an acceptor by its number in the current or the next set; null if neither set has it.</summary>
    public AcceptorPlace? Find(int number) => Acceptors.Concat(Next).FirstOrDefault(place => place.Number == number);

    /// <summary>
    /// Names an acceptor for messages: "Acceptor 2 of 3" while the acceptors are numbered from 1 without gaps, and otherwise "Acceptor 8".
    /// </summary>
    public string NameOf(int number) =>
        number <= Acceptors.Count && Acceptors[^1].Number == Acceptors.Count
            ? $"Acceptor {number} of {Acceptors.Count}"
            : $"Acceptor {number}";

    /// <summary>
    /// Requests a change of the acceptors, and returns the resulting revision of this record. The new acceptors get numbers that were never
    /// used.
    /// </summary>
    /// <param name="removed">The numbers of the acceptors to remove.</param>
    /// <param name="added">The locations of the acceptors to add.</param>
    /// <exception cref="AcceptorChangeException">
    /// A change is already in progress, or the request is invalid: for example, it would not leave 1, 3, 5 or 7 acceptors.
    /// </exception>
    public AcceptorPlan RequestChange(IReadOnlyCollection<int> removed, IReadOnlyList<string> added)
    {
        AcceptorPlace[] next =
        [
            .. Acceptors.Where(place => !removed.Contains(place.Number)),
            .. added.Select((at, i) => new AcceptorPlace(Highest + i + 1, at)),
        ];
        var fault = Stage != ChangeStage.None ? IsChanging
            : removed.Except(Acceptors.Select(place => place.Number)).ToArray() is [var unknown, ..]
                ? $"The store has no acceptor {unknown}. It has {NumbersOf(Acceptors)}."
            : !Quorum.IsValidSize(next.Length) ? $"That would leave {next.Length} acceptors. A store has 1, 3, 5 or 7."
            : removed.Count + added.Count == 0 ? "This request would not change the acceptors."
            : Highest + added.Count > ushort.MaxValue ? "The store has used up the numbers for acceptors. Restore a backup to a new one."
            : null;
        return fault is null
            ? this with { Revision = Revision + 1, Highest = Highest + added.Count, Stage = ChangeStage.Wished, Next = next }
            : throw new AcceptorChangeException(fault);
    }

    /// <summary>
    /// Cancels the change of the acceptors, and returns the resulting revision of this record. The acceptors that the change added are
    /// retired, and their numbers are never reused.
    /// </summary>
    /// <exception cref="AcceptorChangeException">No change is in progress, or it has gone too far to be cancelled.</exception>
    public AcceptorPlan Cancel() => Stage is ChangeStage.Wished or ChangeStage.Copying
        ? new AcceptorPlan(Revision + 1, Set, Acceptors, Highest).WithRetired(Retired.Concat(Incoming))
        : throw new AcceptorChangeException(Stage == ChangeStage.None
            ? "No change of the acceptors is under way."
            : $"It is too late to cancel: acceptors {NumbersOf(Next)} may have decided blocks. Wait until the change is done.");

    /// <summary>
    /// Moves the change of the acceptors on by one stage, and returns the resulting revision of this record. After the last stage, the next
    /// set of acceptors becomes the current set.
    /// </summary>
    public AcceptorPlan Advance() => Stage == ChangeStage.Binding
        ? new AcceptorPlan(Revision + 1, Set + 1, Next, Highest).WithRetired(Retired.Concat(Acceptors.Except(Next)))
        : this with { Revision = Revision + 1, Stage = Stage + 1 };

    /// <summary>
    /// Removes the given acceptors from the list of retired (former) acceptors, and returns the resulting revision of this record. It is
    /// for acceptors whose files an operator has destroyed.
    /// </summary>
    /// <exception cref="AcceptorChangeException">
    /// One of the numbers is not that of a retired acceptor, or a change is in progress.
    /// </exception>
    public AcceptorPlan Forget(IReadOnlyCollection<int> numbers) =>
        Stage != ChangeStage.None ? throw new AcceptorChangeException(IsChanging)
        : numbers.Except(Retired.Select(place => place.Number)).ToArray() is [var other, ..]
            ? throw new AcceptorChangeException($"The store has no retired acceptor {other}.")
        : (this with { Revision = Revision + 1, NotedRetired = null }).WithRetired(Retired.Where(place => !numbers.Contains(place.Number)));

    /// <summary>
    /// Gives acceptors new locations, and returns the resulting revision of this record. If a retired acceptor shared its location with one
    /// of them, it gets the new location too.
    /// </summary>
    /// <exception cref="AcceptorChangeException">
    /// One of the acceptors does not exist, or two acceptors would have the same location.
    /// </exception>
    public AcceptorPlan Rename(IReadOnlyList<AcceptorPlace> renamed)
    {
        var moves = renamed.ToLookup(
            place => Find(place.Number)?.At
                ?? throw new AcceptorChangeException($"The store has no acceptor {place.Number}. It has {NumbersOf(All)}."),
            place => place.At);
        var next = this with { Revision = Revision + 1, Acceptors = Move(Acceptors), Next = Move(Next), NotedRetired = null };
        return next.Acceptors.GroupBy(place => place.At).FirstOrDefault(one => one.Count() > 1) is { } twice
            ? throw new AcceptorChangeException(
                $"The acceptors {NumbersOf(twice)} would share one location, {twice.Key}. Give each its own.")
            : next.WithRetired(Move(Retired));

        AcceptorPlace[] Move(IEnumerable<AcceptorPlace> places) =>
            [.. places.Select(place => place with { At = moves[place.At].FirstOrDefault(place.At) })];
    }

    /// <summary>Formats the acceptors' numbers for a message, such as "1, 3, 4".</summary>
    public static string NumbersOf(IEnumerable<AcceptorPlace> places) => string.Join(", ", places.Select(place => place.Number));

    // The list of retired acceptors is stored only if it cannot be derived from the numbers, because older versions refuse a synod.json
    // that contains the list.
    private AcceptorPlan WithRetired(IEnumerable<AcceptorPlace> retired) =>
        retired.OrderBy(place => place.Number).ToArray() is var all && all.SequenceEqual(Retired) ? this : this with { NotedRetired = all };

    private bool IsSet(IReadOnlyList<AcceptorPlace> set) => Quorum.IsValidSize(set.Count) && set.All(place => place is not null)
        && set[^1].Number <= Highest && set.Select((place, i) => place.Number > (i == 0 ? 0 : set[i - 1].Number)).All(rises => rises);
}

/// <summary>The acceptors cannot be changed as asked, and nothing was changed. The message is for an operator.</summary>
public sealed class AcceptorChangeException(string message, Exception? inner = null) : Exception(message, inner);
