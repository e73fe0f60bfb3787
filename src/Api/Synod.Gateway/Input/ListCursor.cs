using System.Buffers.Binary;
using System.Buffers.Text;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Synod.Proofs;

namespace Synod.Gateway;

/// <summary>
/// Writes and reads the cursors of a list. A cursor is a position in the list, after a checksum over the position, the ledger and the
/// list's filters. So a cursor of another ledger or other filters is refused, and does not start at an arbitrary position.
/// </summary>
/// <param name="list">Identifies the list, including its filters.</param>
/// <param name="timeline">For pages, the ledger's timeline: their cursors end with it. Null for positions that have their own.</param>
/// <param name="stamp">For pages, the ledger's stamp, which their cursors have after the checksum. Positions have their own.</param>
internal sealed class ListCursor(LedgerName ledger, string list, Timeline? timeline = null, LedgerStamp stamp = default)
{
    private const int CheckBytes = 4;

    // Hashed into the checksum of a cursor that has a stamp, which tells it from one that has none.
    private const string Stamped = "stamped\n";

    /// <summary>The cursor of a position in a tree, with the block as of which the list is read.</summary>
    public string Write(ulong position, ulong? height)
    {
        Span<byte> place = stackalloc byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64BigEndian(place, position);
        return Encode([.. place, .. height is { } block ? BytesOf([block]) : []]);
    }

    /// <summary>The cursor of a place in the chains, with the blocks as of which the list is read.</summary>
    public string Write(ChainPlace place, IEnumerable<ulong>? heights)
    {
        Span<byte> bytes = stackalloc byte[CursorContent.PlaceBytes];
        BinaryPrimitives.WriteInt64BigEndian(bytes, place.Time.Microseconds);
        BinaryPrimitives.WriteInt32BigEndian(bytes[sizeof(ulong)..], place.Shard);
        BinaryPrimitives.WriteUInt64BigEndian(bytes[(sizeof(ulong) + sizeof(int))..], place.Index);
        return Encode([.. bytes, .. BytesOf(heights ?? [])]);
    }

    /// <summary>
    /// The cursor of an account, with the blocks as of which the list is read. A zero byte, which no id has, separates the two.
    /// </summary>
    public string Write(AccountId account, IEnumerable<ulong>? heights) => Encode([.. account.AsSpan(), 0, .. BytesOf(heights ?? [])]);

    /// <summary>The cursor of a place in a list of grants. Spaces, which no id has, separate its fields.</summary>
    public string Write(GrantPlace place) => Encode(Encoding.ASCII.GetBytes(
        string.Create(CultureInfo.InvariantCulture, $"{place.ExpiresAt.Microseconds} {place.Account} {place.Transaction} {place.Rank}")));

    /// <summary>The cursor of a position in the tree of each shard.</summary>
    public string Write(IEnumerable<ulong> positions) => Encode(BytesOf(positions));

    /// <summary>The cursor of a position in or after a page of events. It names the page's ledger, so another store refuses it.</summary>
    public string Write(IReadOnlyList<ulong> positions, EventPage page) => Write(LedgerStamp.Of(page).Bind(positions));

    /// <summary>Reads a cursor; null if it is damaged, or of another list.</summary>
    /// <param name="decode">One of the methods of <see cref="CursorContent"/>.</param>
    /// <exception cref="HistoryLostException">It is of another store or timeline.</exception>
    public T? Read<T>(string text, Func<byte[], T?> decode)
        where T : struct => ContentOf(text) is { } content ? decode(content) : null;

    /// <summary>Reads the cursor of a position in the tree of each shard; null if it is damaged, or of another list.</summary>
    public IReadOnlyList<ulong>? ReadPositions(string text) => ContentOf(text) is { } content ? CursorContent.NumbersOf(content) : null;

    /// <summary>Reads a plain position, which versions before 2.0 gave as the cursor of a statement; false if it is none.</summary>
    /// <exception cref="HistoryLostException">It is of another timeline.</exception>
    public bool TryReadWhole(string text, out ulong position)
    {
        var (bare, its) = Unmark(text);
        return PathInput.TryParseWhole(bare, out position) && IsOwn(its);
    }

