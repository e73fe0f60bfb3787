using System.Collections.Concurrent;

namespace Synod.Import;

/// <summary>
/// Finds the lines of a file that a ledger has under other ids. A line is compared with the postings that have its account, day and amount,
/// and whose id belongs to no line of the file. Each such posting matches at most one line.
/// </summary>
/// <param name="map">The mapping.</param>
/// <param name="file">The file. It is read a second time, for all its ids, when the first such posting is found.</param>
/// <param name="scratch">Room for the ids.</param>
/// <param name="allowsSimilar">True to let lines in that would be refused.</param>
internal sealed class Overlap(ImportMap map, MappedFile file, ILedgerLines ledger, ScratchFiles scratch, bool allowsSimilar)
{
    /// <summary>The problem of a line that may be in the ledger already.</summary>
    public const string Similar = "similar-transaction";

    /// <summary>Keeps the time linear where many lines of a day have one amount.</summary>
    public const int MaxCompared = 32;

    private readonly BookedLines _booked = new(ledger, file.Calendar);
    private readonly ConcurrentDictionary<TransactionId, Metadata?> _standing = [];

    // For each day on which the file and the ledger surely share a line, one such transaction.
    private readonly SortedList<DateOnly, TransactionId> _shared = [];

    // The postings that the lines of the last batch have by their ids.
    private readonly Dictionary<TransactionId, BookedLine> _claimed = [];
    private LineIds? _ids;

    private enum Verdict
    {
        Same,
        Doubtful,
        Different,
    }

    /// <summary>The advice for a line that is no duplicate after all.</summary>
    public static string Overrule => Wording.Of(cli: "import with --allow-similar", form: "confirm that the lines are not duplicates");

    /// <summary>Reads a file's transactions once more, with equal lines numbered, and adds their ids to a table.</summary>
    public static async IAsyncEnumerable<MappedRow> ReadAgainAsync(ImportMap map, MappedFile file, LineIds ids)
    {
        await using var again = file.Again();
        while (await again.ReadAsync() is { } row)
        {
            if (row.Transaction is { Id: var id })
            {
                if (ids.Count(id) is > 1 and var number && map.Id.NumbersEqualLines)
                {
                    row = row.Under(LineId.Numbered(id, number));
                    ids.Count(row.Transaction!.Id);
                }

                yield return row;
            }
        }
    }

    /// <inheritdoc cref="BookedLines.Opened"/>
    public void Opened(AccountId account) => _booked.Opened(account);

    /// <summary>The posting that a line of the last batch has by its id, and that was not undone on its day; null for none.</summary>
    public BookedLine? PostingOf(MappedRow row) => _claimed.GetValueOrDefault(row.Transaction!.Id);

    /// <summary>The ids of all lines of the file.</summary>
    public async ValueTask<LineIds> IdsAsync() => _ids ??= await ReadIdsAsync();

    /// <summary>The lines of a batch that are to be sent. The others are counted as already there, or as refused.</summary>
    public async Task<IReadOnlyList<MappedRow>> SiftAsync(IReadOnlyList<MappedRow> rows, ImportTally tally)
    {
        _claimed.Clear();
        if (map.EffectiveAt is null || !await _booked.ReadAsync(rows))
        {
            return rows;
        }

        var unknown = rows.Where(row => !Claim(row)).ToArray();
        var settled = new HashSet<MappedRow>(ReferenceEqualityComparer.Instance);
        _standing.Clear();
        await Parallel.ForEachAsync(await FirstStrangersAsync(unknown), BookedLines.Reads, async (id, _) => await StandingAsync(id));

        // Lines whose texts match a posting claim their postings first.
        foreach (var isSure in map.Id.IsByTexts ? [true, false] : (bool[])[false])
        {
            foreach (var row in unknown.Where(row => !settled.Contains(row)))
            {
                if (await DecideAsync(row, isSure, tally))
                {
                    settled.Add(row);
                }
            }
        }

        return settled.Count == 0 ? rows : [.. rows.Where(row => !settled.Contains(row))];
    }

    /// <inheritdoc cref="IImportTarget.LeaveOutAsync"/>
    public async Task LeaveOutAsync(IReadOnlyList<MappedRow> rows, ImportTally tally)
    {
        var mayBeBooked = map.EffectiveAt is not null && await _booked.ReadAsync([.. rows.Select(row => row.Withdrawn!)]);
        foreach (var row in rows)
        {
            var strangers = mayBeBooked ? await StrangersAsync(row.Withdrawn!) : [];
            if (strangers.Find(line => IsIdOf(row.Withdrawn!, _booked.LineIdOf(line))) is { } booked)
            {
                _booked.PassOver(row.Withdrawn!.Account, booked);
                tally.Refuse(row, "taken-back",
                    $"{row.Problem}, but an earlier file imported it as {booked.Id}: reverse that transaction by hand");
            }
            else
            {
                tally.Ignore(row);
            }
        }
    }

    private bool IsIdOf(MappedRow row, TransactionId id) =>
        id == row.Transaction!.Id || (map.Id.NumbersEqualLines && id.Value.StartsWith($"{row.Transaction.Id}-", StringComparison.Ordinal));

    private bool Claim(MappedRow row) => _booked.Claim(row) is { } line && Share(row, _claimed[row.Transaction!.Id] = line);

