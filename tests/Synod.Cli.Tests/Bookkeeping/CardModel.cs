using System.Collections.Immutable;
using Synod.Ledger;

namespace Synod.Cli.Tests;

/// <summary>
/// One wallet by the rules of docs/reference/api/pending.md, without code of the ledger. Each minor unit of a grant is a coin: the number
/// of that grant. Grants expire in the order of their numbers. A total's rest is on credit. Subclasses decide which money pays.
/// </summary>
internal abstract record CardModel
{
    public int Permanent { get; init; }

    public bool IsFrozen { get; init; }

    public ImmutableList<int> Granted { get; init; } = [];

    public ImmutableHashSet<int> EndedGrants { get; init; } = [];

    public ImmutableList<Reservation> Open { get; init; } = [];

    /// <summary>How each other reservation ended, and its successor.</summary>
    public ImmutableDictionary<TransactionId, (string How, TransactionId? By)> Ends { get; init; } =
        ImmutableDictionary<TransactionId, (string, TransactionId?)>.Empty;

    public int Reserved => Open.Sum(one => one.Amount);

    public abstract int Available { get; }

    /// <summary>The sum of the grants' amounts that the API shows as left.</summary>
    public abstract int Left { get; }

    /// <summary>The sum of the grants' amounts that no posting or reservation has drawn.</summary>
    public abstract int Unspent { get; }

    /// <summary>A grant that a reservation counts on; null for none.</summary>
    public abstract int? FirstGrantOf(Reservation open);

    /// <summary>The state after all that is due has lapsed.</summary>
    public abstract CardModel Lapse();

    public abstract CardModel Capture(Reservation open, int amount);

    public virtual CardModel Release(Reservation open, string how, TransactionId? by = null) =>
        this with { Open = Open.Remove(open), Ends = Ends.Add(open.Id, (how, by)) };

    /// <summary>The state after a payment or reservation, and the code of its problem or "done".</summary>
    public (CardModel Next, string Outcome) Submit(SubmitTransaction submit)
    {
        var old = Open.Find(one => one.Id == submit.Replaces);
        if (submit.Replaces is { } replaced && old is null)
        {
            return (this, "already-" + Ends[replaced].How);
        }

        var released = old is null ? this : Release(old, "replaced", submit.Id);
        var (payee, asked) = (submit.Transfers[0].Credit, (int)(submit.Total ?? submit.Transfers[0].Amount).Value);
        var amount = submit.Total is null ? asked : Math.Clamp(released.Available, 0, asked);
        var isCovered = old is not null && old.Payee == payee && amount <= old.Amount && asked - amount <= old.OnCredit;
        if (IsFrozen && amount > 0 && !isCovered && !submit.PastFreeze)
        {
            return (this, "account-frozen");
        }

        var (next, overdraws) = submit.Pending is null
            ? released.Pay(amount, old)
            : released.Reserve(new Reservation(submit.Id, payee, amount, OnCredit: asked - amount), old);
        return amount > 0 && overdraws && !isCovered && !submit.PastOverdraft ? (this, "insufficient-funds") : (next, "done");
    }

    /// <summary>The state after a payment, and whether it takes more permanent money than there is.</summary>
    /// <param name="replaced">The reservation that it replaces, which is released already; null for none.</param>
    protected abstract (CardModel Next, bool Overdraws) Pay(int amount, Reservation? replaced);

    /// <summary>The same as <see cref="Pay"/>, for a reservation.</summary>
    protected abstract (CardModel Next, bool Overdraws) Reserve(Reservation made, Reservation? replaced);

    protected ImmutableList<Reservation> OpenAfterCapture(Reservation open, int amount) =>
        Open.Replace(open, open with { Amount = open.Amount - amount });

    internal sealed record Reservation(TransactionId Id, AccountId Payee, int Amount, int OnCredit);
}
