using System.Collections.Concurrent;
using System.Reflection.Metadata;
using Microsoft.Extensions.Options;
using Newtonsoft.Json.Serialization;
using Orleans.Serialization;
using Orleans.Serialization.Configuration;
using Orleans.Serialization.TypeSystem;

namespace Synod.Silo;

/// <summary>
/// Names a type in stored JSON by its <see cref="AliasAttribute"/>, so that it can be renamed. Orleans' binder writes the namespace, the
/// class and the assembly instead.
/// </summary>
/// <param name="orleans">Orleans' binder, which decides about all types without an alias.</param>
internal sealed class AliasBinder(ISerializationBinder orleans, TypeConverter names, IReadOnlyDictionary<string, Type> aliases)
    : ISerializationBinder
{
    private static readonly TypeNameParseOptions Nested = new() { MaxNodes = 1_000 };

    private readonly HashSet<Type> _aliased = [.. aliases.Values];
    private readonly ConcurrentDictionary<Type, string?> _written = new();
    private readonly ConcurrentDictionary<(string? Assembly, string Name), Type> _read = new();

    /// <summary>Wraps Orleans' binder. An application's own binder stays as it is.</summary>
    public static void AddTo(IServiceCollection services) => services.AddOptions<OrleansJsonSerializerOptions>()
        .PostConfigure<TypeConverter, IOptions<TypeManifestOptions>>((json, names, manifest) =>
        {
            var settings = json.JsonSerializerSettings;
            if (settings.SerializationBinder?.GetType() == typeof(OrleansJsonSerializationBinder))
            {
                settings.SerializationBinder = new AliasBinder(settings.SerializationBinder, names, manifest.Value.WellKnownTypeAliases);
            }
        });

    public void BindToName(Type serializedType, out string? assemblyName, out string? typeName)
    {
        assemblyName = null;
        typeName = _written.GetOrAdd(serializedType, FormatWithAliases);
        if (typeName is null)
        {
            orleans.BindToName(serializedType, out assemblyName, out typeName);
        }
    }

    public Type BindToType(string? assemblyName, string typeName) => _read.GetOrAdd((assemblyName, typeName), Resolve);

    private static bool Exists(TypeName name) => name.AssemblyName is not null && Type.GetType(name.AssemblyQualifiedName) is not null;

    private static (string Type, string Assembly) Split(string name) =>
        name.IndexOf(',', name.LastIndexOf(']') + 1) is >= 0 and var comma ? (name[..comma], name[comma..]) : (name, "");

    private bool HasAlias(Type type) =>
        type.HasElementType ? HasAlias(type.GetElementType()!)
        : type.IsConstructedGenericType ? HasAlias(type.GetGenericTypeDefinition()) || type.GenericTypeArguments.Any(HasAlias)
        : _aliased.Contains(type);

    private string? FormatWithAliases(Type type)
    {
        try
        {
            return HasAlias(type) ? names.Format(type) : null;
        }
        catch (InvalidOperationException)
        {
            // Orleans does not allow a part of the type, such as the compiler's class for a collection expression.
            return null;
        }
    }

    private Type Resolve((string? Assembly, string Name) stored)
    {
        var text = stored.Assembly is null ? stored.Name : $"{stored.Name}, {stored.Assembly}";
        return TypeName.TryParse(text, out var name, Nested) && NamesAlias(name)
            ? names.Parse(WithAliases(name))
            : orleans.BindToType(stored.Assembly, stored.Name);
    }

    // A name from before a renaming stands for the type that has it as an alias, in full or without its namespace.
    private string? FindAlias(TypeName name) =>
        new[] { name.FullName, name.Name }.FirstOrDefault(aliases.ContainsKey) is { } alias && !Exists(name) ? alias : null;

    private bool NamesAlias(TypeName name) =>
        name.IsArray ? NamesAlias(name.GetElementType())
        : name.IsConstructedGenericType ? NamesAlias(name.GetGenericTypeDefinition()) || name.GetGenericArguments().Any(NamesAlias)
        : FindAlias(name) is not null;

    private string WithAliases(TypeName name)
    {
        if (name.IsArray)
        {
            var (element, assembly) = Split(WithAliases(name.GetElementType()));
            return $"{element}[{new string(',', name.GetArrayRank() - 1)}]{assembly}";
        }

        if (name.IsConstructedGenericType)
        {
            var (definition, assembly) = Split(WithAliases(name.GetGenericTypeDefinition()));
            var arguments = name.GetGenericArguments().Select(argument => $"[{WithAliases(argument)}]");
            return $"{definition}[{string.Join(',', arguments)}]{assembly}";
        }

        return FindAlias(name) ?? name.AssemblyQualifiedName;
    }
}
