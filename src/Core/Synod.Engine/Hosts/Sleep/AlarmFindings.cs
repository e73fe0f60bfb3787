using System.Security.Cryptography;
using System.Text;

namespace Synod.Engine.Hosts;

/// <summary>
/// Collects the warnings about damaged or lost rows that this process has found in the last few minutes. These are the rows for sleeping
/// ledgers: their wake-up times, their newest blocks, and progress records. Any thread may use it.
/// </summary>
internal sealed class AlarmFindings(TimeProvider time)
{
    private const int MaxKept = 100;
    private const int MaxShown = 5;

    // How long a finding is kept. It is longer than the time between two polls, so a damaged row that every poll finds is shown without
    // gaps.
    private static readonly TimeSpan KeptFor = TimeSpan.FromMinutes(3);

    private readonly Lock _lock = new();

    // Both guarded by _lock.
    private readonly SortedDictionary<string, Finding> _findings = new(StringComparer.Ordinal);
    private readonly List<string> _unlogged = [];

    /// <summary>The findings for the status.</summary>
    public IEnumerable<string> Warnings
    {
        get
        {
            var all = ReadCurrent().Select(finding => finding.Text).ToArray();
            return all.Length <= MaxShown ? all : [.. all.Take(MaxShown), "More alarms or heads are damaged or lost: see the log."];
        }
    }

    /// <summary>
    /// An id (a short hash of the text) for each damaged row. A new id starts a <see cref="LedgerSweep"/>, which wakes every ledger once.
    /// </summary>
    public string[] DamageIds => [.. ReadCurrent().Select(finding => finding.DamageId).OfType<string>()];

    /// <summary>
    /// Records a damaged row. The row may have held the wake-up time of any ledger, so a <see cref="LedgerSweep"/> must wake them all.
    /// </summary>
    public void AddDamage(string description) => Add(
        $"{description} A sweep wakes each ledger once, which restores its alarm.",
        Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(description)), 0, 4));

    /// <summary>Records a lost row that the caller repairs itself, so that there is no need to wake every ledger.</summary>
    public void AddLoss(string description) => Add(description, damageId: null);

    /// <summary>The findings that are new since the last call.</summary>
    public string[] TakeUnlogged()
    {
        lock (_lock)
        {
            string[] texts = [.. _unlogged];
            _unlogged.Clear();
            return texts;
        }
    }

    private void Add(string text, string? damageId)
    {
        lock (_lock)
        {
            var current = ReadCurrent();
            if (!_findings.ContainsKey(text))
            {
                // Findings of lost rows and of damaged rows have separate limits. Otherwise many lost rows could crowd out a damaged one,
                // which must cause every ledger to be woken.
                if (current.Count(other => (other.DamageId is null) == (damageId is null)) >= MaxKept)
                {
                    return;
                }

                _unlogged.Add(text);
            }

            _findings[text] = new Finding(text, damageId, time.GetTimestamp());
        }
    }

    private Finding[] ReadCurrent()
    {
        lock (_lock)
        {
            foreach (var old in _findings.Values.Where(finding => time.GetElapsedTime(finding.MetAt) >= KeptFor).ToArray())
            {
                _findings.Remove(old.Text);
            }

            return [.. _findings.Values];
        }
    }

    private sealed record Finding(string Text, string? DamageId, long MetAt);
}
