namespace Synod.Import;

/// <summary>
/// The corrections of an OFX file: a transaction with <c>CORRECTFITID</c> replaces or deletes another. A
/// replacement gets the id of the line that it replaces, so that a ledger never has both.
/// </summary>
internal sealed class OfxCorrections
{
    private const string Corrected = "another line of the file corrects it";

    // By account and id: the line that each correction names, and whether it deletes that line.
    private readonly Dictionary<(string, string), string> _targets = [];
    private readonly Dictionary<(string, string), bool> _corrected = [];
    private readonly HashSet<(string, string)> _originals = [];

    // Some banks name a line's own id as the one that it replaces, even if they never sent it before. Such a line is the original.
    private readonly HashSet<(string, string)> _selfReplaced = [];

    /// <summary>Reads a file once, and once more if it has corrections.</summary>
    public OfxCorrections(Func<IEnumerable<StatementLine>> read)
    {
        foreach (var line in read().Where(line => line.Corrects.Length > 0))
        {
            if (line.Corrects == line.Id && !line.Deletes)
            {
                _selfReplaced.Add((line.Account, line.Id));
                continue;
            }

            _targets[(line.Account, line.Id)] = line.Corrects;
            _corrected[(line.Account, line.Corrects)] = line.Deletes;
        }

        if (_corrected.Count > 0)
        {
            var plain = read().Where(line => line.Corrects.Length == 0).Select(line => (line.Account, line.Id));
            _originals.UnionWith(plain.Concat(_selfReplaced).Where(_corrected.ContainsKey));
        }
    }

    /// <summary>A line as it counts after all corrections.</summary>
    public StatementLine Apply(StatementLine line)
    {
        if (_selfReplaced.Contains((line.Account, line.Id)) && !line.Deletes)
        {
            line = line.Corrects.Length == 0 ? line with { LeftOut = Corrected } : line with { Corrects = "" };
        }

        var original = line.Corrects.Length == 0 ? line.Id : OriginalOf(line.Account, line.Corrects);
        if (line.Corrects != line.Id && _corrected.TryGetValue((line.Account, line.Id), out var isDeleted))
        {
            return line with { Id = original, LeftOut = Corrected, IsWithdrawn = isDeleted };
        }

        return line.Corrects.Length == 0 ? line
            : !_originals.Contains((line.Account, original))
                ? line with { Problem = $"it corrects {line.Corrects}, a line of an earlier file: reverse that transaction by hand" }
            : line.Deletes ? line with { LeftOut = "it deletes another line of the file" }
            : line with { Id = original };
    }

    // A correction may be corrected in turn. The limit ends a cycle.
    private string OriginalOf(string account, string id)
    {
        for (var steps = 0; steps < 16 && _targets.TryGetValue((account, id), out var earlier); steps++)
        {
            id = earlier;
        }

        return id;
    }
}
