using System.Text;
using System.Text.Json;

namespace Synod.Gateway;

/// <summary>Parses a value from text, like <c>TryParse</c> of the ledger's types.</summary>
internal delegate bool TextParser<T>(string? text, out T value);

/// <summary>The names of an object's fields, in the order in which their errors are reported.</summary>
internal sealed class FieldNames(params string[] names)
{
    private readonly byte[][] _utf8 = [.. names.Select(Encoding.UTF8.GetBytes)];

    public string this[int field] => names[field];

    public int this[string name] =>
        Array.IndexOf(names, name) is >= 0 and var field ? field : throw new ArgumentException($"No field is named {name}.", nameof(name));

    /// <summary>The same names, and one more after them.</summary>
    public FieldNames And(string name) => new([.. names, name]);

    /// <summary>The names, for a message.</summary>
    public override string ToString() => names.Length == 0 ? "none" : string.Join(", ", names);

    /// <summary>The number of the field of this name; -1 if there is none.</summary>
    public int Find(ReadOnlySpan<byte> name)
    {
        var field = _utf8.Length - 1;
        while (field >= 0 && !name.SequenceEqual(_utf8[field]))
        {
            field--;
        }

        return field;
    }
}

/// <summary>
/// Iterates over the fields of one JSON object, and refuses repeated and unknown ones. A null value counts as an absent field, unless
/// the reader calls <see cref="RefuseNull"/>.
/// </summary>
internal struct JsonFields(FieldNames names, InputErrors errors)
{
    private static readonly FieldNames PendingNames = new("timeout", "postAt");

    // Bit sets, by the number of the field.
    private int _seen;
    private int _present;
    private int _bad;

    public readonly InputErrors Errors => errors;

    /// <summary>The number of a field.</summary>
    public readonly int this[string name] => names[name];

    public readonly bool Has(string name) => Has(names[name]);

    public readonly bool IsGood(string name) => IsGood(names[name]);

    public void Refuse(string name, string message) => Refuse(names[name], message);

    public void Require(string name, string rule) => Require(names[name], rule);

    /// <summary>Enters the object at the reader's position; false, with an error, if there is none.</summary>
    public readonly bool Enter(ref Utf8JsonReader json, string rule = "The value must be an object")
    {
        if (json.TokenType == JsonTokenType.StartObject)
        {
            return true;
        }

        errors.Add($"{rule}, not {StrictJson.KindOf(in json)}.");
        json.Skip();
        return false;
    }

    /// <summary>Goes to the value of the next field; false at the end of the object.</summary>
    public bool TryNext(ref Utf8JsonReader json, out int field)
    {
        while (json.Read() && json.TokenType == JsonTokenType.PropertyName)
        {
            field = names.Find(json.ValueSpan);
            if ((field >= 0 && !IsSeen(field)) || IsKnown(ref json, out field))
            {
                _seen |= 1 << field;
                json.Read();
                if (json.TokenType != JsonTokenType.Null)
                {
                    _present |= 1 << field;
                    return true;
                }
            }
            else
            {
                json.Skip();
            }
        }

        field = -1;
        return false;
    }

    /// <summary>True if the field was there and not null.</summary>
    public readonly bool Has(int field) => (_present & (1 << field)) != 0;

    /// <summary>Notes a null as an ambiguity. It is for fields whose absence means "all" or "no limit".</summary>
    /// <param name="effect">The effect of leaving the field out, such as "post all that remains".</param>
    public readonly void RefuseNull(string name, string effect)
    {
        if ((_seen & ~_present & (1 << names[name])) != 0)
        {
            errors.NoteAmbiguity($"The field '{name}' is null. Send its value, or leave the field out to {effect}.");
        }
    }

    /// <summary>True if the field was there, and nothing was wrong with it so far.</summary>
    public readonly bool IsGood(int field) => (_present & ~_bad & (1 << field)) != 0;

    /// <summary>Steps into a field until the scope is disposed.</summary>
    public readonly InputErrors.Scope At(int field) => errors.At(names[field], field + 1);

    /// <summary>Adds an error about a field.</summary>
    public void Refuse(int field, string message)
    {
        _bad |= 1 << field;
        using var place = At(field);
        errors.Add(message);
    }

    /// <summary>Adds an error if a field is not there.</summary>
    public void Require(int field, string rule)
    {
        if (!Has(field))
        {
            Refuse(field, $"The field '{names[field]}' is required. {rule}.");
        }
    }

    /// <summary>The text of a string; empty, with an error, for another kind of value.</summary>
    public ReadOnlySpan<byte> Text(scoped ref Utf8JsonReader json, int field, string rule)
    {
        if (json.TokenType != JsonTokenType.String)
        {
            Refuse(field, $"{rule}, not {StrictJson.KindOf(in json)}.");
            json.Skip();
            return default;
        }

        if (!json.ValueIsEscaped)
        {
            return json.ValueSpan;
        }

        using var place = At(field);
        if (StrictJson.TryGetText(ref json, errors, "This string", out var text))
        {
            return text;
        }

        _bad |= 1 << field;
        return default;
    }

    /// <summary>A string's value; the default, with an error, if it breaks the rule.</summary>
    public T? Read<T>(ref Utf8JsonReader json, int field, TextParser<T> parser, string rule)
    {
        var text = Text(ref json, field, rule);
        if (!IsGood(field))
        {
            return default;
        }

        if (parser(Encoding.UTF8.GetString(text), out var value))
        {
            return value;
        }

        Refuse(field, FieldRules.Broken(rule, text));
        return default;
    }

