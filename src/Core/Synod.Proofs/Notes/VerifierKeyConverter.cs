using System.ComponentModel;
using System.Globalization;

namespace Synod.Proofs;

/// <summary>Converts a verifier key from and to its text, for an application's configuration and grain state.</summary>
internal sealed class VerifierKeyConverter : TypeConverter
{
    public override bool CanConvertFrom(ITypeDescriptorContext? context, Type sourceType) => sourceType == typeof(string);

    public override object ConvertFrom(ITypeDescriptorContext? context, CultureInfo? culture, object value) =>
        VerifierKey.Parse((string)value);

    public override object? ConvertTo(ITypeDescriptorContext? context, CultureInfo? culture, object? value, Type destinationType) =>
        value is VerifierKey { Replacement: not null } key
            ? throw new NotSupportedException(
                $"The key {key.KeyId:x8} of {key.Name} was replaced. Its text lacks that limit, so a reader would trust it for later "
                + "checkpoints too. Keep the text of the key history instead, and read it with TrustedKeys.Parse.")
            : base.ConvertTo(context, culture, value, destinationType);
}
