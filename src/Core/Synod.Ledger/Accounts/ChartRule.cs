using System.Text.Json.Serialization;

namespace Synod.Ledger;

/// <summary>A rule of a chart of accounts.</summary>
/// <param name="Accounts">The pattern of its accounts' ids. A <c>*</c> is one part between colons; as the last it is one or more.</param>
public sealed record ChartRule(string Accounts)
{
    /// <summary>The asset of its accounts, which are then opened by their first posting; null for any.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Asset? Asset { get; init; }

    /// <summary>The normal side of its accounts, if it has an asset; credit by default.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public NormalSide? NormalSide { get; init; }

    /// <summary>The overdraft of an account that a posting opens; 0 by default.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Overdraft? Overdraft { get; init; }

    /// <summary>The patterns of the accounts that may be on the other side of a transfer; null for any.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? With { get; init => field = value is null ? null : new ValueList<string>([.. value]); }

    /// <summary>The debit limits that each account gets when it is opened, if the rule has an asset; null for none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<DebitLimit>? DebitLimits { get; init => field = value is null ? null : new ValueList<DebitLimit>([.. value]); }

    /// <summary>An error message if the rule is malformed; otherwise null.</summary>
    public string? Problem() =>
        !(With ?? []).Append(Accounts).All(AccountPatterns.IsValid) ? "A pattern must be an account id, with * for whole parts."
        : With is [] ? "Give at least one pattern in 'with', or leave it out."
        : Asset == default(Asset) || !Enum.IsDefined(NormalSide ?? default) ? "The asset or the normal side is invalid."
        : Asset is null && (NormalSide is not null || Overdraft is not null) ? "A normal side or overdraft needs an asset."
        : Asset is null && DebitLimits is [_, ..] ? "Debit limits need an asset."
        : DebitLimit.ProblemOf(DebitLimits ?? []);
}
