using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Runtime.Serialization;

namespace Synod.Ledger;

/// <summary>
/// A chart of accounts: which accounts may exist, which open by themselves, and which may deal with each other. The first rule that fits an
/// account counts. A chart without rules allows everything.
/// </summary>
public sealed class Chart : IEquatable<Chart>
{
    private readonly AccountPatterns _accounts;
    private readonly AccountPatterns?[] _with;

    private Chart(int revision, ValueList<ChartRule> rules, string text)
    {
        Revision = revision;
        Rules = rules;
        Text = text;
        _accounts = AccountPatterns.Of(rules.Select(rule => rule.Accounts));
        _with = [.. rules.Select(rule => rule.With is null ? null : AccountPatterns.Of(rule.With))];
        RestrictsTransfers = rules.Any(rule => rule.With is not null);
        HasDebitLimits = rules.Any(rule => rule.DebitLimits is not null);
    }

    /// <summary>The chart of a new ledger.</summary>
    public static Chart None { get; } = Create(0, [])!;

    /// <summary>Rises with each change, from 0.</summary>
    public int Revision { get; }

    /// <summary>The rules, in order. Those with an asset have a normal side and an overdraft.</summary>
    public ValueList<ChartRule> Rules { get; }

    /// <summary>The canonical text (docs/reference/formats.md, "Entry").</summary>
    public string Text { get; }

    /// <summary>True if a rule gives debit limits to new accounts.</summary>
    public bool HasDebitLimits { get; }

    internal bool RestrictsTransfers { get; }

    /// <summary>Makes a chart; null if its text would be longer than <see cref="Setting.MaxBytes"/>.</summary>
    /// <exception cref="ArgumentException">A rule is malformed, or the revision is negative.</exception>
    public static Chart? Create(int revision, IReadOnlyList<ChartRule> rules)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(revision);
        if (rules.Select(rule => rule.Problem()).FirstOrDefault(problem => problem is not null) is { } problem)
        {
            throw new ArgumentException(problem, nameof(rules));
        }

