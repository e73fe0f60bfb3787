using System.Text.Json;

namespace Synod.Server.Shared;

/// <summary>Reads a claim that may be nested in others, such as Keycloak's <c>realm_access.roles</c>.</summary>
internal static class ClaimPath
{
    /// <summary>The words of a claim that is a text or a list of texts; none if it is missing, or something else.</summary>
    public static IEnumerable<string> WordsOf(JsonElement claims, string path)
    {
        var claim = Find(claims, path);
        JsonElement[] values = claim.ValueKind == JsonValueKind.Array ? [.. claim.EnumerateArray()] : [claim];
        return values.Where(value => value.ValueKind == JsonValueKind.String).SelectMany(value => value.GetString()!.Split(' '));
    }

    // Names have dots too: Auth0's custom claims are addresses, and Keycloak's are clients' ids. So the longest name that exists wins.
    private static JsonElement Find(JsonElement claims, string path)
    {
        for (var end = path.Length; end > 0 && claims.ValueKind == JsonValueKind.Object; end = path.LastIndexOf('.', end - 1))
        {
            if (claims.TryGetProperty(path.AsSpan(0, end), out var claim))
            {
                return end == path.Length ? claim : Find(claim, path[(end + 1)..]);
            }
        }

        return default;
    }
}
