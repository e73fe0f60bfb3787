using System.Text.Json;

namespace Synod.Gateway;

/// <summary>Reads keys and their changes from JSON (docs/reference/api/keys.md).</summary>
internal static class KeyInput
{
    /// <summary>The most changes of one import.</summary>
    public const int MaxChanges = 1_000;

    private const int May = 0;
    private const int Rate = 1;
    private const int Change = 2;
    private const int Author = 3;
    private const int Name = 4;
    private const int Hash = 5;
    private const int At = 6;

    private const string MayRule = "May is an array of permissions such as read or shop/write";
    private const string ChangesRule = "Changes are an array of at most 1,000 objects";
    private const string ChangeRule = "A change is created, revoked or forgotten";
    private const string AuthorRule = "An author is 32 hex digits of 0-9 a-f";
    private const string HashRule = "A hash is 64 hex digits of 0-9 a-f";
    private const string TimeRule = "A time is written as in 2026-01-31T12:00:00Z";

    private static readonly FieldNames KeyNames = new("may", "rate");
    private static readonly FieldNames ChangeNames = new("may", "rate", "change", "author", "name", "hash", "at", "by");
    private static readonly FieldNames ImportNames = new("changes");

    public static (IReadOnlyList<Permission> May, int? Rate) Read(ref Utf8JsonReader json, InputErrors errors)
    {
        var fields = new JsonFields(KeyNames, errors);
        (IReadOnlyList<Permission> may, int? rate) = ([], null);
        if (fields.Enter(ref json))
        {
            while (fields.TryNext(ref json, out var field))
            {
                (may, rate) = field == May ? (ReadMay(ref json, ref fields), rate) : (may, ReadRate(ref json, ref fields));
            }

            fields.Require(May, MayRule);
        }

        return (may, rate);
    }

    public static IReadOnlyList<KeyRecord> ReadImport(ref Utf8JsonReader json, InputErrors errors)
    {
        const int Changes = 0;
        var (fields, records) = (new JsonFields(ImportNames, errors), new List<KeyRecord>());
        if (fields.Enter(ref json))
        {
            while (fields.TryNext(ref json, out _))
            {
                records = fields.Items(ref json, Changes, MaxChanges, ChangesRule, ReadChange);
            }

            fields.Require(Changes, ChangesRule);
        }

        if (records.Count > MaxChanges)
        {
            fields.Refuse(Changes, ChangesRule + ".");
        }
        else if (!errors.Any && records.GroupBy(record => record.Author).FirstOrDefault(key => !IsHistory([.. key])) is { } wrong)
        {
            fields.Refuse(
                Changes,
                $"The changes of {wrong.Key} are no key's history: created, revoked and forgotten come in this order, each at most once "
                + "and under one name. A valid key has a name, and a forgotten one has none.");
        }

        return records;
    }

    private static bool IsHistory(KeyRecord[] records) =>
        records.Zip(records.Skip(1)).All(pair => pair.First.Step + 1 == pair.Second.Step && pair.First.Name == pair.Second.Name)
        && records[^1] is not ({ Step: KeyStep.Created, Name: null } or { Step: KeyStep.Forgotten, Name: not null });

    private static KeyRecord ReadChange(ref Utf8JsonReader json, InputErrors errors)
    {
        var (fields, record) = (new JsonFields(ChangeNames, errors), new KeyRecord(KeyStep.Created, AuthorId.None, null));
        if (!fields.Enter(ref json))
        {
            return record;
        }

        while (fields.TryNext(ref json, out var field))
        {
            record = field switch
            {
                May => record with { May = ReadMay(ref json, ref fields) },
                Rate => record with { Rate = ReadRate(ref json, ref fields) },
                Change => record with { Step = fields.Read<KeyStep>(ref json, field, KeyRecord.TryParseStep, ChangeRule) },
                Author => record with { Author = fields.Read<AuthorId>(ref json, field, AuthorId.TryParse, AuthorRule) },
                Name => record with { Name = fields.Read<string>(ref json, field, IsName, AccessKey.NameRule[..^1]) },
                Hash => record with { Hash = fields.Read<string>(ref json, field, IsHash, HashRule) },
                At => record with { At = fields.Read<Timestamp>(ref json, field, Timestamp.TryParse, TimeRule) },
                _ => record with { By = fields.Read<AuthorId>(ref json, field, KeyRecord.TryParseBy, AuthorRule + ", or machine") },
            };
        }

        fields.Require(Change, ChangeRule);
        fields.Require(Author, AuthorRule);
        if (fields.IsGood(Change) && record.Step == KeyStep.Created)
        {
            fields.Require(Hash, HashRule);
            fields.Require(At, TimeRule);
            if (fields.Has(Name))
            {
                fields.Require(May, MayRule);
            }
        }
        else if (fields.IsGood(Change) && (fields.Has(May) || fields.Has(Hash) || fields.Has(Rate)))
        {
            errors.Add("Only a creation has may, hash and rate.");
        }

        return record;
    }

    private static bool IsName(string? text, out string name) => AccessKey.IsName(name = text ?? "");

    private static bool IsHash(string? text, out string hash) => AccessKey.IsHash(hash = text ?? "");

    private static int? ReadRate(ref Utf8JsonReader json, ref JsonFields fields) =>
        (int?)fields.Whole(ref json, Rate, 1, int.MaxValue, "A rate is a whole number of transactions per second, at least 1");

    private static ValueList<Permission> ReadMay(ref Utf8JsonReader json, ref JsonFields fields)
    {
        Permission[] may = [.. fields.Items(ref json, May, int.MaxValue, MayRule, ReadPermission).OfType<Permission>()];
        if (may.Length == 0 && fields.IsGood(May))
        {
            fields.Refuse(May, "A key permits something.");
        }

        return new(may);
    }

    private static Permission? ReadPermission(ref Utf8JsonReader json, InputErrors errors)
    {
        var problem = MayRule + ".";
        if (json.TokenType == JsonTokenType.String && Permission.TryParse(json.GetString()!, out var permission, out problem))
        {
            return permission;
        }

        errors.Add(problem);
        json.Skip();
        return null;
    }
}
