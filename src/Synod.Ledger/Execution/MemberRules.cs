using System.Collections.Immutable;
using System.Globalization;
using System.Text;

namespace Synod.Ledger;

/// <summary>
/// Who may do what in one block of a consortium ledger (docs/consortium.md, "What a member may do"). The rules are about entries, so they
/// hold for a block that is replayed or audited, as for a new one.
/// </summary>
/// <param name="list">The members.</param>
internal sealed class MemberRules(MemberList list)
{
    private readonly byte[][] _issuers = [.. list.Issuers.Select(issuer => issuer.Member).Distinct().Select(PrefixOf)];

    // The member of the order that is being executed, and the beginning of its ids; null before the block's first order.
    private string? _name;
    private byte[]? _prefix;

    public MemberList List => list;

    /// <summary>The number of a member's last order; 0 for none.</summary>
    public static ulong LastOrder(ImmutableSortedDictionary<string, Setting> settings, Member member) =>
        settings.TryGetValue(SettingOf(member), out var last) ? ulong.Parse(last.Value, CultureInfo.InvariantCulture) : 0;

    /// <summary>
    /// Begins an order. Returns the setting that keeps its number, which no member can change: it has no member's prefix.
    /// </summary>
    public Setting Begin(OrderTaken taken, ulong index)
    {
        var member = list.Members[taken.Member];
        (_name, _prefix) = (member.Name, PrefixOf(member.Name));
        return new Setting(SettingOf(member), taken.Number.ToString(CultureInfo.InvariantCulture), index);
    }

    /// <summary>The refusal of an entry; null if the present order may make it.</summary>
    public Refusal? RefusalOf(Entry entry, AccountOverlay accounts) => entry switch
    {
        OrderTaken or PendingExpired or AuthorsNamed or TimePassed => null,
        { Additions: { Bounds: not null } or { Total: not null } or { PostAt: not null } } =>
            NotYours("No member of a consortium may give a total, bounds or a date to post at."),
        TransactionEntry { Agreement: null } made => RefusalOf(made.Id, made.Transfers.AsSpan(), accounts)
            ?? (made.Additions?.Capture is { } part ? Own("reservation", part.Reservation.AsSpan()) : null)
            ?? (made.Additions?.IsPastOverdraft == true ? IssuerOf(made.Transfers, accounts) : null),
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

    /// <summary>The refusal of a new transaction; null if the present order may make it.</summary>
    public Refusal? RefusalOf(TransactionId id, ReadOnlySpan<Transfer> transfers, AccountOverlay accounts)
    {
        var refusal = Own("transaction", id.AsSpan());
        foreach (ref readonly var transfer in transfers)
        {
            refusal ??= Own("debited account", transfer.Debit.AsSpan()) ?? RefusalOfCredit(transfer.Credit, accounts);
        }

        return refusal;
    }

    private static string SettingOf(Member member) => "orders/" + member.Name;

    private static byte[] PrefixOf(string member) => Encoding.ASCII.GetBytes(member + ":");

    private static Refusal NotYours(string detail) => new(RefusalCode.NotYours, detail);

    private Refusal? Own(string what, ReadOnlySpan<byte> id) =>
        _prefix is null ? NotYours("It belongs to no member's order.")
        : id.StartsWith(_prefix) ? null
        : NotYours($"The {what} '{Encoding.ASCII.GetString(id)}' is not {_name}'s: its id does not begin with '{_name}:'.");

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

    private Refusal? IssuerOf(Asset asset) => list.Issuers.Contains((asset.Value, _name!))
        ? null
        : NotYours(
            $"{_name} does not issue {asset}. Only its issuer may give overdrafts, go past them, or open accounts on the debit side.");
}
