using Microsoft.AspNetCore.Http;

namespace Synod.Gateway;

/// <summary>How a caller was identified.</summary>
internal enum CallerKind
{
    Key,
    Token,

    /// <summary>By the login of the application that hosts the silo.</summary>
    User,
}

/// <summary>The caller of a request, with permissions.</summary>
/// <param name="name">The name of the key, or the subject of the token or user.</param>
/// <param name="may">The permissions.</param>
/// <param name="kind">How the caller was identified.</param>
internal sealed class Caller(string name, ValueList<Permission> may, CallerKind kind = CallerKind.Key)
{
    /// <summary>The caller of a service without keys, who may do everything.</summary>
    public static Caller Anyone { get; } = new("anyone", new ValueList<Permission>([new Permission(Right.Administer, null, null)]));

    /// <summary>The name of the key, or the subject of the token or user.</summary>
    public string Name => name;

    /// <summary>The permissions.</summary>
    public IReadOnlyList<Permission> Permissions => may;

    /// <summary>How the caller was identified.</summary>
    public CallerKind Kind => kind;

    /// <summary>The key that the caller has sent; null for all other callers.</summary>
    public AccessKey? Key { get; private init; }

    /// <summary>The <see cref="AccessKey.Rate"/> of the key.</summary>
    public int? Rate => Key?.Rate;

    /// <summary>The time from which the caller's token is refused; the end of time for other callers.</summary>
    public DateTimeOffset AcceptedUntil { get; init; } = DateTimeOffset.MaxValue;

    private string Noun => kind switch { CallerKind.Token => "token of", CallerKind.User => "user", _ => "key" };

    /// <summary>The caller who has sent a key.</summary>
    public static Caller Of(AccessKey key) => new(key.Name, key.May) { Key = key };

    /// <summary>The caller of a request that was admitted.</summary>
    public static Caller Of(HttpContext httpContext) => httpContext.Features.Get<Caller>() ?? Anyone;

    /// <summary>The id under which limits count the caller: without keys, its IP address. No key has a name like another id.</summary>
    public string IdIn(HttpContext httpContext) =>
        this == Anyone ? httpContext.Connection.RemoteIpAddress?.ToString() ?? "" : kind == CallerKind.Key ? name : $"{Noun} {name}";

    /// <summary>True if the caller has a right for all accounts of a ledger; of all ledgers, if none is named.</summary>
    public bool May(Right right, LedgerName? ledger) => may.Any(permission => permission.Covers(right, ledger));

    /// <summary>True if the caller has a right for at least some accounts of a ledger; of any ledger, if none is named.</summary>
    public bool MayForSome(Right right, LedgerName? ledger) => may.Any(permission =>
        (permission.Ledger is not { } of || ledger is null || of == ledger)
        && (permission with { Accounts = null }).Covers(right == Right.Write ? Right.Debit : right, permission.Ledger));

    /// <summary>The ledgers of which the caller may read at least some accounts; null for all ledgers.</summary>
    public LedgerName[]? ReadableLedgers()
    {
        var named = may.Where(one => (one with { Accounts = null }).Covers(Right.Read, one.Ledger)).Select(one => one.Ledger).ToList();
        return named.Contains(null) ? null : [.. named.OfType<LedgerName>()];
    }

    /// <summary>True if the caller may read an account.</summary>
    public bool MayRead(LedgerName ledger, AccountId account) =>
        may.Any(permission => permission.Covers(Right.Read, ledger, account.Value));

    /// <summary>Those of the accounts that the caller may read; null for null.</summary>
    public ValueList<AccountId>? OnlyReadable(LedgerName ledger, IReadOnlyList<AccountId>? accounts) =>
        accounts is null ? null : new([.. accounts.Where(account => MayRead(ledger, account))]);

    /// <summary>The problem for a missing permission.</summary>
    public Problem Lacks(Permission permission)
    {
        var narrower = permission.Ledger is null ? may.FirstOrDefault(one => one.Covers(permission.Right, one.Ledger)) : null;
        var scope = narrower is null ? "" : $" for all ledgers: {narrower} is for one ledger";
        return new(ProblemType.Forbidden, $"The {Noun} '{name}' lacks the permission {permission}{scope}.");
    }

    /// <summary>Requires a right.</summary>
    /// <exception cref="ProblemException">The caller lacks the right.</exception>
    public void Require(Right right, LedgerName? ledger)
    {
        if (!May(right, ledger))
        {
            throw new ProblemException(Lacks(new Permission(right, ledger, null)));
        }
    }

