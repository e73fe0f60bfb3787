using System.IO.Compression;
using System.Text;
using Synod.Hosting;
using Synod.Silo;

namespace Synod.Cli;

/// <summary>
/// The parts of a <see cref="GrainCopy"/> in a temporary folder. A backup reads them before the ledgers and uploads them afterwards, and a
/// restore checks all of them before it writes a row.
/// </summary>
internal sealed class GrainSpool : IDisposable
{
    private const string State = "state ";
    private const string Reminder = "reminder ";
    private const int PartCharacters = 16 << 20;

    private readonly DirectoryInfo _folder;
    private readonly StringBuilder _lines = new();
    private int _parts;

    /// <exception cref="GrainStateException">The temporary folder cannot be used.</exception>
    public GrainSpool()
    {
        try
        {
            _folder = Directory.CreateTempSubdirectory("synod-grains-");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw NoRoom(e);
        }
    }

    public long States { get; private set; }

    public long Reminders { get; private set; }

    /// <summary>The finished parts, as a backup stores them.</summary>
    public IEnumerable<byte[]> Parts => Enumerable.Range(0, _parts).Select(number => SharedFile.ReadAllBytes(PathOf(number)));

    /// <summary>The rows of the finished parts.</summary>
    public IEnumerable<GrainRow> Rows => Parts.SelectMany(Decode);

    public void Add(GrainRow row)
    {
        States += row.IsReminder ? 0 : 1;
        Reminders += row.IsReminder ? 1 : 0;
        _lines.Append(row.IsReminder ? Reminder : State).Append(row.Json).Append('\n');
        if (_lines.Length >= PartCharacters)
        {
            EndPart();
        }
    }

    /// <summary>Makes a part of the rows that are in none yet.</summary>
    public void EndPart()
    {
        if (_lines.Length == 0)
        {
            return;
        }

        using var part = new MemoryStream();
        using (var text = new StreamWriter(new GZipStream(part, CompressionLevel.Optimal)))
        {
            text.Write(_lines);
        }

        _lines.Clear();
        AddPart(part.ToArray());
    }

    public void AddPart(byte[] part)
    {
        try
        {
            File.WriteAllBytes(PathOf(_parts++), part);
        }
        catch (IOException e)
        {
            throw NoRoom(e);
        }
    }

    public void Dispose() => _folder.Delete(recursive: true);

    private static GrainStateException NoRoom(Exception cause) =>
        new($"The grain state needs room in '{Path.GetTempPath()}'. Set TMPDIR to another place. {cause.Message}", cause);

    private static IEnumerable<GrainRow> Decode(byte[] part)
    {
        using var text = new StreamReader(new GZipStream(new MemoryStream(part), CompressionMode.Decompress));
        while (text.ReadLine() is { } line)
        {
            var isReminder = line.StartsWith(Reminder, StringComparison.Ordinal);
            yield return new GrainRow(isReminder, line[(isReminder ? Reminder : State).Length..]);
        }
    }

    private string PathOf(int part) => Path.Combine(_folder.FullName, $"{part}.gz");
}
