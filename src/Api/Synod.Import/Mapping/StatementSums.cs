using System.Globalization;
using System.Numerics;

namespace Synod.Import;

/// <summary>
/// Checks that the lines of each statement in a camt, MT940 or OFX file lead from its opening to its closing balance, and that it opens
/// with the balance that closed the account's previous statement. Lines that the mapping leaves out do not count.
/// </summary>
internal sealed class StatementSums
{
    private readonly Gaps _gaps = new();
    private readonly Coverage _coverage = new();
    private readonly Dictionary<(string, string), (StatementLine? Opening, StatementLine Closing)> _previous = [];

    // The current statement's sums by currency. An amount that cannot be read makes its sum null.
    private readonly Dictionary<string, BigInteger?> _sums = [];

    // For each account of the mapping, how many lines of the current statement it gets with the file's amount.
    private readonly Dictionary<AccountId, long> _booked = [];
    private StatementLine? _opening;
    private long _firstLine = 1;
    private long _lastLine;

    private string Lines => _lastLine < _firstLine ? "no lines"
        : _lastLine == _firstLine ? $"line {_lastLine.Grouped()}"
        : $"lines {_firstLine.Grouped()} to {_lastLine.Grouped()}";

    /// <summary>The places where the lines do not add up, and the lines that do.</summary>
    /// <param name="map">Reads a line by the mapping.</param>
    public static (IEnumerable<string> Warnings, Coverage Coverage) Check(
        IEnumerable<StatementLine> lines, Func<StatementLine, ReadLine> map)
    {
        var sums = new StatementSums();
        foreach (var line in lines)
        {
            sums.Take(line, map);
        }

        sums.EndUnclosed();
        return (sums._gaps.Warnings, sums._coverage);
    }

    private static Asset AssetOf(StatementLine line) => Currencies.AssetOf(line.Currency) ?? Asset.Parse("XXX/2");

    private static BigInteger? AmountOf(StatementLine? line)
    {
        if (line?.SignedAmount.Split('.', 2) is not [{ Length: <= 40 } whole, .. var rest] || line.Amount.Length == 0)
        {
            return null;
        }

        var fraction = string.Concat(rest);
        var scale = AssetOf(line).Scale;
        return fraction.Length <= scale
            && BigInteger.TryParse(whole + fraction.PadRight(scale, '0'), CultureInfo.InvariantCulture, out var minor) ? minor : null;
    }

    // The mapping's asset may have more decimals than the currency, and a card's account may be credit-normal.
    private static bool HasAmountOf(StatementLine line, LineMove move, Asset asset)
    {
        var stated = AmountOf(line) * BigInteger.Pow(10, asset.Scale);
        var unit = BigInteger.Pow(10, AssetOf(line).Scale);
        return stated == move.Change * unit || stated == move.Transfers.DebitOf(move.Account) * unit;
    }

    private void Take(StatementLine line, Func<StatementLine, ReadLine> map)
    {
        if (line.Summary == Summary.Opening)
        {
            EndUnclosed();
            _opening = line;
        }
        else if (line.Summary == Summary.Closing)
        {
            Close(line);
            Reset();
        }
        else
        {
            _lastLine++;
            if (line is { LeftOut: "", Status: not "PDNG", IsOutsideSums: false } && map(line) is { IsIgnored: false } read)
            {
                _sums[line.Currency] = _sums.GetValueOrDefault(line.Currency, BigInteger.Zero) + AmountOf(line);
                if (read.Move is { Transfers.Count: > 0 } move && HasAmountOf(line, move, read.Asset))
                {
                    _booked[move.Account] = _booked.GetValueOrDefault(move.Account) + 1;
                }
            }
        }
    }

    private void Close(StatementLine closing)
    {
        var key = (closing.Account, closing.Currency);
        var asset = AssetOf(closing);
        var place = $"the statement of {closing.Account} up to {closing.Date} ({Lines})";

        // Statements may stand newest first, and the reports of one day repeat its opening balance.
        var follows = _previous.Remove(key, out var previous) && (_opening is null
            ? string.CompareOrdinal(previous.Closing.Date, closing.Date) < 0
            : string.CompareOrdinal(previous.Closing.Date, _opening.Date) <= 0
                && (previous.Opening?.Date, previous.Opening?.Amount) != (_opening.Date, _opening.Amount));
        var before = follows ? AmountOf(previous.Closing) : null;
        var opening = AmountOf(_opening);
        if (before is { } closed && opening is { } opened && closed != opened)
        {
            _gaps.Add(
                opened - closed, asset,
                $"before {place}: it opens with {Gaps.Text(opened, asset)}, and the one before closes with {Gaps.Text(closed, asset)}");
            Contradict();
        }

        if (closing.IsOutsideSums)
        {
            return;
        }

        _previous[key] = (_opening, closing);
        if (AmountOf(closing) - (opening ?? before) is not { } change
            || _sums.GetValueOrDefault(closing.Currency, BigInteger.Zero) is not { } sum)
        {
            return;
        }

        if (_sums.Keys.FirstOrDefault(currency => currency != closing.Currency) is { } foreign)
        {
            _gaps.Add($"{place} cannot be checked: its balances are in {closing.Currency}, and it has a line in {foreign}");
        }
        else if (sum != change)
        {
            _gaps.AddSum($"in {place}", sum, change, asset);
            Contradict();
        }
        else
        {
            _booked.ToList().ForEach(account => _coverage.Confirm(account.Key, account.Value));
        }
    }

    private void Contradict() => _booked.Keys.ToList().ForEach(_coverage.Contradict);

    private void EndUnclosed()
    {
        if (_opening is not null)
        {
            _gaps.Add($"the statement of {_opening.Account} from {_opening.Date} ({Lines}) has no closing balance: it may be cut off");
            _previous.Remove((_opening.Account, _opening.Currency));
            Reset();
        }
    }

    private void Reset()
    {
        _opening = null;
        _firstLine = _lastLine + 1;
        _sums.Clear();
        _booked.Clear();
    }
}
