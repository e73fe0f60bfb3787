using System.Text;
using System.Text.Json;
using Synod.Proofs;

namespace Synod.Gateway;

/// <summary>Reads the JSON bodies of actions on transactions, accounts and ledgers (docs/reference/api/README.md).</summary>
internal static class ObjectInput
{
    private const string ListRule = "A member list is a text that begins with 'synod members 1' or 'synod members 2'";
    private const string TrustRule = "A key history is the text of a file of trusted keys";
    private const string MemberRule = "A member's name is 1 to 32 of a-z 0-9 -";

    private static readonly FieldNames NoNames = new();
    private static readonly FieldNames PostNames = new("amounts", "effectiveAt", "id", "total");
    private static readonly FieldNames ReverseNames = new(
        "id", "reference", "metadata", "effectiveAt", "amounts", "pastOverdraft", "pending");

    private static readonly FieldNames MarkNames = new("metadata", "revision");
    private static readonly FieldNames LedgerNames = new("shards", "together", "timeZone", "members", "as", "trust");
    private static readonly FieldNames NextMembersNames = new("members", "afterStop");
    private static readonly FieldNames ClosingNames = new("before");
    private static readonly FieldNames ChangeNames = new("overdraft", "status", "metadata", "revision");

    // In a batch, a field names the transaction that the path names elsewhere.
    private static readonly FieldNames VoidItemNames = NoNames.And("transaction");
    private static readonly FieldNames PostItemNames = PostNames.And("transaction");
    private static readonly FieldNames ReverseItemNames = ReverseNames.And("transaction");

    /// <summary>Reads an object that has no fields.</summary>
    public static bool ReadNothing(ref Utf8JsonReader json, InputErrors errors)
    {
        var fields = new JsonFields(NoNames, errors);
        return fields.Enter(ref json) && fields.TryNext(ref json, out _);
    }

    /// <summary>Reads the body of a ledger's creation. Defaults: one shard, UTC, no consortium.</summary>
    public static (CreateLedger Ledger, Membership? Joining) ReadLedger(ref Utf8JsonReader json, InputErrors errors, LedgerName name)
    {
        const int Shards = 0;
        const int Together = 1;
        const int Members = 3;
        const int As = 4;
        const int Trust = 5;
        var fields = new JsonFields(LedgerNames, errors);
        (MemberList? list, string? member, string? trust) = (null, null, null);
        var ledger = new CreateLedger(name, 1);
        if (fields.Enter(ref json))
        {
            while (fields.TryNext(ref json, out var field))
            {
                list = field == Members ? ReadMembers(ref json, ref fields, field, name) : list;
                member = field == As ? fields.Read<string>(ref json, field, IsMember, MemberRule) : member;
                trust = field == Trust ? Encoding.UTF8.GetString(fields.Text(ref json, field, TrustRule)) : trust;
                ledger = field switch
                {
                    Members or As or Trust => ledger,
                    Shards => ledger with { Shards = (int)(fields.Whole(ref json, field, 1, ShardKey.MaxShards, FieldRules.Shards) ?? 1) },
                    Together => ledger with { Together = (int?)fields.Whole(ref json, field, 1, 1, FieldRules.Together) },
                    _ => ledger with { TimeZone = ReadTimeZone(ref json, ref fields, field) },
                };
            }
        }

        if (fields.Has(Members) || fields.Has(As) || fields.Has(Trust))
        {
            fields.Require(Members, ListRule);
            fields.Require(As, MemberRule);
            if (ledger != new CreateLedger(name, 1))
            {
                fields.Refuse(Members, "A consortium ledger has one shard, and its days are those of UTC.");
            }
        }

        var joining = list is null || member is null ? null : new Membership(member, list) { Trust = fields.IsGood(Trust) ? trust : null };
        try
        {
            _ = joining?.ReadHistory();
        }
        catch (FormatException e)
        {
            fields.Refuse(Trust, e.Message);
        }

        return (ledger, joining);
    }

    /// <summary>Reads the body of a change of the members.</summary>
    public static ChangeMembers ReadNextMembers(ref Utf8JsonReader json, InputErrors errors, LedgerName name)
    {
        const int Members = 0;
        var fields = new JsonFields(NextMembersNames, errors);
        var change = new ChangeMembers(null);
        if (fields.Enter(ref json))
        {
            while (fields.TryNext(ref json, out var field))
            {
                change = field == Members
                    ? change with { Members = ReadMembers(ref json, ref fields, field, name)?.ToString() }
                    : change with { IsAfterStop = fields.Flag(ref json, field) };
            }

            fields.Require(Members, ListRule);
        }

        return change;
    }

    /// <summary>Reads the date in the body of a closing.</summary>
    public static Timestamp ReadClosing(ref Utf8JsonReader json, InputErrors errors, LedgerDates dates)
    {
        const int Before = 0;
        var fields = new JsonFields(ClosingNames, errors);
        Timestamp? before = null;
        if (fields.Enter(ref json))
        {
            while (fields.TryNext(ref json, out var field))
            {
                before = fields.Date(ref json, field, dates);
            }

            fields.Require(Before, FieldRules.EffectiveAt);
        }

        return before ?? default;
    }

