using System.ComponentModel;

namespace Synod.Ledger;

/// <summary>Splits a transaction into its legs: the part of each shard.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class Legs
{
    /// <summary>
    /// The shard that decides a new transaction: that of the first transfer's debit account. If amounts are computed, it is the shard of
    /// the accounts that the formulas read.
    /// </summary>
    /// <param name="formulas">How amounts are computed; null if all are given.</param>
    /// <param name="layout">Where the ledger's accounts are.</param>
    public static int HomeOf(IReadOnlyList<Transfer> transfers, ValueList<Formula>? formulas, ShardLayout layout) =>
        HomeOf(transfers, formulas, bounds: null, layout);

    /// <summary>The same for a transaction that may have bounds, whose accounts count like those of formulas.</summary>
    public static int HomeOf(
        IReadOnlyList<Transfer> transfers, ValueList<Formula>? formulas, IReadOnlyList<Bound>? bounds, ShardLayout layout)
    {
        return layout.ShardOf(formulas?[0].Of ?? bounds?[0].Account ?? transfers[0].Debit);
    }

    /// <summary>The numbers of the shards that have accounts of a transaction, in order, without its home.</summary>
    /// <param name="layout">Where the ledger's accounts are.</param>
    /// <param name="home">The transaction's home.</param>
    public static IReadOnlyList<int> ParticipantsOf(IReadOnlyList<Transfer> transfers, ShardLayout layout, int home)
    {
        if (layout.Shards == 1)
        {
            return [];
        }

        var found = new SortedSet<int>();
        for (var i = 0; i < transfers.Count; i++)
        {
            found.Add(layout.ShardOf(transfers[i].Debit));
            found.Add(layout.ShardOf(transfers[i].Credit));
        }

        found.Remove(home);
        return [.. found];
    }

    /// <summary>The transfers that touch an account of the shard, in order.</summary>
    public static TransferList Of(IReadOnlyList<Transfer> transfers, ShardLayout layout, int shard) =>
        new([.. transfers.Where(t => Touches(t, layout, shard))]);

    /// <summary>The assets of the transfers that touch an account of the shard.</summary>
    public static ValueList<Asset> AssetsOf(
        IReadOnlyList<Transfer> transfers, IReadOnlyList<Asset> assets, ShardLayout layout, int shard) =>
        new([.. assets.Where((_, i) => Touches(transfers[i], layout, shard))]);

    /// <summary>The home of a transaction in a ledger without <see cref="ShardLayout.Together"/>.</summary>
    public static int HomeOf(IReadOnlyList<Transfer> transfers, ValueList<Formula>? formulas, int shards) =>
        HomeOf(transfers, formulas, new ShardLayout(shards));

    /// <summary>The participants of a transaction in a ledger without <see cref="ShardLayout.Together"/>.</summary>
    public static IReadOnlyList<int> ParticipantsOf(IReadOnlyList<Transfer> transfers, int shards, int home) =>
        ParticipantsOf(transfers, new ShardLayout(shards), home);

    /// <summary>The transfers of a leg in a ledger without <see cref="ShardLayout.Together"/>.</summary>
    public static TransferList Of(IReadOnlyList<Transfer> transfers, int shards, int shard) =>
        Of(transfers, new ShardLayout(shards), shard);

    /// <summary>The assets of a leg in a ledger without <see cref="ShardLayout.Together"/>.</summary>
    public static ValueList<Asset> AssetsOf(IReadOnlyList<Transfer> transfers, IReadOnlyList<Asset> assets, int shards, int shard) =>
        AssetsOf(transfers, assets, new ShardLayout(shards), shard);

    /// <summary>Checks a leg in a ledger without <see cref="ShardLayout.Together"/>.</summary>
    public static string? Problem(PrepareTransaction prepare, int shards, int shard) => Problem(prepare, new ShardLayout(shards), shard);

    internal static bool Touches(Transfer transfer, ShardLayout layout, int shard) =>
        layout.ShardOf(transfer.Debit) == shard || layout.ShardOf(transfer.Credit) == shard;

    /// <summary>Checks a leg that a participant is asked to hold. Returns the fault, or null.</summary>
    public static string? Problem(PrepareTransaction prepare, ShardLayout layout, int shard)
    {
        if (prepare.Home < 0 || prepare.Home >= layout.Shards || prepare.Home == shard)
        {
            return $"Shard {prepare.Home} cannot decide for shard {shard} of {layout.Shards}.";
        }

        return prepare.Transfers.All(t => Touches(t, layout, shard)) ? null : $"One of its transfers does not touch shard {shard}.";
    }

    /// <summary>
    /// Checks that the shard is the transaction's home, and that there is one vote of every participant. Returns the fault, or null.
    /// </summary>
    internal static string? Problem(TransactionEntry entry, Agreement agreement, ShardLayout layout, int home)
    {
        var transfers = entry.Transfers;
        if (entry.Original is null && HomeOf(transfers, entry.Additions?.Formulas, entry.Additions?.Bounds, layout) != home)
        {
            return $"It is not decided by shard {home}.";
        }

        if (agreement.Assets.Count != transfers.Count)
        {
            return $"It names {agreement.Assets.Count} assets for {transfers.Count} transfers.";
        }

        var participants = ParticipantsOf(transfers, layout, home);
        return participants.Count > 0 && participants.SequenceEqual(agreement.Votes.Select(v => v.Shard))
            ? null
            : $"Its votes are of the shards {string.Join(", ", agreement.Votes.Select(v => v.Shard))}, "
                + $"and its participants are {string.Join(", ", participants)}.";
    }

    /// <summary>
    /// True if a held leg covers a decision's transfers on a shard. With computed amounts the leg holds an estimate, which may be higher.
    /// </summary>
    internal static bool Holds(TransactionPrepared prepared, TransactionEntry decision, ShardLayout layout, int shard)
    {
        var leg = Of(decision.Transfers, layout, shard);
        var isHeld = decision.Additions is { Formulas: not null, Total: null }
            ? prepared.Transfers.Problem(leg) is null
            : prepared.Transfers.Equals(leg);
        return isHeld && prepared.Assets.Equals(AssetsOf(decision.Transfers, decision.Agreement!.Assets, layout, shard));
    }

    /// <summary>Checks that a leg was held for this decision, apart from its transfers. Returns the fault, or null.</summary>
    internal static string? Problem(TransactionPrepared prepared, TransactionEntry entry, Agreement agreement, int home)
    {
        if (prepared.Id != entry.Id)
        {
            return $"is for '{prepared.Id}'";
        }

        if (prepared.Home != home)
        {
            return $"is for shard {prepared.Home} to decide";
        }

        if (prepared.Attempt != agreement.Attempt)
        {
            return $"is for attempt {prepared.Attempt}, not {agreement.Attempt}";
        }

        if ((prepared.Additions?.IsPastOverdraft ?? false) != (entry.Additions?.IsPastOverdraft ?? false))
        {
            return "and the decision do not agree on whether overdrafts were asked";
        }

        // A leg with computed amounts is held as pending, like a reservation: the final amounts may be lower than the held ones.
        return prepared.IsPending == (entry is TransactionReserved || entry.Additions?.Formulas is not null)
            ? null
            : prepared.IsPending ? "is for a reservation" : "is not for a reservation";
    }
}
