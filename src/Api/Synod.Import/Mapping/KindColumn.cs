using System.Numerics;

namespace Synod.Import;

/// <summary>A column that says what kind of line it is, with the effect of each value.</summary>
internal sealed class KindColumn(KindDocument document)
{
    // 1 for incoming money, -1 for outgoing money, and 0 where the amount gives the direction.
    private readonly Dictionary<string, int> _signs = new[] { (document.In, 1), (document.Out, -1), (document.Booked, 0) }
        .SelectMany(list => list.Item1 ?? [], (list, value) => KeyValuePair.Create(value, list.Item2))
        .DistinctBy(pair => pair.Key, StringComparer.OrdinalIgnoreCase)
        .ToDictionary(StringComparer.OrdinalIgnoreCase);

    public string Column => document.Column;

    /// <inheritdoc cref="KindDocument.Open"/>
    public bool IsOpen => document.Open;

    public bool Lists(string value) => _signs.ContainsKey(value);

    /// <summary>An incoming amount, turned the way that the line's kind says.</summary>
    public BigInteger Direct(LineValues line, BigInteger amount) =>
        _signs.GetValueOrDefault(line[Column]) is not 0 and var sign ? sign * BigInteger.Abs(amount) : amount;
}
