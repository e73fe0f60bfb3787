using System.Numerics;
using System.Text;

namespace Synod.Runtime;

/// <summary>
/// The sums of the posted totals of accounts. Each transaction counts on all shards or on none, so that the balances of all accounts come
/// to zero. The sums are those of one instant during the call, except as of a time or on a read replica (docs/internals/cross-shard.md,
/// "Sums"). A future date is refused, unless it belongs to a period.
/// </summary>
/// <param name="Filter">Which accounts, and which of their postings.</param>
/// <param name="Match">Only accounts that fit this <see cref="IdPattern"/>; null for all.</param>
public sealed record SumAccounts(SumFilter Filter, string? Match = null)
    : ShardQuestion<ShardSums>, ILedgerQuestion<IReadOnlyList<AccountSum>>
{
    /// <summary>The most parts of an id that make a group: an id has no more.</summary>
    public const int MaxParts = AccountId.MaxLength;

    /// <summary>The most sums of an answer over HTTP.</summary>
    public const int MaxSums = 10_000;

    /// <summary>The most prefixes in <see cref="SumFilter.Under"/>.</summary>
    public const int MaxUnder = 100;

    private static readonly TimeSpan MinPause = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan MaxPause = TimeSpan.FromMilliseconds(400);

    /// <inheritdoc/>
    public string Kind => "sum-accounts";

    /// <inheritdoc/>
    public override bool IsLong => true;

    /// <summary>True for texts that can be <see cref="SumFilter.Under"/>.</summary>
    public static bool AreBeginnings(IReadOnlyCollection<string?> texts) =>
        texts is { Count: <= MaxUnder } && texts.All(text => AccountId.TryParse(text, out _));

    async ValueTask<IReadOnlyList<AccountSum>> ILedgerQuestion<IReadOnlyList<AccountSum>>.AnswerAsync(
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
            await ledger.AskEachAsync(this, cancellationToken);
        }

        var (sums, before) = await SumShardsAsync(ledger, cancellationToken);
        var all = sums.SelectMany(shard => shard.Sums);
        if (shards.Count == 1 || sums.Any(shard => shard.Sums.Count > Filter.MostSums))
        {
            return AccountSum.Merge(all);
        }

        // Every transaction that the sums count is decided, and so was prepared. Its legs that are not posted yet are held now.
        await Task.WhenAll(shards.Select(shard => ResolveAsync(ledger, shard, cancellationToken)));
        var sizes = Array.ConvertAll(sums, shard => shard.Size);
        var legs = await Task.WhenAll(shards.Select(
            (shard, number) => shard.AskAsync(new FindCutLegs(sizes, before?[number]), cancellationToken).AsTask()));
        return AccountSum.Merge(all.Concat(legs.SelectMany(
            (ofShard, number) => ofShard.Where(Counts).SelectMany(leg => Correct(leg, sizes[number], id => IsMeant(id, number))))));

        bool Counts(PostedLeg leg) => Filter.EffectiveBefore is not { } date || leg.EffectiveAt < date;

        bool IsMeant(AccountId id, int shard) => ledger.ShardOf(id) == shards[shard]
            && id.Value.StartsWith(Filter.Prefix, StringComparison.Ordinal) && pattern?.Fits(id.AsSpan()) != false;
    }

    internal override ValueTask<ShardSums> AnswerAsync(ShardReads shard, CancellationToken cancellationToken) =>
        shard.Sums.SumAccountsAsync(Filter.Matching(Match), cancellationToken);

    /// <returns>The sums of each shard, and the position from which its legs may need a correction; null for around the cut.</returns>
    private async Task<(ShardSums[] Sums, ulong[]? From)> SumShardsAsync(LedgerShards ledger, CancellationToken cancellationToken)
    {
        if (ledger.Shards.Count == 1 || Filter.At is not null)
        {
            return (await ledger.AskEachAsync(this, cancellationToken), null);
        }

        // A read replica can neither confirm nor pause the shards that it copies.
        if (ledger.Shards[0] is Shard { Role: CopyRole })
        {
            var before = Array.ConvertAll(await ledger.Across.HeadsAsync(cancellationToken), head => head.Entries);
            return (await ledger.AskEachAsync(this, cancellationToken), before);
        }

        var sums = await SumAtOneInstantAsync(ledger, cancellationToken);
        return (sums, Array.ConvertAll(sums, shard => shard.Size));
    }

    /// <exception cref="UnavailableException">Some shard has grown during every attempt, or does not answer.</exception>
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

    /// <summary>One attempt. If no shard grows between its two steps, all chains had these sizes when the first step ended.</summary>
    /// <returns>The sums of each shard; null if one has grown.</returns>
    private async Task<ShardSums[]?> TrySumAsync(LedgerShards ledger, TimeSpan pause, CancellationToken cancellationToken)
    {
        var sizes = await ledger.AskEachAsync(new MeasureShard(pause), cancellationToken);
        var sums = await Task.WhenAll(ledger.Shards.Zip(
            sizes, (shard, size) => shard.AskAsync(new SumIfUnchanged(Filter, size, Match), cancellationToken).AsTask()));
        return sums.Any(shard => shard is null) ? null : [.. sums.OfType<ShardSums>()];
    }

    /// <summary>
    /// The correction for a leg: added if its shard was summed before it posted the leg, subtracted if the home was summed before it
    /// decided.
    /// </summary>
    private IEnumerable<AccountSum> Correct(PostedLeg leg, ulong size, Func<AccountId, bool> isMeant)
    {
        var counts = leg.Position >= size;
        for (var i = 0; i < leg.Transfers.Count; i++)
        {
            var (debit, credit, amount) = leg.Transfers[i];
            var change = counts ? (BigInteger)amount.Value : -(BigInteger)amount.Value;
            if (isMeant(debit))
            {
                yield return Dated(new AccountSum(GroupOf(debit), leg.Assets[i], 0, change, 0));
            }

            if (isMeant(credit))
            {
                yield return Dated(new AccountSum(GroupOf(credit), leg.Assets[i], 0, 0, change));
            }
        }

        string GroupOf(AccountId id) => Encoding.ASCII.GetString(AccountSum.GroupOf(id.AsSpan(), Filter.Parts, Filter.Under));

        AccountSum Dated(AccountSum sum) =>
            leg.EffectiveAt < Filter.EffectiveFrom ? sum with { Opening = sum.Balance, Debits = 0, Credits = 0 } : sum;
    }

    /// <summary>Posts all decided legs that a shard still holds. Open reservations are left alone: there may be many.</summary>
    private static async Task ResolveAsync(LedgerShards ledger, IShard shard, CancellationToken cancellationToken)
    {
        await shard.ConfirmAsync(cancellationToken);
        foreach (var home in (await shard.HoldsAsync(cancellationToken)).GroupBy(hold => hold.Home))
        {
            foreach (var holds in home.Chunk(HoldResolver.HoldsAtOnce))
            {
                var ids = holds.Where(hold => hold.IsPending).Select(hold => hold.Id).ToArray();
                var reserved = ids.Length == 0 ? [] : await ledger.Shards[home.Key].AskAsync(new ListReserved(ids), cancellationToken);
                await ledger.Across.Resolver.ResolveAsync(
                    shard, [.. holds.ExceptBy(reserved, hold => hold.Id)], cancellationToken);
            }
        }
    }
}