    /// <summary>Reads the body of an account's change.</summary>
    public static ChangeAccount ReadChange(ref Utf8JsonReader json, InputErrors errors, AccountId account)
    {
        const int Limit = 0;
        const int Status = 1;
        const int MetadataField = 2;
        var fields = new JsonFields(ChangeNames, errors);
        var change = new ChangeAccount(account, null);
        if (!fields.Enter(ref json))
        {
            return change;
        }

        while (fields.TryNext(ref json, out var field))
        {
            change = field switch
            {
                Limit => change with { Overdraft = fields.Read<Overdraft>(ref json, field, Overdraft.TryParse, FieldRules.Overdraft) },
                Status => change with
                {
                    Status = fields.Read<AccountStatus>(ref json, field, FieldRules.TryParseStatus, FieldRules.Status),
                },
                MetadataField => change with { Metadata = fields.Metadata(ref json, field) },
                _ => change with { Revision = (int?)fields.Whole(ref json, field, 0, int.MaxValue, FieldRules.Revision) },
            };
        }

        if (!fields.Has(Limit) && !fields.Has(Status) && !fields.Has(MetadataField))
        {
            errors.Add(CommandSyntax.NothingToChange);
        }

        return change;
    }

    /// <summary>Reads the body of a change of a transaction's metadata.</summary>
    public static ChangeMetadata ReadMark(ref Utf8JsonReader json, InputErrors errors, TransactionId transaction)
    {
        const int MetadataField = 0;
        var fields = new JsonFields(MarkNames, errors);
        var (change, before) = (new ChangeMetadata(transaction, Metadata.None), errors.Count);
        if (!fields.Enter(ref json))
        {
            return change;
        }

        while (fields.TryNext(ref json, out var field))
        {
            if (field == MetadataField)
            {
                using var place = fields.At(field);
                var removed = new List<string>();
                change = change with { Set = FieldRules.ReadMetadata(ref json, errors, removed), Remove = new(removed) };
            }
            else
            {
                change = change with { Revision = (int?)fields.Whole(ref json, field, 0, int.MaxValue, FieldRules.Revision) };
            }
        }

        fields.Require(MetadataField, "It is an object of the pairs to set, with null for a key to remove");
        if (errors.Count == before && CommandSyntax.Problem(change) is { } problem)
        {
            fields.Refuse(MetadataField, problem);
        }

        return change;
    }

    /// <summary>Reads the body of <c>post</c>: with an id it makes a transaction of its own. The reservation is null in a batch.</summary>
    public static Command ReadPost(ref Utf8JsonReader json, InputErrors errors, LedgerDates dates, TransactionId? reservation)
    {
        const int Amounts = 0;
        const int Date = 1;
        const int Id = 2;
        const int Total = 3;
        const int Transaction = 4;
        var fields = new JsonFields(reservation is null ? PostItemNames : PostNames, errors);
        var (post, id) = (new PostPending(reservation ?? default, null), default(TransactionId));
        if (!fields.Enter(ref json))
        {
            return post;
        }

        while (fields.TryNext(ref json, out var field))
        {
            id = field == Id ? ReadId(ref json, ref fields, field) : id;
            post = field switch
            {
                Amounts => post with { Amounts = ReadAmounts(ref json, ref fields, field, errors, "to post nothing, void it") },
                Date => post with { EffectiveAt = fields.Date(ref json, field, dates) },
                Total => post with { Total = fields.Amount(ref json, field) },
                Transaction => post with { Id = ReadId(ref json, ref fields, field) },
                _ => post,
            };
        }

        if (post.Total is { } total && (total.IsZero || fields.Has(Amounts)))
        {
            fields.Refuse(Total, "A total is at least 1, and comes without amounts.");
        }

        if (reservation is null)
        {
            fields.Require(Transaction, FieldRules.TransactionId);
        }

        return fields.Has(Id) ? new CapturePending(id, post.Id, post.Amounts) { EffectiveAt = post.EffectiveAt, Total = post.Total } : post;
    }

    /// <summary>Reads <c>void</c> in a batch.</summary>
    public static VoidPending ReadVoid(ref Utf8JsonReader json, InputErrors errors)
    {
        const int Transaction = 0;
        var (fields, id) = (new JsonFields(VoidItemNames, errors), default(TransactionId));
        if (fields.Enter(ref json))
        {
            while (fields.TryNext(ref json, out var field))
            {
                id = ReadId(ref json, ref fields, field);
            }

            fields.Require(Transaction, FieldRules.TransactionId);
        }

        return new VoidPending(id);
    }

