using System.Globalization;
using System.Text;

namespace Synod.Ledger;

/// <summary>A ledger's record of the application's declaration that has set its chart of accounts.</summary>
/// <param name="Version">The declaration's version. An application leaves the chart of a higher version alone.</param>
/// <param name="Fingerprint">Identifies the declared rules, in 32 hex digits. The chart has other rules if it was edited.</param>
public sealed record ChartDeclaration(int Version, string Fingerprint)
{
    /// <summary>The most fingerprints in <see cref="Replaces"/>.</summary>
    public const int MaxReplaced = 100;

    /// <summary>The setting of shard 0 that has the <see cref="ToText">text</see>.</summary>
    public const string SettingName = "chart-declaration";

    private const int FingerprintLength = 32;

    /// <summary>True if the chart may be changed without a new declaration.</summary>
    public bool AllowsEdits { get; init; }

    /// <summary>The fingerprints of earlier declarations with the same version.</summary>
    public IReadOnlyList<string> Replaces { get; init => field = new ValueList<string>([.. value ?? []]); } = new ValueList<string>([]);

    /// <summary>The fingerprint of valid rules that fit in a chart.</summary>
    public static string FingerprintOf(IReadOnlyList<ChartRule> rules) =>
        Hash256.Of(Encoding.UTF8.GetBytes(Chart.Create(0, rules)!.Text)).ToString()[..FingerprintLength];

    /// <summary>Reads the stored text; null for any other.</summary>
    public static ChartDeclaration? FromText(string? text) =>
        text?.Split(' ') is [var number, ("edits" or "fixed") and var edits, var fingerprint, .. var replaces]
        && int.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var version)
            ? new(version, fingerprint) { AllowsEdits = edits == "edits", Replaces = replaces }
            : null;

    /// <summary>The stored text (docs/reference/formats.md, "Entry").</summary>
    public string ToText() =>
        string.Join(' ', [Version.ToString(CultureInfo.InvariantCulture), AllowsEdits ? "edits" : "fixed", Fingerprint, .. Replaces]);

    /// <summary>An error message if it is malformed; otherwise null.</summary>
    public string? Problem() =>
        Version < 0 ? "The version must be 0 or greater."
        : Replaces.Count > MaxReplaced ? $"A declaration can replace at most {MaxReplaced} others."
        : !Replaces.Append(Fingerprint).All(IsFingerprint) ? $"A fingerprint must have {FingerprintLength} lower-case hex digits."
        : null;

    private static bool IsFingerprint(string? text) => text?.Length == FingerprintLength && text.All(char.IsAsciiHexDigitLower);
}