    /// <summary>Waits for a read of events. If their history was lost, the problem has the cursor at which to go on.</summary>
    public async Task<T> NameLossAsync<T>(Task<T> read)
    {
        try
        {
            return await read;
        }
        catch (HistoryLostException e) when (e.After is { } positions)
        {
            var after = Write(positions);
            throw new ProblemException(
                new Problem(
                    ProblemType.HistoryLost,
                    $"{e.Message} Undo the events that you handled after the cursor {after}, and continue from there.")
                {
                    After = after,
                });
        }
    }

    private static (string Bare, Timeline Timeline) Unmark(string text) =>
        text.Split('.') is [var bare, var id] && Timeline.FromId(id) is { IsFirst: false } its ? (bare, its) : (text, Timeline.First);

    // The bytes after the checksum; null if that does not fit.
    private byte[]? ContentOf(string text)
    {
        var (bare, its) = timeline is null ? (text, default) : Unmark(text);
        var bytes = Base64Url.IsValid(bare) ? Base64Url.DecodeFromChars(bare) : [];
        var content = bytes.Length > CheckBytes ? bytes[CheckBytes..] : [];
        if (timeline is not null && content.Length > sizeof(ulong) && Check(Stamped, content).SequenceEqual(bytes.AsSpan(0, CheckBytes)))
        {
            return IsOwn(BinaryPrimitives.ReadUInt64BigEndian(content)) && IsOwn(its) ? content[sizeof(ulong)..] : null;
        }

        return content.Length > 0 && Check("", content).SequenceEqual(bytes.AsSpan(0, CheckBytes)) && IsOwn(its) ? content : null;
    }

    private bool IsOwn(ulong stampValue) => stamp.Refuses(stampValue)
        ? throw new HistoryLostException("The cursor is from another store. Start again with the first page.")
        : true;

    private bool IsOwn(Timeline its) => its == timeline.GetValueOrDefault()
        ? true
        : throw new HistoryLostException(
            $"The cursor belongs to {its}, and the ledger is now in {timeline}. Start again with the first page.");

    private string Encode(ReadOnlySpan<byte> place)
    {
        if (timeline is not { } ofPages)
        {
            return Base64Url.EncodeToString([.. Check("", place), .. place]);
        }

        byte[] content = [.. new byte[sizeof(ulong)], .. place];
        BinaryPrimitives.WriteUInt64BigEndian(content, stamp.Value);
        return ofPages.Mark(Base64Url.EncodeToString([.. Check(Stamped, content), .. content]));
    }

    private static byte[] BytesOf(IEnumerable<ulong> numbers)
    {
        using var bytes = new MemoryStream();
        using var writer = new BinaryWriter(bytes);
        foreach (var number in numbers)
        {
            writer.Write7BitEncodedInt64((long)number);
        }

        return bytes.ToArray();
    }

    private byte[] Check(string kind, ReadOnlySpan<byte> place) =>
        SHA256.HashData([.. Encoding.UTF8.GetBytes($"{kind}{ledger}\n{list}\n"), .. place])[..CheckBytes];
}

/// <summary>The cursors of an account's statement.</summary>
/// <param name="order">The order, one of <see cref="ListOrders"/>.</param>
/// <param name="timeline">The ledger's timeline.</param>
/// <param name="stamp">The ledger's stamp.</param>
internal sealed class StatementCursor(LedgerName ledger, AccountId account, string order, Timeline timeline, LedgerStamp stamp)
{
    private readonly ListCursor _cursors = new(ledger, $"entries {order} {account}", timeline, stamp);

    /// <summary>The cursor of the next page; null at the end.</summary>
    public string? After(StatementPage page) =>
        StatementPosition.After(page) is not { } place ? null

        // With the newest first, new entries sort before the first page, so the cursor needs no height.
        : _cursors.Write(place.Position, order == ListOrders.NewestFirst ? null : place.Height);

