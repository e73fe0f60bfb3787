namespace Synod.Index;

/// <summary>
/// Erases records from a run in place. Each is overwritten with a copy of its neighbour, so that the run stays sorted, and searches skip
/// the copies. The filter is unchanged until the run is merged.
/// </summary>
/// <remarks>The run must not be read or merged meanwhile.</remarks>
/// <param name="file">Its file, open to write.</param>
internal sealed class RunErasure(RunFile run, IndexFile file)
{
    private readonly RunReader _reader = new(run);

    /// <summary>Erases a record of the run's band, if the run has it.</summary>
    /// <exception cref="CorruptRecordException">A page is damaged.</exception>
    /// <exception cref="StoreException">The disk failed.</exception>
    public void Erase(in FactRecord erased)
    {
        var record = erased with { Key = run.Shape.Stored(erased.Key) };

        // Earlier erasures may have left copies of the record.
        var first = _reader.LowerBound(record);
        var after = first;
        while (after < run.Records && _reader.Read(after) == record)
        {
            after++;
        }

        if (after == first)
        {
            return;
        }

        var beside = first > 0 ? _reader.Read(first - 1) : after < run.Records ? _reader.Read(after) : default;
        for (var at = first; at < after; at++)
        {
            Write(at, beside);
        }
    }

    private void Write(long at, in FactRecord record)
    {
        var (number, row) = Math.DivRem(at, RunPage.Records);
        var page = _reader.Page(number);
        FactRecord.Write([record], page[((int)row * FactRecord.Bytes)..]);
        RunPage.Seal(file.Seed, number, page);
        file.Write(page, number * RunPage.Bytes);
    }
}