    private bool Share(MappedRow row, BookedLine? line)
    {
        if (line is not null)
        {
            _shared.TryAdd(_booked.DayOf(row), line.Id);
        }

        return line is not null;
    }

    private async Task<bool> DecideAsync(MappedRow row, bool isSure, ImportTally tally)
    {
        foreach (var line in await StrangersAsync(row))
        {
            var verdict = await JudgeAsync(row, line, _standing[line.Id]!, isSure);
            if (verdict == Verdict.Same)
            {
                Share(row, isSure ? line : null);
                tally.Done(isNew: false);
            }
            else if (verdict == Verdict.Doubtful && !isSure && !allowsSimilar)
            {
                tally.Refuse(
                    row, Similar,
                    $"{line.Id} has the same account, date and amount, and may be this line: if it is not, {Overrule}");
            }
            else
            {
                continue;
            }

            _booked.PassOver(row.Account, line);
            return true;
        }

        return false;
    }

    private async Task<Verdict> JudgeAsync(MappedRow row, BookedLine line, Metadata metadata, bool isSure)
    {
        var own = row.Transaction!;
        if (!map.Id.HasFormOf(own.Id, line.Id))
        {
            return Verdict.Doubtful;
        }

        // The keys of the metadata are the names of the columns.
        var keys = KeysOf(metadata);
        var ownKeys = KeysOf(own.Metadata);
        var isSameLayout = keys.IsSubsetOf(map.Metadata.Keys) ? keys.Count > 0 || ownKeys.Count == 0 || !map.Id.IsByTexts
            : ownKeys.Count > 0 && ownKeys.IsSubsetOf(keys);
        if (!map.Id.IsByTexts || HasOtherTime(own.EffectiveAt!.Value, line.EffectiveAt))
        {
            return isSameLayout ? Verdict.Different : Verdict.Doubtful;
        }

        var values = metadata.Pairs.Where(pair => keys.Contains(pair.Key)).Select(pair => pair.Value).ToArray();
        var others = row.Texts.Where(text => !values.Any(value => LineTexts.AreAlike(text, value))).ToArray();
        var hasTextsAlike = others.Length == 0 || values.Length == 0 || (!isSameLayout && others.Length < row.Texts.Length);
        return hasTextsAlike || (!isSure && await CoversDayAsync(_booked.DayOf(row), metadata)) ? Verdict.Same
            : isSameLayout && others.Any(text => text.Any(char.IsAsciiDigit) && !text.Contains(' ')) ? Verdict.Different
            : Verdict.Doubtful;
    }

    private static HashSet<string> KeysOf(Metadata metadata) =>
        [.. metadata.Pairs.Select(p => p.Key).Where(k => !ImportedLine.DescribesFile(k))];

    // Spreadsheets drop the seconds, and some layouts the whole time.
    private bool HasOtherTime(Timestamp one, Timestamp other)
    {
        var first = file.Calendar.ToLocal(one).TimeOfDay;
        var second = file.Calendar.ToLocal(other).TimeOfDay;
        return first != TimeSpan.Zero && second != TimeSpan.Zero && (int)first.TotalMinutes != (int)second.TotalMinutes;
    }

    // True if the posting's file also shares a line of another day with this file. Two such downloads cannot each have a line of this day
    // that the other lacks.
    private async Task<bool> CoversDayAsync(DateOnly day, Metadata metadata)
    {
        var nearest = _shared.Where(s => s.Key < day).TakeLast(1).Concat(_shared.Where(s => s.Key > day).Take(1));
        foreach (var (_, id) in nearest.ToArray())
        {
            if (ImportedLine.FileOf(metadata) is { } earlier && ImportedLine.FileOf(await StandingAsync(id)) == earlier)
            {
                return true;
            }
        }

        return false;
    }

    // The postings that most lines will be compared with, so that they can be read side by side.
    private async Task<HashSet<TransactionId>> FirstStrangersAsync(MappedRow[] rows)
    {
        var found = new HashSet<TransactionId>();
        foreach (var line in rows.SelectMany(row => _booked.Alike(row, MaxCompared)))
        {
            if (!(await IdsAsync()).Has(_booked.LineIdOf(line)))
            {
                found.Add(line.Id);
            }
        }

        return found;
    }

    // The similar postings that are not reversed and belong to no line of the file.
    private async Task<List<BookedLine>> StrangersAsync(MappedRow row)
    {
        while (true)
        {
            var alike = _booked.Alike(row, MaxCompared);
            var strangers = new List<BookedLine>();
            foreach (var line in alike)
            {
                if ((await IdsAsync()).Has(_booked.LineIdOf(line)) || await StandingAsync(line.Id) is null)
                {
                    _booked.PassOver(row.Account, line);
                }
                else
                {
                    strangers.Add(line);
                }
            }

            if (strangers.Count == alike.Length)
            {
                return strangers;
            }
        }
    }

    private async Task<Metadata?> StandingAsync(TransactionId id) =>
        _standing.TryGetValue(id, out var metadata) ? metadata : _standing[id] = await ledger.FindStandingAsync(id);

    private async Task<LineIds> ReadIdsAsync()
    {
        var ids = new LineIds(scratch);
        await ReadAgainAsync(map, file, ids).LongCountAsync();
        return ids;
    }
}
