using System.Globalization;
using System.Xml;
using ExcelDataReader;
using ExcelDataReader.Exceptions;

namespace Synod.Import;

/// <summary>The rows of an Excel workbook, as text that does not depend on how its cells are shown.</summary>
internal static class SheetRows
{
    // Excel's last column is XFD.
    private const int MaxColumns = 16_384;

    // Excel keeps 15 digits, and shows no more: 0.1 + 0.2 is 0.3.
    private const string NumberFormat = "G15";

    /// <summary>The names of the sheets that a person sees.</summary>
    public static IReadOnlyList<string> Sheets(Stream file)
    {
        using var reader = Open(file);
        var names = new List<string>();
        do
        {
            if (reader.VisibleState == "visible")
            {
                names.Add(reader.Name);
            }
        }
        while (Guard(reader.NextResult));
        return names;
    }

    /// <summary>The rows of a sheet.</summary>
    public static IEnumerable<TableRow> Read(Stream file, string sheet, CancellationToken cancellationToken)
    {
        using var reader = Open(file);
        while (reader.Name != sheet && Guard(reader.NextResult))
        {
        }

        foreach (var row in RowsOf(reader, cancellationToken))
        {
            yield return row;
        }
    }

    /// <summary>The first rows of each sheet, also of hidden ones.</summary>
    public static IEnumerable<(string Sheet, TableRow Row)> ReadBeginnings(Stream file, int rows, CancellationToken cancellationToken)
    {
        using var reader = Open(file);
        do
        {
            foreach (var row in RowsOf(reader, cancellationToken).Take(rows))
            {
                yield return (reader.Name, row);
            }
        }
        while (Guard(reader.NextResult));
    }

    private static IEnumerable<TableRow> RowsOf(IExcelDataReader reader, CancellationToken cancellationToken)
    {
        // A single cell's reference sets the width of all rows, and the library allocates that width at its first read.
        if (reader.FieldCount > MaxColumns)
        {
            throw new FormatException($"the workbook cannot be read: a sheet has more than {MaxColumns.Grouped()} columns");
        }

        for (var number = 1; Guard(reader.Read); number++)
        {
            // Empty rows and cells take no bytes in the file, and there may be billions of them.
            cancellationToken.ThrowIfCancellationRequested();
            var fields = new string[reader.FieldCount];
            for (var i = 0; i < fields.Length; i++)
            {
                fields[i] = TextOf(reader.GetValue(i));
            }

            yield return new TableRow(number, string.Join('\t', fields), fields, "");
        }
    }

    private static IExcelDataReader Open(Stream file) =>
        Guard(() => ExcelReaderFactory.CreateReader(file, new ExcelReaderConfiguration { LeaveOpen = true }));

    private static T Guard<T>(Func<T> read)
    {
        try
        {
            return read();
        }
        catch (InvalidPasswordException exception)
        {
            throw new FormatException("the workbook is protected by a password: save it without one", exception);
        }
        catch (Exception exception) when (
            exception is ExcelReaderException or InvalidDataException or XmlException or ArgumentException or OverflowException
                or IOException or IndexOutOfRangeException)
        {
            throw new FormatException($"the workbook cannot be read: {exception.Message.TrimEnd('.')}", exception);
        }
    }

    private static string TextOf(object? value) => value switch
    {
        null => "",
        double number => number.ToString(NumberFormat, CultureInfo.InvariantCulture),
        DateTime time => time.ToString("yyyy-MM-dd HH:mm:ss", CultureInfo.InvariantCulture),
        _ => Convert.ToString(value, CultureInfo.InvariantCulture)!.Trim(),
    };
}
