namespace Synod.Index;

/// <summary>Reads the records of a run by their numbers, as they are stored. It keeps the last page.</summary>
internal sealed class RunReader(RunFile run)
{
    private readonly byte[] _page = new byte[RunPage.Bytes];
    private long _number = -1;

    /// <summary>The number of the first record that does not come before this one.</summary>
    /// <exception cref="StoreException">A page is damaged, or cannot be read.</exception>
    public long LowerBound(in FactRecord record)
    {
        var low = 0L;
        var high = run.Records;
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = Read(middle).IsBefore(record) ? (middle + 1, high) : (low, middle);
        }

        return low;
    }

    /// <inheritdoc cref="LowerBound" path="/exception"/>
    public FactRecord Read(long at) => RunPage.Record(Page(at / RunPage.Records), (int)(at % RunPage.Records));

    /// <summary>A page, which is valid until another one is read.</summary>
    /// <inheritdoc cref="LowerBound" path="/exception"/>
    public Span<byte> Page(long number)
    {
        if (number != _number)
        {
            _number = -1;
            run.ReadPages(number, _page);
            _number = number;
        }

        return _page;
    }
}
