using Synod.Ledger;

namespace Synod.Engine.Tests;

/// <summary>
/// Makes random batches of payments, reservations, captures, posts, voids, replacements and refunds, whose results must not depend on the
/// number of shards. A line may need what earlier lines bring, but no two lines compete, since their order is not promised. So a batch
/// debits a wallet at most once, and pays nothing into a wallet after a debit that is refused.
/// </summary>
internal sealed class MixedBatches(Random random)
{
    private static readonly string[] Shops = [.. Enumerable.Range(0, 4).Select(n => $"shop-{n}")];
    private static readonly string[] Wallets = [.. Enumerable.Range(0, 30).Select(n => $"wallet-{n}")];

    private readonly Dictionary<string, long> _available = Wallets.Concat(Shops).ToDictionary(id => id, _ => 0L);
    private readonly List<Order> _pending = [];
    private readonly List<Order> _posted = [];

    // Both are about the current batch.
    private readonly HashSet<string> _debited = [];
    private readonly HashSet<string> _refused = [];
    private int _ids;

    /// <summary>The accounts. Shops may owe, and wallets may not.</summary>
    public static OpenAccount[] Openings =>
        [.. Shops.Select(id => Machine.Open(id, Overdraft.Unlimited)), .. Wallets.Select(id => Machine.Open(id, Overdraft.None))];

    /// <summary>Adds copies of each line, half of them right after it, and the others anywhere later.</summary>
    public static Command[] Repeat(Command[] batch, int times, Random random) =>
    [
        .. from line in batch.Index()
           from copy in Enumerable.Range(0, times + 1)
           orderby copy == 0 || random.Next(2) == 0 ? line.Index : random.Next(line.Index, batch.Length)
           select line.Item,
    ];

    public Command[] Next(int count)
    {
        _debited.Clear();
        _refused.Clear();
        var lines = new List<Command>();
        while (lines.Count < count)
        {
            if (NextLine() is { } line)
            {
                lines.Add(line);
            }
        }

        return [.. lines];
    }

    // Each kind returns null if its random choice does not fit.
    private Command? NextLine() => random.Next(12) switch
    {
        0 or 1 => Pay(Pick(Shops), random.Next(10, 100), isPending: false),
        2 or 3 => Spend(isPending: false),
        4 or 5 => Spend(isPending: true),
        6 => PickOrder(_pending, order => order.Amount > 1 && MayCredit(order.Payee), Capture),
        7 => PickOrder(_pending, order => MayCredit(order.Payee), Post),
        8 => PickOrder(_pending, order => MayCredit(order.Payer), Void),
        9 => PickOrder(_pending, order => MayDebit(order.Payer), Replace),
        10 => PickOrder(_posted, order => MayDebit(order.Payee) && Has(order.Payee, order.Amount) && MayCredit(order.Payer), Refund),
        _ => PickOrder(_posted, _ => true, order => Machine.Pay(order.Id, order.Payer, order.Payee, 1_000_000)),
    };

    // Takes all that a wallet has, so that every earlier credit matters, or a little more.
    private SubmitTransaction? Spend(bool isPending)
    {
        var wallet = Pick(Wallets);
        var excess = _available[wallet] == 0 || random.Next(6) == 0 ? 1 : 0;
        return MayDebit(wallet) ? Pay(wallet, _available[wallet] + excess, isPending) : null;
    }

    private SubmitTransaction? Pay(string payer, long amount, bool isPending)
    {
        var order = new Order(NewId(), payer, Pick(random.Next(4) == 0 ? Shops : Wallets), amount);
        if (order.Payee == payer || !MayCredit(order.Payee))
        {
            return null;
        }

        _debited.Add(payer);
        if (Has(payer, amount))
        {
            _available[payer] -= amount;
            _available[order.Payee] += isPending ? 0 : amount;
            (isPending ? _pending : _posted).Add(order);
        }
        else
        {
            _refused.Add(payer);
        }

        return order.ToCommand(isPending);
    }

    private CapturePending Capture(Order order)
    {
        var part = order.Amount / 2;
        _pending.Add(order with { Amount = order.Amount - part, IsCaptured = true });
        _available[order.Payee] += part;
        return new CapturePending(TransactionId.Parse(NewId()), TransactionId.Parse(order.Id), [new Amount((ulong)part)]);
    }

    private PostPending Post(Order order)
    {
        _available[order.Payee] += order.Amount;
        if (!order.IsCaptured)
        {
            _posted.Add(order);
        }

        return new PostPending(TransactionId.Parse(order.Id), null);
    }

    private VoidPending Void(Order order)
    {
        _available[order.Payer] += order.Amount;
        return new VoidPending(TransactionId.Parse(order.Id));
    }

    private SubmitTransaction Replace(Order order)
    {
        var more = Math.Max(_available[order.Payer], 0);
        var successor = new Order(NewId(), order.Payer, order.Payee, order.Amount + more);
        _available[order.Payer] -= more;
        _debited.Add(order.Payer);
        _pending.Add(successor);
        return successor.ToCommand(isPending: true) with
        {
            Replaces = TransactionId.Parse(order.Id),
            IfRemaining = [new Amount((ulong)order.Amount)],
        };
    }

    private ReverseTransaction Refund(Order order)
    {
        _available[order.Payee] -= order.Amount;
        _available[order.Payer] += order.Amount;
        _debited.Add(order.Payee);
        return new ReverseTransaction(TransactionId.Parse(NewId()), TransactionId.Parse(order.Id));
    }

    // Takes one of the newest orders out of a list, so that many lines act on a transaction of their own batch.
    private Command? PickOrder(List<Order> orders, Func<Order, bool> fits, Func<Order, Command> act)
    {
        Order[] newest = [.. orders.Where(fits).TakeLast(8)];
        if (newest is [])
        {
            return null;
        }

        var order = newest[random.Next(newest.Length)];
        orders.Remove(order);
        return act(order);
    }

    private bool Has(string account, long amount) => Shops.Contains(account) || _available[account] >= amount;

    private bool MayDebit(string account) => Shops.Contains(account) || !_debited.Contains(account);

    private bool MayCredit(string account) => !_refused.Contains(account);

    private string Pick(string[] accounts) => accounts[random.Next(accounts.Length)];

    private string NewId() => $"t{++_ids}";

    private sealed record Order(string Id, string Payer, string Payee, long Amount, bool IsCaptured = false)
    {
        public SubmitTransaction ToCommand(bool isPending) =>
            Machine.Pay(Id, Payer, Payee, (ulong)Amount, isPending ? new PendingTerms(null) : null);
    }
}