        var text = string.Concat(rules.Select(LineOf).Prepend(revision.ToString(CultureInfo.InvariantCulture)).Select(line => line + "\n"));
        return text.Length > Setting.MaxBytes ? null : new Chart(revision, new ValueList<ChartRule>([.. rules.Select(WithDefaults)]), text);
    }

    /// <summary>How many of the leading rules fit in a chart of a revision.</summary>
    public static int CountFitting(int revision, IEnumerable<ChartRule> rules)
    {
        var length = revision.ToString(CultureInfo.InvariantCulture).Length + 1;
        return rules.TakeWhile(rule => (length += LineOf(rule).Length + 1) <= Setting.MaxBytes).Count();
    }

    /// <summary>Reads a canonical text; false for any other.</summary>
    public static bool TryParse(string? text, [NotNullWhen(true)] out Chart? chart)
    {
        // Invalid lines are left out. The chart's canonical text then differs from the input, so the last comparison fails.
        chart = text?.Split('\n') is [var first, .. var lines]
            && int.TryParse(first, NumberStyles.None, CultureInfo.InvariantCulture, out var revision)
            && Create(revision, [.. lines.Select(RuleIn).OfType<ChartRule>().Where(rule => rule.Problem() is null)]) is { } read
            && read.Text == text ? read : null;
        return chart is not null;
    }

    /// <summary>The first rule that fits an account; null for none.</summary>
    public ChartRule? RuleOf(AccountId id) => _accounts.Find(id) is >= 0 and var number ? Rules[number] : null;

    /// <summary>The empty account that a posting would open; null if it would open none.</summary>
    public Account? NewAccount(AccountId id) =>
        RuleOf(id) is { Asset: { } asset, NormalSide: { } side, Overdraft: { } limit } ? new(id, asset, side, limit, 0, default) : null;

    /// <summary>True if the rules allow an account with these terms.</summary>
    public bool Allows(AccountId id, Asset asset, NormalSide side) =>
        RuleOf(id) is { } rule ? rule.Asset is null || (rule.Asset == asset && rule.NormalSide == side) : Rules.Count == 0;

    /// <summary>
    /// Refuses new rules that add a debit limit to debit-normal accounts without <see cref="DebitLimit.CapsIncoming"/>; otherwise null.
    /// </summary>
    public Refusal? RefusalOfLimitsIn(IEnumerable<ChartRule> rules) => rules
        .Select(rule => DebitLimit.RefusalOfSide(
            rule.Accounts, rule.NormalSide, rule.DebitLimits ?? [],
            Rules.FirstOrDefault(old => old.Accounts == rule.Accounts && old.NormalSide == rule.NormalSide)?.DebitLimits ?? []))
        .FirstOrDefault(refusal => refusal is not null);

    /// <summary>A message for each rule that no account can reach.</summary>
    public IReadOnlyList<string> Warnings() =>
    [
        .. from number in Enumerable.Range(0, Rules.Count)
           let first = _accounts.FindCover(Rules[number].Accounts)
           where first < number
           select $"rules[{number}] '{Rules[number].Accounts}' never applies: rules[{first}] '{Rules[first].Accounts}' comes first, and "
               + "matches all of its accounts.",
    ];

    /// <inheritdoc/>
    public bool Equals(Chart? other) => Text == other?.Text;

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as Chart);

    /// <inheritdoc/>
    public override int GetHashCode() => Revision;

    /// <summary>True if the rules of both accounts allow a transfer between them.</summary>
    internal bool Allows(AccountId debit, AccountId credit) => !RestrictsTransfers || (Admits(debit, credit) && Admits(credit, debit));

    /// <summary>The debit limits that an account gets when it is opened; null for none.</summary>
    internal ValueList<DebitLimit>? DebitLimitsOf(AccountId id) => HasDebitLimits ? (ValueList<DebitLimit>?)RuleOf(id)?.DebitLimits : null;

    /// <summary>An opening's own debit limits, and those of its rule for the other periods; null for none.</summary>
    internal ValueList<DebitLimit>? DebitLimitsOf(AccountId id, IReadOnlyList<DebitLimit>? own) => own is null
        ? DebitLimitsOf(id)
        : DebitLimit.InOrder(own.UnionBy(DebitLimitsOf(id) ?? Enumerable.Empty<DebitLimit>(), limit => limit.Per));

    // Newtonsoft.Json would otherwise keep a property's initial value, since it has nothing to set.
    [OnDeserializing]
    private void RefuseFilling(StreamingContext context) =>
        throw new SerializationException($"To read a stored {GetType().Name}, call AddSynodSerialization() on the silo's services.");

    private bool Admits(AccountId account, AccountId other) =>
        _accounts.Find(account) is var number && (number < 0 || _with[number] is not { } with || with.Find(other) >= 0);

    private static string LineOf(ChartRule rule)
    {
        string[] words =
        [
            rule.Accounts,
            rule.Asset?.Value ?? "-",
            rule.NormalSide == NormalSide.Debit ? "debit" : "credit",
            (rule.Overdraft ?? Overdraft.None).ToString(),
            .. DebitLimit.InOrder(rule.DebitLimits ?? [])?.Select(LimitWord.Of) ?? [],
            .. rule.With ?? [],
        ];
        return string.Join(' ', words);
    }

    private static ChartRule? RuleIn(string line)
    {
        if (line.Split(' ') is not [var accounts, var code, var side, var limit, .. var rest]
            || !Overdraft.TryParse(limit, out var overdraft))
        {
            return null;
        }

        var limits = rest.Select(LimitWord.Read).OfType<DebitLimit>().ToArray();
        var with = rest[limits.Length..];
        return new ChartRule(accounts)
        {
            Asset = Asset.TryParse(code, out var asset) ? asset : null,
            NormalSide = side == "debit" ? NormalSide.Debit : null,
            Overdraft = overdraft == Overdraft.None ? null : overdraft,
            DebitLimits = limits,
            With = with is [] ? null : with,
        };
    }

    private static ChartRule WithDefaults(ChartRule rule)
    {
        var ordered = rule with { DebitLimits = DebitLimit.InOrder(rule.DebitLimits ?? []) };
        return rule.Asset is null
            ? ordered
            : ordered with { NormalSide = rule.NormalSide ?? NormalSide.Credit, Overdraft = rule.Overdraft ?? Overdraft.None };
    }
}
