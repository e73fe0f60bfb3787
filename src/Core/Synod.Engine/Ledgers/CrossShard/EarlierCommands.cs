namespace Synod.Engine.Ledgers;

/// <summary>
/// Some commands of a batch, indexed by the accounts and transactions that they name, to find those that may change a later command's
/// refusal. A false match can change a result, because the refused command is then retried after later ones.
/// </summary>
/// <param name="referenced">
/// The accounts of the commands that act on an earlier transaction, such as refunds. If they are unknown, the command counts as affecting
/// every balance, and as depending on every balance.
/// </param>
internal sealed class EarlierCommands(ReferencedAccounts referenced)
{
    private const int None = -1;

    // The index of the last command that names each id. Accounts and transactions share the keys.
    private readonly Dictionary<string, int> _lastByName = new(StringComparer.Ordinal);

    // The index of the last command that acts on a transaction with each account.
    private readonly Dictionary<string, int> _lastByReferencedAccount = new(StringComparer.Ordinal);
    private int _last = None;
    private int _lastWithUnknownAccounts = None;

    /// <summary>Adds a command, with its index in the batch. Call it in the order of the batch.</summary>
    public void Add(int number, Command command)
    {
        _last = number;
        foreach (var name in NamesIn(command))
        {
            _lastByName[name] = number;
        }

        if (referenced.Of(command) is not { } accounts)
        {
            _lastWithUnknownAccounts = number;
            return;
        }

        foreach (var account in accounts)
        {
            _lastByReferencedAccount[account.Value] = number;
        }
    }

    /// <summary>True if a result is a refusal that one of these commands might have prevented by running first.</summary>
    public bool MayPrevent(Command command, CommandResult result) =>
        result is CommandResult.Refused refused && BatchOrder.MayDependOnOrder(refused) && LastAffecting(command, refused.Why) != None;

    /// <summary>The index of the last of these commands that may affect the cause of a refusal; negative if there is none.</summary>
    public int LastAffecting(Command refused, Refusal why)
    {
        // These refusals depend on no balance.
        if (why.Code is RefusalCode.AccountNotFound or RefusalCode.TransactionNotFound or RefusalCode.NotPosted)
        {
            return LastOf(NamesIn(refused), _lastByName);
        }

        if (referenced.Of(refused) is not { } accounts)
        {
            return _last;
        }

        string[] names = [.. NamesIn(refused), .. accounts.Select(id => id.Value)];
        var known = Math.Max(LastOf(names, _lastByName), LastOf(names, _lastByReferencedAccount));
        return Math.Max(known, _lastWithUnknownAccounts);
    }

    private static int LastOf(IEnumerable<string> names, Dictionary<string, int> indexes) =>
        names.Select(name => indexes.GetValueOrDefault(name, None)).DefaultIfEmpty(None).Max();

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
