using System.Collections.Immutable;
using System.Globalization;
using System.Text;

namespace Synod.Ledger;

/// <summary>
/// Who may do what in one block of a consortium ledger (docs/operate/consortium.md, "What a member may do"). The rules are about entries,
/// so they hold for a block that is replayed or audited, as for a new one.
/// </summary>
/// <param name="signers">The lists of the chain.</param>
internal sealed class MemberRules(SignerHistory signers)
{
    private readonly SignerHistory _signers = signers;

    // The beginnings of the ids of all present and former issuers.
    private readonly byte[][] _issuers = [.. IssuersIn(signers).Select(issuer => issuer.Member).Distinct().Select(PrefixOf)];
    private readonly (string Asset, string Member)[] _formerIssuers = [.. IssuersIn(signers).Except(signers.Members!.Issuers)];

    // The member of the order that is being executed, and the beginning of its ids; null before the block's first order.
    private string? _name;
    private byte[]? _prefix;

    public MemberList List { get; } = signers.Members!;

    /// <summary>The number of a member's last order; 0 for none.</summary>
    public static ulong LastOrder(ImmutableSortedDictionary<string, Setting> settings, Member member) =>
        settings.TryGetValue(SettingOf(member), out var last) ? ulong.Parse(last.Value, CultureInfo.InvariantCulture) : 0;

    /// <summary>The refusal of a member's posting of a reservation that debits an account; null if it may post it.</summary>
    public static Refusal? RefusalOfPosting(SignerHistory signers, string member, TransactionId reservation, Account debited)
    {
        var issuer = (debited.Asset.Value, member);
        if (!MakesMoney(debited) || signers.Members!.Issuers.Contains(issuer) || !signers.Any(one => one.Members!.Issuers.Contains(issuer)))
        {
            return null;
        }

        return new Refusal(
            RefusalCode.NotYours, $"{member} no longer issues {debited.Asset}, and '{debited.Id}' would make money. Void '{reservation}'.");
    }

    /// <summary>
    /// Begins an order. Returns the setting that keeps its number, which no member can change: it has no member's prefix.
    /// </summary>
    public Setting Begin(OrderTaken taken, ulong index)
    {
        var member = List.Members[taken.Member];
        _name = member.Name;
        _prefix = PrefixOf(member.Name);
        return new Setting(SettingOf(member), taken.Number.ToString(CultureInfo.InvariantCulture), index);
    }

    /// <summary>The refusal of an entry; null if the present order may make it.</summary>
    public Refusal? RefusalOf(Entry entry, AccountOverlay accounts, PendingOverlay pendings) =>
        RefusalOfKind(entry, accounts, pendings) ?? RefusalOfReservedMoney(entry, accounts);

    /// <summary>The refusal of a new transaction; null if the present order may make it.</summary>
    public Refusal? RefusalOf(TransactionId id, ReadOnlySpan<Transfer> transfers, bool isDated, AccountOverlay accounts)
    {
        var refusal = Own("transaction", id.AsSpan());
        foreach (ref readonly var transfer in transfers)
        {
            refusal ??= Own("debited account", transfer.Debit.AsSpan()) ?? RefusalOfDebit(transfer.Debit, accounts);
            if (List.Version == 1)
            {
                refusal ??= RefusalOfCredit(transfer.Credit, accounts);
            }
            else if (isDated)
            {
                refusal ??= OwnCredit(transfer);
            }
        }

        return refusal;
    }

    private static IEnumerable<(string Asset, string Member)> IssuersIn(SignerHistory signers) =>
        signers.SelectMany(signer => signer.Members!.Issuers);

    // The overdraft that covered a reservation may have been removed since.
    private static bool MakesMoney(Account account) => account.NormalSide == NormalSide.Debit || account.Overdraft != Overdraft.None
        || account.Totals.DebitsPosted.Value + account.Totals.DebitsPending.Value > account.Totals.CreditsPosted.Value;

    private static string SettingOf(Member member) => "orders/" + member.Name;

    private static byte[] PrefixOf(string member) => Encoding.ASCII.GetBytes(member + ":");

    private static Refusal NotYours(string detail) => new(RefusalCode.NotYours, detail);

