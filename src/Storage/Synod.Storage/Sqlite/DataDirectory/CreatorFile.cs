using System.Globalization;
using Synod.Ledger;

namespace Synod.Storage.Sqlite;

/// <summary>
/// <c>synod.creator</c>, which has a directory's <see cref="IStoreFormat.CreatorFormat"/>. Older versions would refuse a new member of
/// <c>synod.json</c>.
/// </summary>
internal static class CreatorFile
{
    /// <summary>Notes that this program has created the store.</summary>
    public static void Write(StoreFiles files) =>
        DurableFile.WriteAllText(files.Creator, string.Create(CultureInfo.InvariantCulture, $"{StoreFormats.Newest}\n"));

    /// <summary>The format; 0 if the file is missing or unreadable. The store's format then rises only on request.</summary>
    public static int Read(StoreFiles files)
    {
        try
        {
            return int.TryParse(InputFile.ReadAllText(files.Creator), CultureInfo.InvariantCulture, out var format) ? format : 0;
        }
        catch (Exception error) when (NoteFile.IsOfTheDisk(error))
        {
            return 0;
        }
    }
}
