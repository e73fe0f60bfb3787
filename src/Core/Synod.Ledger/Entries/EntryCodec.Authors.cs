namespace Synod.Ledger;

/// <content>The authors of a block.</content>
public static partial class EntryCodec
{
    private const int RunSize = sizeof(ushort) + AuthorId.Size;

    /// <summary>How many bytes an <see cref="AuthorsNamed"/> with this many runs has.</summary>
    internal static int SizeOfAuthors(int runs) => 1 + 1 + sizeof(ulong) + sizeof(ushort) + (runs * RunSize);

    private static void Write(ref ByteWriter writer, AuthorsNamed named)
    {
        if (!named.IsValid)
        {
            throw new ArgumentException($"There is no encoding of it: {AuthorsNamed.Rule}.", nameof(named));
        }

        writer.U16(named.Runs.Count);
        foreach (var (entries, author) in named.Runs)
        {
            writer.U16(entries);
            writer.U128(author.Value);
        }
    }

    private static AuthorsNamed ReadAuthorsNamed(ref ByteReader reader, Timestamp time)
    {
        var runs = new AuthorRun[reader.U16()];
        for (var i = 0; i < runs.Length; i++)
        {
            runs[i] = new AuthorRun(reader.U16(), new AuthorId(reader.U128()));
        }

        var named = new AuthorsNamed(time, new ValueList<AuthorRun>(runs));
        return named.IsValid ? named : throw reader.Fault(AuthorsNamed.Rule);
    }
}
