using System.Numerics;
using System.Text;
using Synod.Engine.Shards;

namespace Synod.Engine.Ledgers;

/// <summary>
/// Adds up the posted totals of accounts across all shards. A shard posts its part (leg) of a cross-shard transaction some time after the
/// decision, so the shards' own sums need not balance. The query therefore adds up each shard, and then corrects the sums for such legs, so
/// that each transaction counts on all shards or on none (docs/internals/cross-shard.md, "Sums"). The result reflects one instant during
/// the call, except with <see cref="SumFilter.At"/> or on a read replica. A future date is refused, unless it belongs to a period
/// (<see cref="SumFilter.EffectiveFrom"/>).
/// </summary>
/// <param name="Filter">Which accounts, and which of their postings.</param>
/// <param name="Match">Only accounts that fit this <see cref="IdPattern"/>; null for all.</param>
[WireName("sum-accounts")]
public sealed record SumAccounts([Field(1)] SumFilter Filter, [Field(2)] string? Match = null)
    : ShardOperation<ShardSums>, ILedgerQuery<IReadOnlyList<AccountSum>>
{
    /// <summary>The maximum value of <see cref="SumFilter.Parts"/>. No account id is long enough to have more parts.</summary>
    public const int MaxParts = AccountId.MaxLength;

    /// <summary>The maximum number of sums in an HTTP response.</summary>
    public const int MaxSums = 10_000;

    /// <summary>The maximum number of prefixes in <see cref="SumFilter.Under"/>.</summary>
    public const int MaxUnder = 100;

    private static readonly TimeSpan MinPause = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan MaxPause = TimeSpan.FromMilliseconds(400);

    /// <inheritdoc/>
    public string Kind => "sum-accounts";

    /// <summary>
    /// True if the texts are valid prefixes for <see cref="SumFilter.Under"/>, and there are at most <see cref="MaxUnder"/> of them.
    /// </summary>
    public static bool AreBeginnings(IReadOnlyCollection<string?> texts) =>
        texts is { Count: <= MaxUnder } && texts.All(text => AccountId.TryParse(text, out _));

    async ValueTask<IReadOnlyList<AccountSum>> ILedgerQuery<IReadOnlyList<AccountSum>>.ExecuteAsync(
        LedgerShards ledger, CancellationToken cancellationToken)
    {
        if (Filter.EffectiveFrom >= Filter.EffectiveBefore || Filter is { EffectiveFrom: not null, At: not null })
        {
            throw new ArgumentException("A period must begin before its end, and cannot be combined with a recording time.");
        }

        var pattern = IdPattern.Of(Match);
        if (Filter is { EffectiveFrom: null, EffectiveBefore: { } end })
        {
            await ledger.Across.ReachAsync(end, cancellationToken);
        }

        var shards = ledger.Shards;
        if (shards.Count > 1 && (Filter.EffectiveFrom ?? Filter.EffectiveBefore) is not null)
        {
            // A first pass, which may be slow but fills the shards' caches. The second pass is then quick, which matters because all
            // entries recorded during it must be read.
            await ledger.RunOnEachAsync(this, cancellationToken);
        }

        var (sums, before) = await SumShardsAsync(ledger, cancellationToken);
        var all = sums.SelectMany(shard => shard.Sums);
        if (shards.Count == 1 || sums.Any(shard => shard.Sums.Count > Filter.MostSums))
        {
            return AccountSum.Merge(all);
        }

        // Make each shard post its prepared legs (its parts of cross-shard transactions) that are decided, so that the search below finds
        // them. Every transaction in the sums is decided, so each of its legs is already posted or at least prepared.
        var unposted = await Task.WhenAll(shards.Select(shard => PostDecidedLegsAsync(ledger, shard, cancellationToken)));
        var sizes = Array.ConvertAll(sums, shard => shard.Size);
        var posted = await Task.WhenAll(shards.Select(
            (shard, number) => shard.RunAsync(new FindCutLegs(sizes, before?[number]), cancellationToken).AsTask()));

        // A leg is in both lists if its shard has resumed writing in between.
        var legs = posted.Zip(unposted, (found, missing) =>
            found.Concat(missing.Where(leg => leg.Decision < sizes[leg.Home]).ExceptBy(found.Select(DecisionOf), DecisionOf)));
        return AccountSum.Merge(all.Concat(legs.SelectMany(
            (ofShard, number) => ofShard.Where(Counts).SelectMany(leg => Correct(leg, sizes[number], id => IsSummed(id, number))))));

        static (int Home, ulong Position) DecisionOf(PostedLeg leg) => (leg.Home, leg.Decision);

        bool Counts(PostedLeg leg) => Filter.EffectiveBefore is not { } date || leg.EffectiveAt < date;

        bool IsSummed(AccountId id, int shard) => ledger.ShardOf(id) == shards[shard]
            && id.Value.StartsWith(Filter.Prefix, StringComparison.Ordinal) && pattern?.Fits(id.AsSpan()) != false;
    }

    internal override ValueTask<ShardSums> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken) =>
        shard.Reads.Sums.SumAccountsAsync(Filter.Matching(Match), cancellationToken);

    /// <returns>The decided legs that the shard has not posted, because it cannot write.</returns>
    private static async Task<PostedLeg[]> PostDecidedLegsAsync(LedgerShards ledger, IShard shard, CancellationToken cancellationToken)
    {
        try
        {
            await ledger.ResolveAsync(shard, cancellationToken);
            return [];
        }
        catch (UnavailableException e) when (e.InnerException is LegsNotRecordedException)
        {
            return await UnrecordedLegs.ListPostingsAsync(ledger.Across, shard, cancellationToken);
        }
    }

    /// <returns>
    /// The sums of each shard. They may include only some parts of a cross-shard transaction, so <c>From</c> gives each shard's position
    /// from which to search for such transactions. It is null if the blocks around the position of the sums must be searched instead.
    /// </returns>
    private async Task<(ShardSums[] Sums, ulong[]? From)> SumShardsAsync(LedgerShards ledger, CancellationToken cancellationToken)
    {
        if (ledger.Shards.Count == 1 || Filter.At is not null)
        {
            return (await ledger.RunOnEachAsync(this, cancellationToken), null);
        }

        // A read replica cannot confirm leadership or pause writes, so it cannot add up the shards at one instant.
        if (ledger.Shards[0] is Shard { Role: ReplicaRole })
        {
            var before = Array.ConvertAll(await ledger.Across.HeadsAsync(cancellationToken), head => head.Entries);
            return (await ledger.RunOnEachAsync(this, cancellationToken), before);
        }

        var sums = await SumAtOneInstantAsync(ledger, cancellationToken);
        return (sums, Array.ConvertAll(sums, shard => shard.Size));
    }

    /// <exception cref="UnavailableException">
    /// Every attempt was spoiled by a new block on some shard, or a shard does not respond.
    /// </exception>
    private async Task<ShardSums[]> SumAtOneInstantAsync(LedgerShards ledger, CancellationToken cancellationToken)
    {
        var start = ledger.Time.GetTimestamp();
        var sums = await TrySumAsync(ledger, pause: TimeSpan.Zero, cancellationToken);
        for (var pause = MinPause; sums is null; pause = 2 * pause < MaxPause ? 2 * pause : MaxPause)
        {
            var left = ledger.Across.Patience - ledger.Time.GetElapsedTime(start);
            sums = left > TimeSpan.Zero
                ? await ledger.Across.Pauses.RunAsync(() => TrySumAsync(ledger, pause, cancellationToken), pause, left, cancellationToken)
                : throw CrossShardLedger.TooBusy;
        }

        return sums;
    }

    /// <summary>
    /// Makes one attempt to add up all shards at one instant. Step 1 reads every shard's size, and step 2 adds up each shard if its size is
    /// unchanged. If no shard has grown, all chains had these sizes at the instant when step 1 ended.
    /// </summary>
    /// <returns>The sums of each shard; null if any shard has grown.</returns>
    private async Task<ShardSums[]?> TrySumAsync(LedgerShards ledger, TimeSpan pause, CancellationToken cancellationToken)
    {
        var sizes = await ledger.RunOnEachAsync(new MeasureShard(pause), cancellationToken);
        var sums = await Task.WhenAll(ledger.Shards.Zip(
            sizes, (shard, size) => shard.RunAsync(new SumIfUnchanged(Filter, size, Match), cancellationToken).AsTask()));
        return sums.Any(shard => shard is null) ? null : [.. sums.OfType<ShardSums>()];
    }

    /// <summary>
    /// Returns the amounts to add to the sums so that a cross-shard transaction counts on all of its shards or on none. One shard's part
    /// (the leg) is added if that shard was summed before posting the leg. The leg is subtracted if the coordinator shard was summed before
    /// deciding the transaction.
    /// </summary>
    private IEnumerable<AccountSum> Correct(PostedLeg leg, ulong size, Func<AccountId, bool> isSummed)
    {
        var counts = leg.Position >= size;
        for (var i = 0; i < leg.Transfers.Count; i++)
        {
            var (debit, credit, amount) = leg.Transfers[i];
            var change = counts ? (BigInteger)amount.Value : -(BigInteger)amount.Value;
            if (isSummed(debit))
            {
                yield return Dated(new AccountSum(GroupOf(debit), leg.Assets[i], 0, change, 0));
            }

            if (isSummed(credit))
            {
                yield return Dated(new AccountSum(GroupOf(credit), leg.Assets[i], 0, 0, change));
            }
        }

        string GroupOf(AccountId id) => Encoding.ASCII.GetString(AccountSum.GroupOf(id.AsSpan(), Filter.Parts, Filter.Under));

        AccountSum Dated(AccountSum sum) =>
            leg.EffectiveAt < Filter.EffectiveFrom ? sum with { Opening = sum.Balance, Debits = 0, Credits = 0 } : sum;
    }
}

