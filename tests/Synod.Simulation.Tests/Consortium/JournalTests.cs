using Synod.Storage.Sqlite;

namespace Synod.Server.Consortium.Tests;

public sealed class JournalTests : IDisposable
{
    private readonly Scratch _folder = new();

    public JournalTests()
    {
        using var journal = new MemberJournal(_folder.Root);
        journal.Recover();
        journal.Append([[1], [2, 2]]);
        journal.Append([[3], [4]]);
        journal.KeepDecision(5, [9, 9]);
        journal.Write(IMemberJournal.FirstSlot, [7]);
    }

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void An_append_that_a_crash_has_torn_is_dropped_whole_and_the_next_one_takes_its_place()
    {
        var bytes = File.ReadAllBytes(_folder["ballots"]);
        for (var lost = 1; lost <= 22; lost++)
        {
            File.WriteAllBytes(_folder["ballots"], lost % 2 == 0 ? bytes[..^lost] : [.. bytes[..^lost], .. new byte[99]]);
            using var journal = new MemberJournal(_folder.Root);
            journal.Recover();
            journal.Append([[5]]);

            Assert.Equal([[1], [2, 2], [5]], journal.Recover());
        }
    }

    [Fact]
    public void Damage_to_a_flushed_record_is_not_taken_for_a_crash()
    {
        var bytes = File.ReadAllBytes(_folder["ballots"]);
        for (var at = 0; at < 23; at++)
        {
            File.WriteAllBytes(_folder["ballots"], [.. bytes[..at], (byte)~bytes[at], .. bytes[(at + 1)..]]);
            using var journal = new MemberJournal(_folder.Root);

            Assert.Throws<CorruptRecordException>(journal.Recover);
        }
    }

    [Fact]
    public void Decisions_and_documents_outlast_the_records()
    {
        using var journal = new MemberJournal(_folder.Root);
        journal.Recover();

        journal.Clear();

        Assert.Empty(journal.Recover());
        Assert.Equal(
            [null, [9, 9], null, [7]],
            [journal.FindDecision(4), journal.FindDecision(5), journal.FindDecision(6), journal.Read("first-slot")]);
    }

    [Fact]
    public void A_journal_has_one_user()
    {
        using var one = new MemberJournal(_folder.Root);
        using var other = new MemberJournal(_folder.Root);
        one.Recover();

        Assert.Throws<StoreException>(other.Recover);
    }
}
