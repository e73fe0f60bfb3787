using System.Globalization;
using Synod.Gateway;

namespace Synod.Cli;

/// <summary>
/// Collects the postings of a statement while it is verified: in a list if they are few enough to show, and in a CSV file if one is named.
/// </summary>
internal sealed class StatementPostings : IDisposable
{
    // More than fit into a statement of one 16 MiB file.
    private const int MaxListed = 50_000;

    private readonly OutputFile? _file;
    private readonly StreamWriter? _csv;
    private List<ProvenPosting>? _listed = [];

    /// <param name="path">The CSV file; null for none.</param>
    /// <param name="reads">The files that the command reads, none of which is replaced.</param>
    public StatementPostings(string? path, IEnumerable<string> reads)
    {
        _file = path is null ? null : OutputFile.Create(path, reads);
        _csv = _file is null ? null : new StreamWriter(_file.Stream, leaveOpen: true) { NewLine = "\r\n" };
        _csv?.WriteLine("index,timestamp,effectiveAt,transaction,debitsInMinorUnits,creditsInMinorUnits");
    }

    /// <summary>All postings; null if there are too many.</summary>
    public IReadOnlyList<ProvenPosting>? Listed => _listed;

    public void Add(IEnumerable<StatementPosting> postings)
    {
        foreach (var ((entry, proof), debits, credits) in postings)
        {
            var line = new ProvenPosting(
                proof.Index, entry.Timestamp.ToString(), entry.EffectiveAt.ToString(), ReceiptText.TransactionOf(entry)!,
                debits.ToString(CultureInfo.InvariantCulture), credits.ToString(CultureInfo.InvariantCulture));
            _listed?.Add(line);
            if (_listed?.Count > MaxListed)
            {
                _listed = null;
            }

            if (_csv is not null)
            {
                _csv.Write(string.Create(CultureInfo.InvariantCulture, $"{line.Index},{line.Timestamp},{line.EffectiveAt},"));
                new CsvCells(_csv).Text(line.Transaction);
                _csv.WriteLine($",{line.Debits},{line.Credits}");
            }
        }
    }

    /// <summary>Gives the CSV file its name, once the statement is verified.</summary>
    public void Complete()
    {
        _csv?.Dispose();
        _file?.Complete();
    }

    public void Dispose()
    {
        using (_file)
        {
            _csv?.Dispose();
        }
    }
}
