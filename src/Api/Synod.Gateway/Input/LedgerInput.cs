using System.Text;
using System.Text.Json;
using Synod.Proofs;

namespace Synod.Gateway;

/// <summary>Reads the JSON bodies of requests about ledgers (docs/reference/api/ledgers.md).</summary>
internal static class LedgerInput
{
    private const string ListRule = "A member list must be a text that begins with 'synod members' and its version";
    private const string TrustRule = "A key history must be the text of a file of trusted keys";
    private const string MemberRule = "A member name must have 1 to 32 characters (a-z 0-9 -)";

    private static readonly FieldType<MemberList?> Members = new(JsonKind.String, ListRule, ReadMembers);
    private static readonly FieldType<string?> Zone = FieldTypes.Parsed<string?>(LedgerCalendar.TryFindName, FieldRules.TimeZone);

    public static readonly FieldTable<Draft> Creation = new FieldTable<Draft>("How to create a ledger.")
        .Optional("shards", FieldTypes.Whole(1, ShardKey.MaxShards, FieldRules.Shards), (ledger, count) => ledger with { Shards = count },
            "The number of shards, which cannot change. Default: 1.")
        .Optional("together", FieldTypes.Whole(1, 1, FieldRules.Together), (ledger, parts) => ledger with { Together = parts },
            "1 to keep accounts whose ids are the same up to the first colon on one shard, permanently.")
        .Optional("timeZone", Zone, (ledger, zone) => ledger with { Zone = zone },
            "The IANA time zone of its days and months, which cannot change. Default: UTC.")
        .Optional("members", Members, (ledger, list) => ledger with { Members = list },
            "To join a consortium: its member list, as text. Only 'as' and 'trust' can go with it.")
        .Optional("as", FieldTypes.Text(Member.IsName, MemberRule), (ledger, member) => ledger with { As = member },
            "The member of that list whose key this server has.")
        .Optional("trust", FieldTypes.Text(TrustRule), (ledger, history) => ledger with { Trust = history },
            "To join under a later list than the first: the ledger's key history, as GET …/key/history gives it.");

    public static readonly FieldTable<ChangeMembers> NextMembers =
        new FieldTable<ChangeMembers>("A consortium's next member list.")
            .Required("members", Members, (change, list) => change with { Members = list?.ToString() },
                "The list, as text. It keeps the 'ledger' line of the present one.")
            .Optional("afterStop", FieldTypes.Flag, (change, flag) => change with { IsAfterStop = flag },
                "True if the ledger has stopped. All keys must then be new, and a block can be lost. Default: false.");

    public static readonly FieldTable<Timestamp> Closing = new FieldTable<Timestamp>("The date before which the books are to be closed.")
        .Required("before", FieldTypes.Date, (_, date) => date ?? default,
            "RFC 3339, or a day or month of the ledger such as 2026-02, not in the future. No later posting may precede it.");

    /// <summary>Reads the body of a ledger's creation. Defaults: one shard, UTC, no consortium.</summary>
    public static (CreateLedger Ledger, Membership? Joining) ReadLedger(ref Utf8JsonReader json, InputErrors errors, LedgerName name)
    {
        var draft = default(Draft);
        if (!Creation.TryRead(ref json, errors, ref draft, out var fields, new(Ledger: name)))
        {
            return default;
        }

        var ledger = new CreateLedger(name, draft.Shards ?? 1) { Together = draft.Together, TimeZone = draft.Zone ?? LedgerCalendar.Utc };
        if (fields.Has("members") || fields.Has("as") || fields.Has("trust"))
        {
            fields.Require("members", ListRule);
            fields.Require("as", MemberRule);
            if (ledger != new CreateLedger(name, 1))
            {
                fields.Refuse(
                    "members", "A consortium ledger always has one shard and the time zone UTC. Give only members, as and trust.");
            }
        }

        var joining = draft.Members is null || draft.As is null
            ? null
            : new Membership(draft.As, draft.Members) { Trust = fields.IsGood("trust") ? draft.Trust : null };
        try
        {
            _ = joining?.ReadHistory();
        }
        catch (FormatException e)
        {
            fields.Refuse("trust", e.Message);
        }

        return (ledger, joining);
    }

    public static ChangeMembers ReadNextMembers(ref Utf8JsonReader json, InputErrors errors, LedgerName name) =>
        NextMembers.Read(ref json, errors, new(null), new(Ledger: name));

    public static Timestamp ReadClosing(ref Utf8JsonReader json, InputErrors errors, LedgerDates dates) =>
        Closing.Read(ref json, errors, default, new(dates));

    private static MemberList? ReadMembers(ref Utf8JsonReader json, ref JsonFields fields, int field, BodyContext context)
    {
        var text = Encoding.UTF8.GetString(fields.Text(ref json, field, ListRule));
        try
        {
            return !fields.IsGood(field) ? null
                : MemberList.Parse(text) is var list && MemberBlocks.LedgerOf(list) == context.Ledger ? list
                : throw new FormatException($"The list's origin, {list.Origin}, is not that of the ledger '{context.Ledger}'.");
        }
        catch (FormatException e)
        {
            fields.Refuse(field, e.Message);
            return null;
        }
    }

    public readonly record struct Draft(int? Shards, int? Together, string? Zone, MemberList? Members, string? As, string? Trust);
}