/// <summary>Asks a shard for its size, which is step 1 of sums of one instant.</summary>
/// <param name="Pause">The longest time for which the shard then begins no block; zero for no pause.</param>
internal sealed record MeasureShard(TimeSpan Pause) : ShardQuestion<ShardSize>
{
    internal override ValueTask<ShardSize> AnswerAsync(ShardReads shard, CancellationToken cancellationToken) =>
        shard.Sums.MeasureAsync(Pause, cancellationToken);
}

/// <summary>Asks a shard for its sums, which is step 2 of sums of one instant. The answer is null if the shard has grown.</summary>
/// <param name="Filter">Which accounts, and which of their postings.</param>
/// <param name="Size">The shard's answer to step 1.</param>
/// <param name="Match">Only accounts that fit this <see cref="IdPattern"/>; null for all.</param>
internal sealed record SumIfUnchanged(SumFilter Filter, ShardSize Size, string? Match = null) : ShardQuestion<ShardSums?>
{
    /// <inheritdoc/>
    public override bool IsLong => true;

    internal override ValueTask<ShardSums?> AnswerAsync(ShardReads shard, CancellationToken cancellationToken) =>
        shard.Sums.SumIfUnchangedAsync(Filter.Matching(Match), Size, cancellationToken);
}

/// <summary>Selects the given transactions that are pending in a shard, their home, and have no posted part.</summary>
/// <param name="Ids">The transactions.</param>
internal sealed record ListReserved(IReadOnlyList<TransactionId> Ids) : ShardQuestion<IReadOnlyList<TransactionId>>
{
    internal override async ValueTask<IReadOnlyList<TransactionId>> AnswerAsync(ShardReads shard, CancellationToken cancellationToken)
    {
        await shard.ReadyAsync(ReadConsistency.Strong, cancellationToken);
        return shard.Read(state => Ids.Where(id => state.TryGetPending(id, out var open) && open.LastCapture is null).ToArray());
    }
}
