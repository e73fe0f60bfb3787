namespace Synod.Engine.Ledgers;

/// <summary>
/// Some commands of a batch, indexed by the accounts and transactions that they name, to find those that may change a later command's
/// refusal. A command that acts on an earlier transaction, such as a refund or a void, does not name that transaction's accounts. It
/// therefore counts as affecting every balance, and as depending on every balance. A false match costs only a retry.
/// </summary>
internal sealed class EarlierCommands
{
    private const int None = -1;

    // The index of the last command that names each id. Accounts and transactions share the keys.
    private readonly Dictionary<string, int> _lastByName = new(StringComparer.Ordinal);
    private int _last = None;
    private int _lastWithUnnamedAccounts = None;

    /// <summary>Adds a command, with its index in the batch. Call it in the order of the batch.</summary>
    public void Add(int number, Command command)
    {
        _last = number;
        if (HasUnnamedAccounts(command))
        {
            _lastWithUnnamedAccounts = number;
        }

        foreach (var name in NamesIn(command))
        {
            _lastByName[name] = number;
        }
    }

    /// <summary>True if a result is a refusal that one of these commands might have prevented by running first.</summary>
    public bool MayPrevent(Command command, CommandResult result) =>
        result is CommandResult.Refused refused && BatchOrder.MayDependOnOrder(refused) && LastAffecting(command, refused.Why) != None;

    /// <summary>The index of the last of these commands that may affect the cause of a refusal; negative if there is none.</summary>
    public int LastAffecting(Command refused, Refusal why)
    {
        var named = NamesIn(refused).Select(name => _lastByName.GetValueOrDefault(name, None)).DefaultIfEmpty(None).Max();

        // These refusals depend on no balance.
        if (why.Code is RefusalCode.AccountNotFound or RefusalCode.TransactionNotFound or RefusalCode.NotPosted)
        {
            return named;
        }

        return Math.Max(named, HasUnnamedAccounts(refused) ? _last : _lastWithUnnamedAccounts);
    }

    private static bool HasUnnamedAccounts(Command command) =>
        command is not ChangeMetadata && TransactionRouter.ReferenceOf(command) is not null;

    private static IEnumerable<string> NamesIn(Command command)
    {
        var accounts = command switch
        {
            SubmitTransaction submit => submit.Transfers.SelectMany(t => new[] { t.Debit, t.Credit }).Concat(submit.AccountsRead()),
            OpenAccount open => [open.Id],
            ChangeAccount change => [change.Id],
            _ => [],
        };
        var transactions = new[] { TransactionRouter.NewId(command), TransactionRouter.ReferenceOf(command) }.OfType<TransactionId>();
        return accounts.Select(id => id.Value).Concat(transactions.Select(id => id.Value));
    }
}