    /// <summary>Reads a cursor; false if it is damaged, or of another statement.</summary>
    public bool TryRead(string? text, out StatementPosition place)
    {
        var isNewestFirst = order == ListOrders.NewestFirst;
        if (isNewestFirst && _cursors.TryReadWhole(text ?? "", out var position))
        {
            place = new StatementPosition(position, Height: null);
            return true;
        }

        var read = _cursors.Read<StatementPosition>(
            text ?? "", isNewestFirst ? CursorContent.BarePositionOf : CursorContent.StatementPositionOf);
        place = read.GetValueOrDefault();
        return read is not null;
    }
}

/// <summary>Where a page of a statement begins.</summary>
/// <param name="Position">The <see cref="StatementPage.Next"/> of the page before.</param>
/// <param name="Height">The block as of which the previous page was read; null if the cursor has none.</param>
internal readonly record struct StatementPosition(ulong Position, ulong? Height)
{
    /// <summary>The place after a page; null at the end.</summary>
    public static StatementPosition? After(StatementPage page) =>
        page.Next is { } next ? new StatementPosition(next, page.Seen.Height) : null;
}

/// <summary>The orders in which lists are read, as the API spells them.</summary>
internal static class ListOrders
{
    /// <summary>The newest entry first.</summary>
    public const string NewestFirst = "desc";

    /// <summary>The oldest entry first.</summary>
    public const string OldestFirst = "asc";

    /// <summary>Only postings, the newest effective date first.</summary>
    public const string NewestDateFirst = "effective";

    /// <summary>The orders of an account's statement.</summary>
    public static IReadOnlyList<string> OfStatements { get; } = [NewestFirst, OldestFirst, NewestDateFirst];

    /// <summary>The orders of a list of transactions.</summary>
    public static IReadOnlyList<string> OfTransactions { get; } = [NewestFirst, NewestDateFirst];
}

/// <summary>
/// Encodes as text how much of a ledger's chains a read of the past has included. The same text reproduces the same answer.
/// </summary>
internal static class KnownText
{
    private const int Numbers = 3;

    public static string Write(LedgerName ledger, LedgerStamp stamp, IReadOnlyList<ShardCut> known)
    {
        var numbers = known.SelectMany(cut => new ShardPosition[]
        {
            new(cut.Size, default), new(cut.Size - cut.First, default), new(cut.Last - cut.Size, cut.Timeline),
        });
        return CursorOf(ledger).Write(stamp.Bind(ShardPositions.Join([.. numbers])));
    }

    /// <summary>Checks that a text was not written for a ledger of the same name in another store.</summary>
    /// <exception cref="HistoryLostException">It was.</exception>
    public static void RequireOwn(LedgerName ledger, LedgerStamp stamp, string text)
    {
        if (stamp.Refuses(CursorOf(ledger).ReadPositions(text) ?? []))
        {
            throw new HistoryLostException("The value of 'known' is from another store. Start again without it.");
        }
    }

    /// <summary>Parses the output of <see cref="Write"/> for the same ledger; null for any other text.</summary>
    public static IReadOnlyList<ShardCut>? Find(LedgerName ledger, string text)
    {
        var numbers = ShardPositions.Split(CursorOf(ledger).ReadPositions(text) ?? []);
        if (numbers.Length == 0 || numbers.Length % Numbers != 0)
        {
            return null;
        }

        ShardCut[] cuts = [.. numbers.Chunk(Numbers).Select(cut => CutOf(cut[0].Entries, cut[1].Entries, cut[2]))];

        // Every chain has an entry. The order fails if a sum or a difference has wrapped around.
        return cuts.All(cut => cut.Size > 0 && cut.First <= cut.Size && cut.Size <= cut.Last) ? cuts : null;
    }

    private static ShardCut CutOf(ulong size, ulong before, ShardPosition after) =>
        new(size - before, size, size + after.Entries) { Timeline = after.Timeline };

    private static ListCursor CursorOf(LedgerName ledger) => new(ledger, "known");
}