    private Refusal? RefusalOfKind(Entry entry, AccountOverlay accounts, PendingOverlay pendings) => entry switch
    {
        OrderTaken or PendingExpired or AuthorsNamed or TimePassed or SignerChanged => null,
        { Additions: { Bounds: not null } or { Total: not null } or { PostAt: not null } } =>
            NotYours("No member of a consortium may give a total, bounds or a date to post at."),
        { Additions.GrantChanges: not null } => NotYours("No member of a consortium may give a grant."),
        TransactionEntry { Agreement: null } made =>
            RefusalOf(made.Id, made.Transfers.AsSpan(), made.Additions?.EffectiveAt is not null, accounts)
            ?? (made.Additions?.Capture is { } part ? Own("reservation", part.Reservation.AsSpan()) : null)
            ?? (made.Additions?.IsPastOverdraft == true ? IssuerOf(made.Transfers, accounts) : null),
        PendingVoided voided when List.Version > 1 && pendings.TryGetOpen(voided.Id, out var reservation)
            && reservation.Transfers.Any(transfer => OwnCredit(transfer) is null) => null,
        PendingPosted { Additions.EffectiveAt: not null } posted when List.Version > 1 =>
            Own("reservation", posted.Id.AsSpan()) ?? posted.Transfers.Select(OwnCredit).FirstOrDefault(refusal => refusal is not null),
        ResolutionEntry end => Own("reservation", end.Id.AsSpan()),
        MetadataChanged changed => Own("transaction", changed.Id.AsSpan()),
        AccountOpened opened => Own("account", opened.Id.AsSpan())
            ?? (opened.NormalSide == NormalSide.Debit || opened.Overdraft != Overdraft.None ? IssuerOf(opened.Asset) : null),
        AccountChanged changed => Own("account", changed.Id.AsSpan())
            ?? (changed.Overdraft != Overdraft.None && accounts.TryGet(changed.Id, out var account) ? IssuerOf(account.Asset) : null),
        BalanceStated stated => Own("account", stated.Id.AsSpan()),
        SettingChanged changed => Own("setting", Encoding.ASCII.GetBytes(changed.Name)),
        _ => NotYours("No member of a consortium may make such an entry."),
    };

    // A former issuer keeps its reservations, which may debit the accounts with which it has made money.
    private Refusal? RefusalOfReservedMoney(Entry entry, AccountOverlay accounts)
    {
        if (List.Version < MemberList.WithFormerIssuerRule || _formerIssuers.Length == 0)
        {
            return null;
        }

        return entry switch
        {
            PendingPosted posted => RefusalOfTransfers(posted.Id, posted.Transfers),
            TransactionEntry { Additions.Capture: { } part } made => RefusalOfTransfers(part.Reservation, made.Transfers),
            _ => null,
        };

        Refusal? RefusalOfTransfers(TransactionId reservation, TransferList transfers) => transfers
            .Select(transfer => accounts.TryGet(transfer.Debit, out var account)
                ? RefusalOfPosting(_signers, _name!, reservation, account)
                : null)
            .FirstOrDefault(refusal => refusal is not null);
    }

    private Refusal? Own(string what, ReadOnlySpan<byte> id)
    {
        if (_prefix is null)
        {
            return NotYours("It belongs to no member's order.");
        }

        return id.StartsWith(_prefix)
            ? null
            : NotYours($"The {what} '{Encoding.ASCII.GetString(id)}' is not {_name}'s: its id does not begin with '{_name}:'.");
    }

    private Refusal? OwnCredit(Transfer transfer) => Own("dated entry's account", transfer.Credit.AsSpan());

    // A former issuer keeps the accounts with which it has made money.
    private Refusal? RefusalOfDebit(AccountId id, AccountOverlay accounts)
    {
        foreach (var (asset, member) in _formerIssuers)
        {
            if (member == _name && accounts.TryGet(id, out var account) && account.Asset.Value == asset
                && (account.NormalSide == NormalSide.Debit || account.Overdraft != Overdraft.None))
            {
                return NotYours($"{_name} no longer issues {asset}, and '{id}' has an overdraft or the normal side debit.");
            }
        }

        return null;
    }

    // A credit lowers the balance of an account whose normal side is debit. Only issuers have those, so no other account is looked up.
    private Refusal? RefusalOfCredit(AccountId id, AccountOverlay accounts)
    {
        foreach (var issuer in _issuers)
        {
            if (id.AsSpan().StartsWith(issuer) && !id.AsSpan().StartsWith(_prefix)
                && accounts.TryGet(id, out var account) && account.NormalSide == NormalSide.Debit)
            {
                return NotYours($"The account '{id}' is not {_name}'s, and a credit would lower its balance.");
            }
        }

        return null;
    }

    private Refusal? IssuerOf(TransferList transfers, AccountOverlay accounts) => transfers
        .Select(transfer => accounts.TryGet(transfer.Debit, out var account) ? IssuerOf(account.Asset) : null)
        .FirstOrDefault(refusal => refusal is not null);

    private Refusal? IssuerOf(Asset asset) => List.Issuers.Contains((asset.Value, _name!))
        ? null
        : NotYours(
            $"{_name} does not issue {asset}. Only its issuer may give overdrafts, go past them, or open accounts on the debit side.");
}
