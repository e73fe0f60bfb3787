using System.Globalization;

namespace Synod.Engine.Ports;

/// <summary>
/// A value in <see cref="ShardOptions"/> that is out of range. Each host builds the error message with the option name that its own users
/// type.
/// </summary>
public sealed class OptionFault
{
    private readonly string _value;
    private readonly string _range;
    private readonly string _default;

    internal OptionFault(string option, IFormattable value, string range, string byDefault)
    {
        Option = option;
        _value = value.ToString(format: null, CultureInfo.InvariantCulture);
        _range = range;
        _default = byDefault;
    }

    /// <summary>The name of the property, such as <c>MaxFormat</c>.</summary>
    public string Option { get; }

    /// <summary>A further sentence on what to do; null for none.</summary>
    internal string? Advice { get; init; }

    /// <summary>Says what is wrong, and what to do.</summary>
    /// <param name="name">The option as the host's user writes it, such as <c>--max-format</c> or <c>Synod:MaxFormat</c>.</param>
    /// <param name="text">The value as the user wrote it, such as <c>0s</c>; null to show it as .NET does.</param>
    public string Describe(string name, string? text = null) =>
        $"{name} must be {_range}, not '{text ?? _value}'. Leave it out for {_default}." + (Advice is null ? "" : $" {Advice}");
}
