namespace Synod.Ledger;

/// <content>The authors of commands. The block's last entry names all of them, so that transactions do not grow.</content>
public sealed partial class BlockDraft
{
    // The start of each run of entries by one author: its position in the block, and the author. Empty until an author is known.
    private readonly List<(int Before, AuthorId Author)> _authors = [];

    private AuthorId Author => _authors is [.., var last] ? last.Author : AuthorId.None;

    /// <summary>Sets the author of the commands that follow. Until the first call, commands have no author.</summary>
    public void ActFor(AuthorId author)
    {
        if (author == Author)
        {
            return;
        }

        if (_authors.Count == 0)
        {
            _authors.Add((0, AuthorId.None));
        }

        _authors.Add((EntryCount, author));
    }

    /// <summary>Makes the entry that names the authors of all others, if any is known. Nothing may follow it.</summary>
    public void NameAuthors()
    {
        var runs = new List<AuthorRun>(_authors.Count);
        for (var i = 0; i < _authors.Count; i++)
        {
            var (before, author) = _authors[i];
            var end = i + 1 < _authors.Count ? _authors[i + 1].Before : EntryCount;
            var entries = end - before;
            if (runs is [.., var last] && last.Author == author)
            {
                runs[^1] = last with { Entries = last.Entries + entries };
            }
            else if (entries > 0)
            {
                runs.Add(new AuthorRun(entries, author));
            }
        }

        // Releases the room that was reserved for this entry.
        _authors.Clear();
        if (runs.Exists(run => run.Author != AuthorId.None))
        {
            _ = TryAppend(new AuthorsNamed(Timestamp, new ValueList<AuthorRun>(runs)), Metadata.None, default, out _);
        }
    }

    private bool HasRoomFor(int size, int entries = 1)
    {
        if (_authors.Count == 0)
        {
            return EntryCount + entries <= Block.MaxEntries && Bytes + size <= Block.MaxBytes;
        }

        // Leaves room for the entry that names the authors.
        return EntryCount + entries < Block.MaxEntries
            && Bytes + size + BlockFrame.EntryOverhead + EntryCodec.SizeOfAuthors(_authors.Count) <= Block.MaxBytes;
    }
}
