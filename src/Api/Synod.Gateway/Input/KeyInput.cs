using System.Text.Json;

namespace Synod.Gateway;

/// <summary>Reads keys and their changes from JSON (docs/reference/api/keys.md).</summary>
internal static class KeyInput
{
    /// <summary>The most changes of one import.</summary>
    public const int MaxChanges = 1_000;

    private const string MayRule = "'may' must be an array of permissions, such as read or shop/write";
    private const string ChangesRule = "The changes must be an array of at most 1,000 objects";
    private const string ChangeRule = "A change must be created, revoked or forgotten";
    private const string AuthorRule = "An author must be 32 lower-case hex digits";
    private const string HashRule = "A hash must be 64 lower-case hex digits";
    private const string TimeRule = "A time must be written like 2026-01-31T12:00:00Z";

    private static readonly FieldType<ValueList<Permission>> May =
        new(JsonKind.Array, MayRule, ReadMay) { Items = FieldTypes.AnyText };

    private static readonly FieldType<int?> Rate =
        FieldTypes.Whole(1, int.MaxValue, "A rate must be a whole number of transactions per second, at least 1");

    private static readonly FieldType<Timestamp> Expiry =
        FieldTypes.Parsed<Timestamp>(FieldRules.TryParseTime, TimeRule) with { Format = Formats.Time };

    public static readonly FieldTable<Draft> Creation = new FieldTable<Draft>()
        .Required("may", May, (key, may) => key with { May = may },
            "Its permissions, each LEDGER/RIGHT:ACCOUNTS. LEDGER/ and :ACCOUNTS are optional.")
        .Optional("rate", Rate, (key, rate) => key with { Rate = rate },
            "The maximum items per second that it may submit to one process. It needs the key log.")
        .Optional("expiresAt", Expiry, (key, end) => key with { ExpiresAt = end },
            "When it expires: a future time, in RFC 3339. It needs the key log.");

    private static readonly FieldTable<KeyRecord> Change = new FieldTable<KeyRecord>("A change of a key, as a backup has it.")
        .Optional("may", May, (key, may) => key with { May = may }, "Its permissions. Required for a creation with a name.")
        .Optional("rate", Rate, (key, rate) => key with { Rate = rate }, "Its rate, for a creation.")
        .Required("change", FieldTypes.Parsed<KeyStep>(KeyRecord.TryParseStep, ChangeRule), (key, step) => key with { Step = step },
            "created, revoked or forgotten.")
        .Required("author", FieldTypes.Parsed<AuthorId>(AuthorId.TryParse, AuthorRule), (key, author) => key with { Author = author },
            "The key's author id: 32 hex digits.")
        .Optional("name", FieldTypes.Text(AccessKey.IsName, AccessKey.NameRule[..^1]), (key, name) => key with { Name = name },
            "The key's name, unless it is erased.")
        .Optional("hash", FieldTypes.Text(AccessKey.IsHash, HashRule), (key, hash) => key with { Hash = hash },
            "The SHA-256 of its secret, in hex. Required for a creation.")
        .Optional("at", FieldTypes.Parsed<Timestamp>(Timestamp.TryParse, TimeRule), (key, at) => key with { At = at },
            "When it happened, in RFC 3339. Required for a creation.")
        .Optional("by", FieldTypes.Parsed<AuthorId>(KeyRecord.TryParseBy, AuthorRule + ", or machine"), (key, by) => key with { By = by },
            "Who did it: an author id, or machine.")
        .Optional("expiresAt", Expiry, (key, end) => key with { ExpiresAt = end }, "When it expires, for a creation.");

    private static readonly FieldType<List<KeyRecord>> Changes = FieldTypes.ArrayOf(
        Change with { ListedFirst = ["change", "author", "name", "hash"] }, ReadChange, ChangesRule, MaxChanges);

    public static readonly FieldTable<List<KeyRecord>> Import = new FieldTable<List<KeyRecord>>("Keys of another store.")
        .Required("changes", Changes with { Range = (null, MaxChanges) }, (_, all) => all, "All changes of each key, in their order.");

    public static Draft Read(ref Utf8JsonReader json, InputErrors errors) => Creation.Read(ref json, errors, new([], null));

    public static IReadOnlyList<KeyRecord> ReadImport(ref Utf8JsonReader json, InputErrors errors)
    {
        var records = new List<KeyRecord>();
        if (Import.TryRead(ref json, errors, ref records, out var fields) && records.Count > MaxChanges)
        {
            fields.Refuse("changes", ChangesRule + ".");
        }
        else if (!errors.Any && records.GroupBy(record => record.Author).FirstOrDefault(key => !IsHistory([.. key])) is { } wrong)
        {
            fields.Refuse(
                "changes",
                $"The changes of {wrong.Key} are not the history of one key. They must be created, revoked and forgotten, in this order, "
                + "each at most once and under one name. A valid key has a name, and a forgotten one has none.");
        }

        return records;
    }

    private static bool IsHistory(KeyRecord[] records) =>
        records.Zip(records.Skip(1)).All(pair => pair.First.Step + 1 == pair.Second.Step && pair.First.Name == pair.Second.Name)
        && records[^1] is not ({ Step: KeyStep.Created, Name: null } or { Step: KeyStep.Forgotten, Name: not null });

    private static KeyRecord ReadChange(ref Utf8JsonReader json, InputErrors errors)
    {
        var record = new KeyRecord(KeyStep.Created, AuthorId.None, null);
        if (!Change.TryRead(ref json, errors, ref record, out var fields) || !fields.IsGood("change"))
        {
            return record;
        }

        if (record.Step == KeyStep.Created)
        {
            fields.Require("hash", HashRule);
            fields.Require("at", TimeRule);
            if (fields.Has("name"))
            {
                fields.Require("may", MayRule);
            }
        }
        else if (fields.Has("may") || fields.Has("hash") || fields.Has("rate") || fields.Has("expiresAt"))
        {
            errors.Add("Only a change of the kind 'created' can have may, hash, rate and expiresAt.");
        }

        return record;
    }

    private static ValueList<Permission> ReadMay(ref Utf8JsonReader json, ref JsonFields fields, int field, BodyContext context)
    {
        Permission[] may = [.. fields.Items(ref json, field, int.MaxValue, MayRule, ReadPermission).OfType<Permission>()];
        if (may.Length == 0 && fields.IsGood(field))
        {
            fields.Refuse(field, "Give the key at least one permission.");
        }

        return new(may);
    }

    private static Permission? ReadPermission(ref Utf8JsonReader json, InputErrors errors)
    {
        var problem = MayRule + ".";
        if (StrictJson.TextOrNull(ref json) is { } text && Permission.TryParse(text, out var permission, out problem))
        {
            return permission;
        }

        errors.Add(problem);
        json.Skip();
        return null;
    }

    public readonly record struct Draft(IReadOnlyList<Permission> May, int? Rate, Timestamp? ExpiresAt = null);
}