    /// <summary>An effective date; null, with an error, if it is invalid.</summary>
    public Timestamp? Date(ref Utf8JsonReader json, int field, LedgerDates dates)
    {
        var date = Read<Timestamp>(ref json, field, dates.TryParse, FieldRules.EffectiveAt);
        return IsGood(field) ? date : null;
    }

    /// <summary>True or false; false, with an error, for another kind of value.</summary>
    public bool Flag(ref Utf8JsonReader json, int field)
    {
        if (json.TokenType is JsonTokenType.True or JsonTokenType.False)
        {
            return json.GetBoolean();
        }

        Refuse(field, $"The value must be true or false, not {StrictJson.KindOf(in json)}.");
        json.Skip();
        return false;
    }

    /// <summary>A whole number's value within limits; null, with an error, if it is not within them.</summary>
    public long? Whole(ref Utf8JsonReader json, int field, long min, long max, string rule)
    {
        if (json.TokenType == JsonTokenType.Number && json.TryGetInt64(out var whole) && whole >= min && whole <= max)
        {
            return whole;
        }

        var isNumber = json.TokenType == JsonTokenType.Number;
        Refuse(field, isNumber ? FieldRules.Broken(rule, json.ValueSpan) : $"{rule}, not {StrictJson.KindOf(in json)}.");
        json.Skip();
        return null;
    }

    /// <summary>Reads metadata; empty, with an error, if it is invalid.</summary>
    public readonly Metadata Metadata(ref Utf8JsonReader json, int field)
    {
        using var place = At(field);
        return FieldRules.ReadMetadata(ref json, errors);
    }

    /// <summary>Reads the terms of a reservation; null, with an error, if they are not an object.</summary>
    public readonly PendingTerms? Pending(ref Utf8JsonReader json, int field, LedgerDates dates)
    {
        const int PostAt = 1;
        using var place = At(field);
        var inner = new JsonFields(PendingNames, errors);
        if (!inner.Enter(ref json, FieldRules.Pending))
        {
            return null;
        }

        var terms = default(PendingTerms);
        while (inner.TryNext(ref json, out var term))
        {
            terms = term == PostAt
                ? terms with { PostAt = inner.Date(ref json, term, dates) }
                : terms with { TimeoutSeconds = inner.Whole(ref json, term, 1, PendingTerms.MaxTimeoutSeconds, FieldRules.Timeout) };
        }

        if (terms.Problem() is { } problem)
        {
            inner.Refuse(PostAt, problem);
        }

        if (terms == default)
        {
            inner.RefuseNull("timeout", "reserve the money indefinitely");
            inner.RefuseNull("postAt", "reserve the money indefinitely");
        }

        return terms;
    }

    /// <summary>An amount; null, with an error, if it is invalid.</summary>
    public Amount? Amount(ref Utf8JsonReader json, int field)
    {
        var amount = Read<Amount>(ref json, field, Ledger.Amount.TryParse, FieldRules.Amount);
        return IsGood(field) ? amount : null;
    }

    /// <summary>The items of an array; none, with an error, for another kind of value. Of too many, it reads one past the most.</summary>
    public List<T> Items<T>(ref Utf8JsonReader json, int field, int most, string rule, JsonValueReader<T> read)
    {
        var items = new List<T>();
        if (json.TokenType != JsonTokenType.StartArray)
        {
            Refuse(field, $"{rule}, not {StrictJson.KindOf(in json)}.");
            json.Skip();
            return items;
        }

        using var place = At(field);
        while (json.Read() && json.TokenType != JsonTokenType.EndArray)
        {
            if (items.Count > most)
            {
                json.Skip();
                continue;
            }

            using var item = errors.At(items.Count);
            items.Add(read(ref json, errors));
        }

        return items;
    }

    /// <summary>The id of a new transaction, which may be in the header instead of the field.</summary>
    /// <param name="key">The id from the header <c>Idempotency-Key</c>; null for none.</param>
    public TransactionId TransactionId(int field, ReadOnlySpan<byte> text, TransactionId? key)
    {
        if (!Has(field) && key is { } other)
        {
            return other;
        }

        Require(field, FieldRules.TransactionId);
        if (!IsGood(field))
        {
            return default;
        }

        if (!Ledger.TransactionId.TryParse(text, out var id))
        {
            Refuse(field, FieldRules.Broken(FieldRules.TransactionId, text));
        }
        else if (key is not null && id != key)
        {
            Refuse(field, "The field 'id' and the header Idempotency-Key differ. Send only one of them, or the same value in both.");
        }

        return id;
    }

    /// <summary>Adds an error if a field is not the id of an account.</summary>
    public void CheckAccount(int field, ReadOnlySpan<byte> text)
    {
        Require(field, FieldRules.AccountId);
        if (IsGood(field) && !AccountId.TryParse(text, out _))
        {
            Refuse(field, FieldRules.Broken(FieldRules.AccountId, text));
        }
    }

    private readonly bool IsSeen(int field) => (_seen & (1 << field)) != 0;

    // The name may be written with escapes. Faults of names are reported before faults of values.
    private readonly bool IsKnown(ref Utf8JsonReader json, out int field)
    {
        field = -1;
        if (!StrictJson.TryGetText(ref json, errors, "The name of a field", out var name))
        {
            return false;
        }

        field = names.Find(name);
        if (field >= 0 && !IsSeen(field))
        {
            return true;
        }

        var text = Encoding.UTF8.GetString(name);
        using var place = errors.At(text);
        errors.Add(field >= 0
            ? $"Give the field '{text}' only once."
            : $"Unknown field {InvalidText.Quote(text)}. This object takes {names}.");
        return false;
    }
}
