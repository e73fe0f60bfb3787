using System.ComponentModel;

namespace Synod.Runtime;

/// <summary>Which accounts to add up, and which of their postings count.</summary>
/// <param name="Prefix">The prefix of the accounts' ids; empty for all accounts.</param>
/// <param name="Parts">How many leading parts of the ids, separated by colons, form a group; 0 for one group.</param>
/// <param name="At">Only postings recorded by this time; null for all.</param>
/// <param name="EffectiveBefore">Only postings effective before this date, whenever they were recorded; null for all.</param>
public sealed record SumFilter(string Prefix = "", int Parts = 0, Timestamp? At = null, Timestamp? EffectiveBefore = null)
{
    /// <summary>
    /// If set, the sums cover the period from this date to <see cref="EffectiveBefore"/>, which may be in the future. Earlier postings are
    /// then in <see cref="AccountSum.Opening"/>, and not in the debits and credits. It cannot be combined with <see cref="At"/>.
    /// </summary>
    public Timestamp? EffectiveFrom { get; init; }

    /// <summary>
    /// Prefixes of account ids that each form one group; null for none. An account belongs to the longest prefix that matches. An account
    /// that matches no prefix is grouped according to <see cref="Parts"/>.
    /// </summary>
    public ValueList<string>? Under { get; init; }

    /// <summary>
    /// The number of sums beyond which the computation may stop early; null for no limit. A result with more sums than this may be
    /// incomplete.
    /// </summary>
    public int? MostSums { get; init; }

    /// <summary>
    /// The pattern that account ids must match (<c>SumAccounts.Match</c>). It is set only inside a shard's process. Between silos
    /// the pattern is sent as a field of the query, because an older silo would ignore an unknown field of the filter and add up all
    /// accounts.
    /// </summary>
    internal string? Match { get; private init; }

    /// <summary>Returns this filter restricted to the accounts that match a pattern. A null pattern matches all accounts.</summary>
    internal SumFilter Matching(string? pattern) => this with { Prefix = IdPattern.Narrow(Prefix, pattern), Match = pattern };
}

/// <summary>A shard's response to <c>MeasureShard</c>, the first step of adding up all shards at one instant.</summary>
/// <param name="Entries">How many entries the shard's tree had.</param>
/// <param name="Pause">Identifies the pause of the shard's writes that this step began, so that step 2 can end it; 0 for no pause.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ShardSize(ulong Entries, ulong Pause);

/// <summary>The sums of one shard's accounts, as of one of its blocks.</summary>
/// <param name="Size">How many entries the shard's tree had then.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ShardSums(ulong Size, IReadOnlyList<AccountSum> Sums);

/// <summary>One shard's part (leg) of a cross-shard transaction, posted after the coordinator shard decided the transaction.</summary>
/// <param name="Position">The position in the shard's tree of the <see cref="HoldCommitted"/>.</param>
/// <param name="Home">The number of the coordinator shard.</param>
/// <param name="Decision">The position of the decision in the coordinator shard's tree.</param>
/// <param name="Transfers">The leg's transfers. They were posted only to this shard's accounts.</param>
/// <param name="Assets">The asset of each transfer.</param>
/// <param name="EffectiveAt">Its effective date.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record PostedLeg(
    ulong Position, int Home, ulong Decision, TransferList Transfers, ValueList<Asset> Assets, Timestamp EffectiveAt);
