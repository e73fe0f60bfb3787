using System.ComponentModel;
using System.Text;

namespace Synod.Ledger;

/// <summary>
/// The posted totals of the accounts whose ids begin with a prefix, copied between two blocks. Any thread may add them up while the
/// shard goes on.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class TotalsCopy
{
    // A page is too small for the large object heap, which is seldom collected.
    private const int PageSize = 2_048;

    private readonly AccountNames _names;
    private readonly ArraySegment<int>[] _places;
    private readonly List<PackedTotals[]> _pages = [];

    /// <summary>Copies the totals, 24 bytes an account.</summary>
    /// <param name="state">The state, which must not change meanwhile.</param>
    /// <param name="accounts">Its accounts by id. Those that were opened since are checked one by one.</param>
    /// <param name="prefix">The prefix of the ids; empty for all accounts.</param>
    public TotalsCopy(ShardState state, AccountsById accounts, string prefix)
    {
        _names = state.AccountNames;
        var begin = Encoding.ASCII.GetBytes(prefix);
        var newest = new List<int>();
        for (var place = accounts.Names.Count; place < _names.Count; place++)
        {
            if (_names[place].StartsWith(begin))
            {
                newest.Add(place);
            }
        }

        _places = [.. accounts.Parts(prefix), newest.ToArray()];
        var left = _places.Sum(part => part.Count);
        var row = PageSize;
        foreach (var part in _places)
        {
            foreach (var place in part)
            {
                if (row == PageSize)
                {
                    _pages.Add(new PackedTotals[Math.Min(left, PageSize)]);
                    left -= PageSize;
                    row = 0;
                }

                _pages[^1][row++] = state.AccountBook.PackedAt(place);
            }
        }
    }

    /// <summary>Adds the accounts up.</summary>
    public void AddTo(AccountSumsBuilder sums)
    {
        var row = 0;
        foreach (var part in _places)
        {
            foreach (var place in part)
            {
                sums.Add(_names, place, _pages[row / PageSize][row % PageSize].Unpack());
                row++;
            }
        }
    }
}
