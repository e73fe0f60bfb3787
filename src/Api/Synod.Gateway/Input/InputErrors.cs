using System.Globalization;
using System.Text;

namespace Synod.Gateway;

/// <summary>
/// Collects all errors in one object, not just the first. The current location is a stack, so that a path is built only for an error.
/// Fields are read in their order of arrival, but errors are reported in the API's order of fields.
/// </summary>
/// <param name="limit">How many errors are listed. The others are only counted.</param>
internal sealed class InputErrors(int limit = InputErrors.Max)
{
    /// <summary>The most errors that are reported: a small request must not have a huge answer.</summary>
    public const int Max = 32;

    private const int MaxNameLength = 64;

    private readonly List<(string Rank, InputError Error)> _items = [];
    private readonly Stack<(string? Name, int Rank)> _place = new();
    private int _untold;
    private string? _ambiguity;

    public int Count => _items.Count;

    public bool Any => Count > 0;

    /// <summary>Adds an error at the current location.</summary>
    public void Add(string message) => AddAt(Count < limit ? Path() : "", message);

    /// <summary>Adds an error outside the body.</summary>
    public void AddAt(string path, string message)
    {
        if (Count == limit)
        {
            _untold++;
            return;
        }

        // The sort key is the ranks along the path, so that a location sorts before those inside it.
        _items.Add((string.Concat(_place.Reverse().Select(place => (char)place.Rank)), new InputError(path, message)));
    }

    /// <summary>Notes that the current command is ambiguous. That is no error of syntax, since the command may be a retry.</summary>
    public void NoteAmbiguity(string detail) => _ambiguity ??= detail;

    /// <summary>Returns the first ambiguity that was noted since the last call; null for none.</summary>
    public string? TakeAmbiguity()
    {
        var taken = _ambiguity;
        _ambiguity = null;
        return taken;
    }

    /// <summary>Removes the errors from an index on.</summary>
    public void Forget(int from)
    {
        _items.RemoveRange(from, Count - from);
        _untold = 0;
    }

    /// <summary>Steps into a field until the scope is disposed.</summary>
    /// <param name="rank">Which field of its object it is, from 1; 0 for one that is not known.</param>
    public Scope At(string name, int rank = 0)
    {
        _place.Push((name, rank));
        return new Scope(this);
    }

    /// <summary>Steps into an array's element until the scope is disposed.</summary>
    public Scope At(int index)
    {
        _place.Push((null, index));
        return new Scope(this);
    }

    public IReadOnlyList<InputError> ToList()
    {
        var errors = _items.OrderBy(item => item.Rank, StringComparer.Ordinal).Select(item => item.Error);
        return _untold == 0 ? [.. errors] : [.. errors, new InputError("$", $"And {_untold} more.")];
    }

    /// <exception cref="ProblemException">Something is wrong.</exception>
    public void ThrowIfAny()
    {
        if (Any)
        {
            throw new ProblemException(Problem.Malformed(ToList()));
        }
    }

    // RFC 9535: $.name where the name is a plain word, else $['name'].
    private string Path()
    {
        var path = new StringBuilder("$");
        foreach (var (name, rank) in _place.Reverse())
        {
            if (name is null)
            {
                path.Append(CultureInfo.InvariantCulture, $"[{rank}]");
            }
            else if (IsPlain(name))
            {
                path.Append('.').Append(name);
            }
            else
            {
                AppendQuoted(path, name);
            }
        }

        return path.ToString();
    }

    private static bool IsPlain(string name) =>
        name.Length is > 0 and <= MaxNameLength && !char.IsAsciiDigit(name[0]) && name.All(c => char.IsAsciiLetterOrDigit(c) || c == '_');

    private static void AppendQuoted(StringBuilder path, string name)
    {
        path.Append("['");

        // Runes, since a cut may leave half of a surrogate pair behind: it becomes U+FFFD.
        foreach (var rune in name.AsSpan(0, Math.Min(name.Length, MaxNameLength)).EnumerateRunes())
        {
            if (rune.Value is '\'' or '\\')
            {
                path.Append('\\');
            }

            path.Append(Rune.IsControl(rune) ? "?" : rune.ToString());
        }

        path.Append(name.Length > MaxNameLength ? "…']" : "']");
    }

    /// <summary>Leaves the location when it is disposed of.</summary>
    public readonly struct Scope(InputErrors errors) : IDisposable
    {
        public void Dispose() => errors._place.Pop();
    }
}
