using Synod.Ledger;

namespace Synod.Import.Tests;

public sealed class LineIdsTests : IDisposable
{
    private readonly ScratchFiles _scratch = new(Path.GetTempPath(), "", CancellationToken.None);

    public void Dispose() => _scratch.Dispose();

    // More than are kept in memory.
    [Fact]
    [Trait("Tier", "Long")]
    public void The_first_line_of_each_id_is_known_however_many_there_are()
    {
        const int lines = 530_000;
        var ids = new LineIds(_scratch);
        static TransactionId Id(int i) => TransactionId.Parse("t-" + i);

        Assert.All(Enumerable.Range(1, lines), i => Assert.Equal(i, ids.Add(Id(i), i)));
        Assert.All(Enumerable.Range(1, lines), i => Assert.Equal(i, ids.Add(Id(i), i + 1)));
    }

    [Fact]
    public void Equal_lines_are_counted()
    {
        var ids = new LineIds(_scratch);

        Assert.Equal([1, 2, 1, 3], "aaba".Select(id => ids.Count(TransactionId.Parse(id.ToString()))));
    }
}
