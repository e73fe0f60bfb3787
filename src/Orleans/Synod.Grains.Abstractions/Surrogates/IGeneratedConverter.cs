using Riok.Mapperly.Abstractions;

// Mapperly copies members by name, and converts only lists by itself. Any other conversion must be declared, as in FieldConversions.
[assembly: MapperDefaults(
    EnabledConversions = MappingConversionType.Enumerable,
    PreferParameterlessConstructors = false,
    ThrowOnPropertyMappingNullMismatch = true)]

namespace Synod.Grains.Surrogates;

/// <summary>
/// An Orleans converter whose methods Mapperly can generate, which it cannot for the <c>in</c> parameters of Orleans' own interface.
/// A property that a generated method does not map fails the build.
/// </summary>
/// <remarks>
/// If the two types differ too much, generate only <see cref="FromSurrogate"/>, and call the surrogate's constructor by hand. A new
/// property then needs a new field, and the compiler asks for its argument.
/// </remarks>
internal interface IGeneratedConverter<TValue, TSurrogate> : IConverter<TValue, TSurrogate>
    where TSurrogate : struct
{
    TValue FromSurrogate(TSurrogate surrogate);

    TSurrogate ToSurrogate(TValue value);

    TValue IConverter<TValue, TSurrogate>.ConvertFromSurrogate(in TSurrogate surrogate) => FromSurrogate(surrogate);

    TSurrogate IConverter<TValue, TSurrogate>.ConvertToSurrogate(in TValue value) => ToSurrogate(value);
}
