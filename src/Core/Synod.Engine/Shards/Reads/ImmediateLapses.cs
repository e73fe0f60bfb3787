using System.Numerics;

namespace Synod.Engine.Shards;

/// <summary>
/// Finds the lapses that follow a refund or a release to expired grants. They share its block, so the holder could never spend those
/// amounts, and the balances of events leave them out.
/// </summary>
/// <remarks>
/// A <i>run</i> is an entry together with those that accompany it: a successor, warnings, freezings and lapses.
/// </remarks>
internal sealed class ImmediateLapses(ShardReads shard)
{
    // By the position of each noted entry whose run has such lapses.
    private readonly Dictionary<ulong, Run> _runs = [];
    private Run? _newest;

    /// <summary>Reads the run of an entry. Entries must be noted in the order of the chain.</summary>
    public async ValueTask NoteAsync(ulong index, ReadBlock block, CancellationToken cancellationToken)
    {
        if (_newest is null || index > _newest.Last)
        {
            _newest = await new RunReader(shard, block, cancellationToken).ReadAsync(index);
        }

        if (_newest.Lapses.Count > 0)
        {
            _runs[index] = _newest;
        }
    }

    /// <summary>
    /// The effect of a noted entry on an account, as if the lapses of its run were posted with the run's first entry. After a release, that
    /// holds only for the available amount: the reserved amount was in the posted balance, and the lapse's own event takes it out.
    /// </summary>
    public BalanceChange SubtractFrom(BalanceChange change, ulong index)
    {
        if (!_runs.TryGetValue(index, out var run))
        {
            return change;
        }

        var lapsingAfter = run.SumFrom(index + 1, change.Account);
        if (run.IsRelease)
        {
            return change with { Available = change.Available - lapsingAfter };
        }

        return change with
        {
            Before = index == run.First ? change.Before : change.Before - run.SumFrom(index, change.Account),
            Balance = change.Balance - lapsingAfter,
            Available = change.Available - lapsingAfter,
        };
    }

    private sealed record Run(ulong First, ulong Last, bool IsRelease, IReadOnlyList<(ulong Index, Transfer Transfer)> Lapses)
    {
        public BigInteger SumFrom(ulong index, AccountId holder) => Lapses
            .Where(lapse => lapse.Index >= index && lapse.Transfer.Debit == holder)
            .Aggregate(BigInteger.Zero, (sum, lapse) => sum + lapse.Transfer.Amount.Value);
    }

    private sealed class RunReader(ShardReads shard, ReadBlock block, CancellationToken cancellationToken)
    {
        public async ValueTask<Run> ReadAsync(ulong member)
        {
            var first = member;
            while (await AccompaniesAsync(first))
            {
                first--;
            }

            var last = first;
            List<(ulong Index, Transfer Transfer)> lapses = [];
            while (await AccompaniesAsync(last + 1))
            {
                last++;
                if (await FindAsync(last) is TransactionPosted { IsLapse: true } lapse)
                {
                    lapses.Add((last, lapse.Transfers[0]));
                }
            }

            if (lapses.Count > 0)
            {
                // The other lapses prepare the block's next entry.
                var holders = await FindReceiversAsync(first);
                lapses.RemoveAll(lapse => !holders.Contains(lapse.Transfer.Debit));
            }

            var isRelease = await FindAsync(first) is ResolutionEntry;
            return new Run(first, last, isRelease, lapses);
        }

        private async ValueTask<bool> AccompaniesAsync(ulong index) =>
            await FindAsync(index) is { IsLapse: true } or LimitWarned or AccountChanged
            || await FindAsync(index - 1) is PendingVoided { ReplacedBy: not null };

        /// <summary>The accounts to which an entry refunds, releases or gives amounts.</summary>
        private async ValueTask<HashSet<AccountId>> FindReceiversAsync(ulong index)
        {
            switch (await FindAsync(index))
            {
                case TransactionPosted { Reverses: not null } refund:
                    return [.. refund.Transfers.Select(transfer => transfer.Credit)];
                case PendingPosted { Additions.GrantChanges: [{ Kind: GrantChangeKind.Given }, ..] gifts } scheduled:
                    return [.. gifts.Select(gift => scheduled.Transfers[gift.Transfer].Credit)];
                case ResolutionEntry end:
                    var creation = (await shard.PlacesOfAsync([end.Id], cancellationToken))[end.Id].Creation;
                    var reserved = (TransactionEntry)(await shard.Blocks.OfEntryAsync(creation, cancellationToken)).Entry(creation);
                    return [.. reserved.Transfers.Select(transfer => transfer.Debit)];
                default:
                    return [];
            }
        }

        /// <summary>An entry of the block. Null outside it, and for plain postings and legs, which are not worth decoding.</summary>
        private async ValueTask<Entry?> FindAsync(ulong index)
        {
            if (index - block.Row.FirstIndex >= (ulong)block.Row.EntryCount)
            {
                return null;
            }

            if (!block.Has(index))
            {
                block = await shard.Blocks.OfEntryAsync(index, cancellationToken);
            }

            return block.IsPosting(index) || block.IsLeg(index) ? null : block.Entry(index);
        }
    }
}