    /// <summary>Requires a right for the given accounts.</summary>
    /// <param name="accounts">Ids, or prefixes of ids with an asterisk.</param>
    /// <exception cref="ProblemException">The caller lacks the right for one of the accounts.</exception>
    public void RequireFor(IEnumerable<string> accounts, Right right, LedgerName ledger)
    {
        if (!May(right, ledger)
            && accounts.FirstOrDefault(id => !may.Any(permission => permission.Covers(right, ledger, id))) is { } lacking)
        {
            throw new ProblemException(Lacks(new Permission(right, ledger, lacking)));
        }
    }

    /// <summary>Removes from refusals the balance, asset, overdraft and limits of accounts that the caller may not read.</summary>
    public IReadOnlyList<CommandResult> WithoutTerms(
        LedgerName ledger, IReadOnlyList<SubmitTransaction> transactions, IReadOnlyList<CommandResult> results)
    {
        return May(Right.Read, ledger) ? results : [.. results.Select(WithoutTerms)];

        CommandResult WithoutTerms(CommandResult result, int i) =>
            result is CommandResult.Refused { Why: var why } && Redacted(why.Code) is { } detail
            && Revealed(why, transactions[i]).Any(account => !MayRead(ledger, account))
                ? new CommandResult.Refused(why with { Detail = detail, Explanation = null, DebitLimit = null })
                : result;

        static string? Redacted(RefusalCode code) => code switch
        {
            RefusalCode.InsufficientFunds => "An account has insufficient funds. Only a caller that may read it is shown its balance.",
            RefusalCode.DebitLimitExceeded => "An account would pass its debit limit. Only a caller that may read it is shown the limit.",
            RefusalCode.AssetMismatch => "The accounts have different assets.",
            _ => null,
        };

        // With a total, the amount that one account lacks depends on the balances of the others.
        static IEnumerable<AccountId> Revealed(Refusal why, SubmitTransaction transaction) =>
            why.Lacking is { } lacking && transaction.Total is null
                ? [lacking]
                : transaction.Transfers.SelectMany(transfer => new[] { transfer.Debit, transfer.Credit });
    }

    /// <summary>Requires the permissions to submit the given transactions.</summary>
    /// <exception cref="ProblemException">The caller may not submit one of them.</exception>
    public void Require(LedgerName ledger, IReadOnlyList<SubmitTransaction> transactions)
    {
        if (May(Right.Administer, ledger))
        {
            return;
        }

        if (transactions is not TransactionBatch { ArePostings: true } && transactions.Any(transaction => transaction.PastOverdraft))
        {
            Require(Right.PastOverdraft, ledger);
        }

        if (!May(Right.Write, ledger))
        {
            // These options void a reservation, or override an account's terms. No permission for some accounts allows that.
            if (transactions is not TransactionBatch { ArePostings: true }
                && transactions.Any(t => t.Replaces is not null || t.PastFreeze || t.PastLimits || t.SettlesDebt))
            {
                Require(Right.Write, ledger);
            }

            RequireFor(transactions.SelectMany(t => t.Transfers).Select(transfer => transfer.Debit.Value), Right.Debit, ledger);
            RequireFor(transactions.SelectMany(t => t.Transfers).Select(transfer => transfer.Credit.Value), Right.Credit, ledger);

            // A lapse is the opposite transfer. Otherwise a caller could pay with money that comes back.
            var grants = transactions.SelectMany(t => t.Expiries?.Select(expiry => t.Transfers[expiry.Transfer]) ?? []).ToArray();
            RequireFor(grants.Select(grant => grant.Credit.Value), Right.Debit, ledger);
            RequireFor(grants.Select(grant => grant.Debit.Value), Right.Credit, ledger);

            // A formula or a bound reveals the balance that it reads.
            RequireFor(transactions.SelectMany(t => t.AccountsRead()).Select(account => account.Value), Right.Read, ledger);
        }
    }

    /// <summary>Requires for each item of a batch the permissions of its own route.</summary>
    public void RequireForItems(LedgerName ledger, IReadOnlyList<Command> items)
    {
        if (items is IReadOnlyList<SubmitTransaction> transactions)
        {
            Require(ledger, transactions);
            return;
        }

        Require(Right.Write, ledger);
        if (items.Any(item => item is SubmitTransaction { PastOverdraft: true } or ReverseTransaction { PastOverdraft: true }))
        {
            Require(Right.PastOverdraft, ledger);
        }
    }
}
