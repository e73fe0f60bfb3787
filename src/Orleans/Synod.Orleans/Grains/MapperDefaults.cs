using Riok.Mapperly.Abstractions;

// The same as for the surrogates of Synod.Grains.Abstractions, which has them beside IGeneratedConverter.
[assembly: MapperDefaults(
    EnabledConversions = MappingConversionType.Enumerable,
    PreferParameterlessConstructors = false,
    ThrowOnPropertyMappingNullMismatch = true)]
