using System.Globalization;
using System.Reflection;
using Synod.Engine.Shards;

namespace Synod.Grains.Tests;

/// <summary>
/// <c>wire-names.txt</c> pins the protocol between silos: aliases, the numbers of fields, and the full names of types without an alias.
/// With UPDATE_WIRE_NAMES=1 new lines are added to it, and none is removed.
/// </summary>
public class WireNamesTests
{
    private const BindingFlags Declared = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;
    private const string Request = "request ";
    private const string Argument = "argument ";

    private static readonly string Golden = Checkout.PathOf("tests/Synod.Orleans.Tests/golden/wire-names.txt");

    private static readonly string[] Current =
    [
        .. new[] { typeof(ILedgerGrain), typeof(SiloProtocol) }.SelectMany(type => type.Assembly.GetTypes())
            .Where(type => type.Namespace?.StartsWith("Synod", StringComparison.Ordinal) == true)
            .SelectMany(type => Conversions(type).Concat(Aliased(type)).Concat(GrainType(type))),
        .. new OperationCatalog().All.SelectMany(Operation),
        .. RequestTypes.OfShards().SelectMany(FieldsAlwaysSent),
        .. RequestTypes.OfLedgerGrain().Select(type => $"{Argument}{AliasOf(type)} has {CountFields(type)} fields"),
        .. Reasons(),
    ];

    [Fact]
    public void No_name_on_the_wire_has_changed()
    {
        var gone = Outdated().Except(Outdated(Request)).Except(Outdated(Argument)).ToArray();

        Assert.True(
            gone.Length == 0,
            $"Silos of the last release send these names. Restore them, or raise SiloProtocol.Version:\n{string.Join('\n', gone)}");
    }

    [Fact]
    public void A_new_field_of_a_request_is_not_sent_at_its_default()
    {
        var grown = Outdated(Request);

        Assert.True(
            grown.Length == 0,
            "An older silo would refuse every call with these types, even if the new field is unused. Give each surrogate "
            + $"[OmitDefaultMemberValues]:\n{string.Join('\n', grown)}");
    }

    [Fact]
    public void No_argument_of_the_ledger_grain_gains_a_field_unnoticed()
    {
        var grown = Outdated(Argument);

        Assert.Contains(typeof(Surrogates.BoundSurrogate), RequestTypes.OfLedgerGrain());
        Assert.Contains(typeof(Surrogates.ChartRuleSurrogate), RequestTypes.OfLedgerGrain());
        Assert.True(
            grown.Length == 0,
            "An older silo would execute a client app's call without the new field. Follow \"Extend a call of ILedgerGrain\" in "
            + $"src/CHANGING.md before you remove these lines from wire-names.txt:\n{string.Join('\n', grown)}");
    }

    [Fact]
    public void Every_name_on_the_wire_is_pinned()
    {
        var pinned = File.ReadAllLines(Golden);
        var added = Current.Except(pinned).ToArray();
        if (Environment.GetEnvironmentVariable("UPDATE_WIRE_NAMES") == "1")
        {
            File.WriteAllText(Golden, string.Concat(pinned.Concat(added).Order(StringComparer.Ordinal).Select(line => line + "\n")));
            return;
        }

        Assert.True(
            added.Length == 0,
            $"Run: dotnet test tests/Synod.Orleans.Tests --filter WireNames -e UPDATE_WIRE_NAMES=1\n{string.Join('\n', added)}");
    }

    private static string[] Outdated(string start = "") =>
        [.. File.ReadLines(Golden).Except(Current).Where(line => line.StartsWith(start, StringComparison.Ordinal))];

    // A demotion travels as its reason, from which each silo derives the cause.
    private static IEnumerable<string> Reasons() =>
        from constant in typeof(Demotion).GetFields(BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic)
        let reason = (string)constant.GetRawConstantValue()!
        select $"demotion \"{reason}\" is {new Demotion("", reason).Cause}";