    /// <summary>Reads the body of <c>reverse</c>. The original is null in a batch.</summary>
    public static ReverseTransaction ReadReverse(
        ref Utf8JsonReader json, InputErrors errors, LedgerDates dates, TransactionId? reverses, TransactionId? key)
    {
        const int Id = 0;
        const int Reference = 1;
        const int Date = 3;
        const int Amounts = 4;
        const int PastOverdraft = 5;
        const int Pending = 6;
        const int Transaction = 7;
        var fields = new JsonFields(reverses is null ? ReverseItemNames : ReverseNames, errors);
        var reverse = new ReverseTransaction(default, reverses ?? default, Metadata.None, default);
        if (!fields.Enter(ref json))
        {
            return reverse;
        }

        var id = default(ReadOnlySpan<byte>);
        while (fields.TryNext(ref json, out var field))
        {
            id = field == Id ? fields.Text(ref json, field, FieldRules.TransactionId) : id;
            reverse = field switch
            {
                Id => reverse,
                Reference => reverse with
                {
                    Reference = fields.Read<Reference>(ref json, field, Ledger.Reference.TryParse, FieldRules.Reference),
                },
                Date => reverse with { EffectiveAt = fields.Date(ref json, field, dates) },
                Amounts => reverse with { Amounts = ReadAmounts(ref json, ref fields, field, errors, "to refund nothing, do nothing") },
                PastOverdraft => reverse with { PastOverdraft = fields.Flag(ref json, field) },
                Pending => reverse with { Pending = fields.Pending(ref json, field, dates) },
                Transaction => reverse with { Reverses = ReadId(ref json, ref fields, field) },
                _ => reverse with { Metadata = fields.Metadata(ref json, field) },
            };
        }

        if (reverses is null)
        {
            fields.Require(Transaction, FieldRules.TransactionId);
        }

        if (reverse.Pending?.PostAt is not null)
        {
            fields.Refuse(Pending, CommandSyntax.Problem(reverse)!);
        }

        if (reverse is { Pending: not null, EffectiveAt: not null })
        {
            fields.Refuse(Date, CommandSyntax.DatedReservation);
        }

        return reverse with { Id = fields.TransactionId(Id, id, key) };
    }

    private static TransactionId ReadId(ref Utf8JsonReader json, ref JsonFields fields, int field) =>
        fields.Read<TransactionId>(ref json, field, TransactionId.TryParse, FieldRules.TransactionId);

    private static bool IsMember(string? text, out string name) => Member.IsName(name = text ?? "");

    private static MemberList? ReadMembers(ref Utf8JsonReader json, ref JsonFields fields, int field, LedgerName name)
    {
        var text = Encoding.UTF8.GetString(fields.Text(ref json, field, ListRule));
        try
        {
            return !fields.IsGood(field) ? null
                : MemberList.Parse(text) is var list && MemberBlocks.LedgerOf(list) == name ? list
                : throw new FormatException($"The list's origin, {list.Origin}, is not that of the ledger '{name}'.");
        }
        catch (FormatException e)
        {
            fields.Refuse(field, e.Message);
            return null;
        }
    }

    private static string ReadTimeZone(ref Utf8JsonReader json, ref JsonFields fields, int field) =>
        fields.Read<string?>(ref json, field, LedgerCalendar.TryFindName, FieldRules.TimeZone) ?? LedgerCalendar.Utc;

    private static List<Amount>? ReadAmounts(
        ref Utf8JsonReader json, ref JsonFields fields, int field, InputErrors errors, string nothing)
    {
        using var place = fields.At(field);
        if (json.TokenType != JsonTokenType.StartArray)
        {
            errors.Add($"{FieldRules.Amounts}, not {StrictJson.KindOf(in json)}.");
            json.Skip();
            return null;
        }

        var before = errors.Count;
        var amounts = new List<Amount>();
        var count = 0;
        for (; json.Read() && json.TokenType != JsonTokenType.EndArray; count++)
        {
            if (count < Transfer.MaxPerTransaction)
            {
                using var item = errors.At(count);
                amounts.Add(ReadAmount(ref json, errors));
            }
            else
            {
                json.Skip();
            }
        }

        if (count is 0 or > Transfer.MaxPerTransaction)
        {
            errors.Add($"{FieldRules.Amounts}; this one has {count}.");
        }
        else if (errors.Count == before && amounts.TrueForAll(a => a.IsZero))
        {
            errors.Add($"At least one of the amounts is not zero; {nothing}.");
        }

        return amounts;
    }

    private static Amount ReadAmount(ref Utf8JsonReader json, InputErrors errors)
    {
        var amount = default(Amount);
        if (json.TokenType != JsonTokenType.String)
        {
            errors.Add($"{FieldRules.Amount}, not {StrictJson.KindOf(in json)}.");
            json.Skip();
        }
        else if (StrictJson.TryGetText(ref json, errors, "This string", out var text) && !Amount.TryParse(text, out amount))
        {
            errors.Add(FieldRules.Amount + ".");
        }

        return amount;
    }
}
