namespace Synod.Ledger;

/// <summary>The prefetched data of a transaction.</summary>
internal struct FetchedTransaction
{
    /// <summary>The most transfers that are prefetched for one transaction.</summary>
    public const int MaxTransfers = 8;

    /// <summary>The hash of its id.</summary>
    public int IdHash;

    /// <summary>True if the block before, which is not part of the state yet, has an entry about its id.</summary>
    public bool IsInBlockBefore;

    /// <summary>All its transfers; none if there are too many, or if an amount has more than 64 bits.</summary>
    public ArraySegment<FetchedTransfer> Transfers;
}

/// <summary>A transfer of a transaction.</summary>
internal struct FetchedTransfer
{
    /// <summary>The account that is debited.</summary>
    public FetchedAccount Debit;

    /// <summary>The account that is credited.</summary>
    public FetchedAccount Credit;

    /// <summary>The amount.</summary>
    public ulong Amount;
}

/// <summary>An account of a transfer.</summary>
internal struct FetchedAccount
{
    /// <summary>The offset of its name in the batch's buffer.</summary>
    public int NameAt;

    /// <summary>The hash of its name.</summary>
    public int Hash;

    /// <summary>Its number in the order of opening; -1 if it was not found.</summary>
    public int Place;

    /// <summary>Its row among the block's accounts; -1 if it was not found.</summary>
    public int Row;
}