/// <summary>Asks a shard how many entries it has. This is step 1 of adding up all shards at one instant.</summary>
/// <param name="Pause">For how long at most the shard then starts no new block, so that its size stays the same; zero for no pause.</param>
[WireName("measure-shard")]
internal sealed record MeasureShard([Field(1)] TimeSpan Pause) : ShardOperation<ShardSize>
{
    internal override ValueTask<ShardSize> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken) =>
        shard.Reads.Sums.MeasureAsync(Pause, cancellationToken);
}

/// <summary>
/// Asks a shard for its sums. This is step 2 of adding up all shards at one instant. The result is null if the shard has grown since step
/// 1.
/// </summary>
/// <param name="Filter">Which accounts, and which of their postings.</param>
/// <param name="Size">The shard's answer to step 1.</param>
/// <param name="Match">Only accounts that fit this <see cref="IdPattern"/>; null for all.</param>
[WireName("sum-if-unchanged")]
internal sealed record SumIfUnchanged([Field(1)] SumFilter Filter, [Field(2)] ShardSize Size, [Field(3)] string? Match = null)
    : ShardOperation<ShardSums?>
{
    internal override ValueTask<ShardSums?> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken) =>
        shard.Reads.Sums.SumIfUnchangedAsync(Filter.Matching(Match), Size, cancellationToken);
}
