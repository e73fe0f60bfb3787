namespace Synod.Import;

/// <summary>
/// The rows of a table from its last to its first: a statement that begins with the newest line is booked in order of time. The rows
/// wait in a temporary file, and one block of them is in memory.
/// </summary>
internal static class ReversedRows
{
    private const int BlockRows = 256;

    /// <summary>Reads all rows, and then gives them out backwards.</summary>
    /// <param name="scratch">An empty file.</param>
    public static async IAsyncEnumerable<TableRow> ReadAsync(IAsyncEnumerable<TableRow> rows, Stream scratch)
    {
        var blocks = new Stack<(long Position, int Bytes)>();
        await foreach (var block in rows.Chunk(BlockRows))
        {
            var bytes = Encode(block);
            blocks.Push((scratch.Position, bytes.Length));
            scratch.Write(bytes);
        }

        while (blocks.TryPop(out var block))
        {
            var bytes = new byte[block.Bytes];
            scratch.Position = block.Position;
            scratch.ReadExactly(bytes);
            foreach (var row in Decode(bytes).Reverse())
            {
                yield return row;
            }
        }
    }

    private static byte[] Encode(TableRow[] rows)
    {
        using var buffer = new MemoryStream();
        using var writer = new BinaryWriter(buffer);
        foreach (var row in rows)
        {
            writer.Write(row.Number);
            writer.Write(row.Text);
            writer.Write(row.Problem);
            writer.Write(row.LeftOut);
            writer.Write(row.IsWithdrawn);
            Write(writer, row.Fields);
            Write(writer, row.References);
            Write(writer, row.Details);
        }

        writer.Flush();
        return buffer.ToArray();
    }

    private static TableRow[] Decode(byte[] bytes)
    {
        using var reader = new BinaryReader(new MemoryStream(bytes));
        var rows = new List<TableRow>(BlockRows);
        while (reader.BaseStream.Position < bytes.Length)
        {
            var number = reader.ReadInt64();
            var text = reader.ReadString();
            var problem = reader.ReadString();
            var leftOut = reader.ReadString();
            var isWithdrawn = reader.ReadBoolean();
            rows.Add(new TableRow(number, text, ReadTexts(reader), problem)
            {
                LeftOut = leftOut,
                IsWithdrawn = isWithdrawn,
                References = ReadTexts(reader),
                Details = ReadTexts(reader),
            });
        }

        return [.. rows];
    }

    private static void Write(BinaryWriter writer, string[] texts)
    {
        writer.Write(texts.Length);
        foreach (var text in texts)
        {
            writer.Write(text);
        }
    }

    private static string[] ReadTexts(BinaryReader reader)
    {
        var texts = new string[reader.ReadInt32()];
        for (var i = 0; i < texts.Length; i++)
        {
            texts[i] = reader.ReadString();
        }

        return texts;
    }
}