    // A default is part of the protocol, since an argument that has it is not sent.
    private static IEnumerable<string> Operation(OperationCodec operation) => operation.Fields
        .Select(field => $"operation {operation.Name} #{field.Number} {field.Name}: {NameOf(field.WireType)}{DefaultOf(field)}")
        .Prepend($"operation {operation.Name} -> {NameOf(operation.Result)}");

    private static string DefaultOf(OperationField field) => field.Default switch
    {
        string text => $" = \"{text}\"",
        Enum value => $" = {value:D}",
        IConvertible number => $" = {number.ToString(CultureInfo.InvariantCulture)}",
        _ => "",
    };

    // A surrogate that omits its defaults may grow, so it keeps whatever line it has.
    private static IEnumerable<string> FieldsAlwaysSent(Type type)
    {
        var start = $"{Request}{AliasOf(type)} always sends ";
        return type.IsDefined(typeof(OmitDefaultMemberValuesAttribute))
            ? File.ReadLines(Golden).Where(line => line.StartsWith(start, StringComparison.Ordinal))
            : [$"{start}{CountFields(type)} fields"];
    }

    private static int CountFields(Type surrogate) => surrogate.GetConstructors().Single().GetParameters().Length;

    private static IEnumerable<string> Conversions(Type type) =>
        from converter in type.GetInterfaces()
        where type.IsDefined(typeof(RegisterConverterAttribute)) && converter.IsGenericType
        where converter.GetGenericTypeDefinition() == typeof(IConverter<,>)
        select $"converted {NameOf(converter.GenericTypeArguments[0])} as {NameOf(converter.GenericTypeArguments[1])}";

    private static IEnumerable<string> Aliased(Type type)
    {
        if (AliasOf(type) is not { } alias)
        {
            yield break;
        }

        yield return $"alias {alias}";

        // Orleans numbers the parameters of a record by their position.
        foreach (var value in type.GetConstructors().Take(1).SelectMany(constructor => constructor.GetParameters()))
        {
            yield return $"alias {alias} #{value.Position}: {NameOf(value.ParameterType)}";
        }

        // An interface's default for an inherited method is no call of its own.
        foreach (var member in type.GetMembers(Declared).Where(member => member is not MethodInfo { IsPrivate: true }))
        {
            if (member is MethodInfo method && type.IsInterface)
            {
                var values = string.Join(", ", method.GetParameters().Select(parameter => NameOf(parameter.ParameterType)));
                yield return $"alias {alias} call {AliasOf(method) ?? method.Name}({values}) -> {NameOf(method.ReturnType)}";
            }
            else if (member.GetCustomAttribute<IdAttribute>() is { } field)
            {
                var value = (member as FieldInfo)?.FieldType ?? ((PropertyInfo)member).PropertyType;
                yield return $"alias {alias} field {field.Id}: {NameOf(value)}";
            }
        }
    }

    private static IEnumerable<string> GrainType(Type type) =>
        from name in type.GetCustomAttributes<GrainTypeAttribute>()
        from contract in type.GetInterfaces()
        where AliasOf(contract) is not null
        select $"grain {name.GetGrainType(null!, type)} is {AliasOf(contract)}";

    private static string? AliasOf(MemberInfo member) => member.GetCustomAttributes<AliasAttribute>(inherit: false).FirstOrDefault()?.Alias;

    private static string NameOf(Type type) => type switch
    {
        { IsGenericParameter: true } => $"T{type.GenericParameterPosition}",
        { IsArray: true } => $"{NameOf(type.GetElementType()!)}[]",
        { IsGenericType: true, IsGenericTypeDefinition: false } =>
            $"{NameOf(type.GetGenericTypeDefinition())}<{string.Join(", ", type.GenericTypeArguments.Select(NameOf))}>",
        _ when type.FullName!.StartsWith("System.", StringComparison.Ordinal) => type.Name,
        _ => AliasOf(type) ?? $"{type.FullName}@{type.Assembly.GetName().Name}",
    };
}
