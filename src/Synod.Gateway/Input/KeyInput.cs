using System.Text.Json;

namespace Synod.Gateway;

/// <summary>Reads a key's permissions from JSON (docs/reference/api/keys.md).</summary>
internal static class KeyInput
{
    private const int May = 0;
    private const string Rule = "May is an array of permissions such as read or shop/write";
    private static readonly FieldNames Names = new("may");

    public static IReadOnlyList<Permission> Read(ref Utf8JsonReader json, InputErrors errors)
    {
        var fields = new JsonFields(Names, errors);
        var may = new List<Permission>();
        if (!fields.Enter(ref json))
        {
            return may;
        }

        while (fields.TryNext(ref json, out var field))
        {
            using var place = fields.At(field);
            if (json.TokenType != JsonTokenType.StartArray)
            {
                errors.Add($"{Rule}, not {StrictJson.KindOf(in json)}.");
                json.Skip();
                continue;
            }

            for (var i = 0; json.Read() && json.TokenType != JsonTokenType.EndArray; i++)
            {
                using var item = errors.At(i);
                var problem = Rule + ".";
                if (json.TokenType == JsonTokenType.String && Permission.TryParse(json.GetString()!, out var permission, out problem))
                {
                    may.Add(permission);
                }
                else
                {
                    errors.Add(problem);
                    json.Skip();
                }
            }

            if (may.Count == 0)
            {
                errors.Add("A key permits something.");
            }
        }

        fields.Require(May, Rule);
        return may;
    }
}
