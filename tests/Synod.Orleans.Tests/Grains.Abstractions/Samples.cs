using System.Collections;
using System.Globalization;
using System.Numerics;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Synod.Client;
using Synod.Ledger;
using Synod.Proofs;

namespace Synod.Grains.Tests;

/// <summary>
/// Builds a value of any type by reflection. A full sample has no default value anywhere, and a least one has all that it can have. A value
/// depends only on its type and its property's name. The golden grain state has the full samples, so those here must not change.
/// </summary>
internal static class Samples
{
    // Newtonsoft.Json rewrites a string that it takes for a date.
    private const string LikeADate = "2026-01-02T03:04:05.000+01:00";

    private static readonly JsonNode Receipts =
        JsonNode.Parse(File.ReadAllText(Checkout.PathOf("tests/Synod.Core.Tests/Ledger/golden/receipts.json")))!;

    private static readonly VerifierKey[] Keys = [.. Receipts["keys"]!.AsArray().Select(key => VerifierKey.Parse((string)key!))];
    private static readonly string[] MemberLines = [.. Enumerable.Range(1, 4).Select(MemberLine)];

    // The argument is the name of the property, and empty for a least sample.
    private static readonly Dictionary<Type, Func<string, object>> HandMade = new()
    {
        [typeof(string)] = name => name switch { "" => "", "Reference" => LikeADate, "Origin" => "example.com/shop/0", _ => name + " ü" },
        [typeof(bool)] = name => name != "",
        [typeof(byte[])] = Encoding.UTF8.GetBytes,
        [typeof(ReadOnlyMemory<byte>)] = name => new ReadOnlyMemory<byte>(Encoding.UTF8.GetBytes(name)),
        [typeof(BigInteger)] = name => -BigInteger.Pow(10, 40) * name.Length,
        [typeof(UInt128)] = name => (UInt128)ulong.MaxValue * (uint)name.Length,
        [typeof(DateOnly)] = name => DateOnly.FromDayNumber(name.Length),
        [typeof(TimeSpan)] = name => TimeSpan.FromSeconds(name.Length),
        [typeof(DateTimeOffset)] = name => DateTimeOffset.UnixEpoch.AddDays(name.Length),
        [typeof(Exception)] = name => new TimeoutException(name),
        [typeof(AccountId)] = name => AccountId.Parse("a:" + name),
        [typeof(TransactionId)] = name => TransactionId.Parse("t/" + name),
        [typeof(LedgerName)] = name => LedgerName.Parse("shop-" + name.Length),
        [typeof(Asset)] = name => Asset.Parse(name == "" ? "JPY/0" : "EUR/2"),
        [typeof(Reference)] = name => Reference.Parse(name == "" ? "" : LikeADate),
        [typeof(Timestamp)] = name => new Timestamp(name == "" ? 0 : 1_767_225_600_000_000 + name.Length),
        [typeof(Hash256)] = name => name == "" ? default : Hash256.Of(Encoding.UTF8.GetBytes(name)),
        [typeof(Metadata)] = name => name != "" && Metadata.TryCreate([new("at", LikeADate), new("$id", "")], out var metadata, out _)
            ? metadata
            : Metadata.None,
        [typeof(MetadataOwner)] = name => name == ""
            ? new MetadataOwner(TransactionId.Parse("t"))
            : new MetadataOwner(AccountId.Parse("a")),
        [typeof(ReadPoint)] = name => name == "" ? ReadPoint.AtHeight(0) : ReadPoint.AtTime(new Timestamp(1_767_225_600_000_001)),
        [typeof(Chart)] = name => name == "" ? Chart.None : Chart.Create(1, [new("a:*") { Asset = Asset.Parse("EUR/2"), With = ["b"] }])!,
        [typeof(VerifierKey)] = name => Keys[name == "" ? 0 : 1],
        [typeof(MemberList)] = name => Members(hasAddresses: name != ""),
        [typeof(TransactionReceipt)] = name => Receipt(isWitnessed: name != ""),
        [typeof(CheckpointProof)] = name => CheckpointProof.Parse(Encoding.UTF8.GetBytes(
            (name == "" ? "old 0\n" : $"old 1\n{Hash256.Of([1]).ToBase64()}\n") + "\n" + TextOf("reservation").Split("\n\n", 2)[1])),
        [typeof(Command)] = name => Of(typeof(SubmitTransaction), name),
        [typeof(Entry)] = _ => Receipt(isWitnessed: false).Entry,
        [typeof(ResolutionEntry)] = _ => new PendingVoided(new Timestamp(2), TransactionId.Parse("t")),
        [typeof(Checkpoint)] = _ => Receipt(isWitnessed: false).Proof.Checkpoint,
        [typeof(TransactionEntry)] = _ => new TransactionPosted(
            new Timestamp(1), TransactionId.Parse("t"), (TransferList)Full(typeof(TransferList)), default, null, null),
        [typeof(Runtime.CommandResult)] = _ => Full(typeof(Runtime.CommandResult.Refused)),
        [typeof(Runtime.EventFilter)] = name => new Runtime.EventFilter(name, Runtime.EventKinds.All).WithBalances(name != "", name.Length),
    };

    public static bool IsHandMade(Type type) => HandMade.ContainsKey(type);

    public static object Full(Type type) => Of(type, "Value");

    public static object Least(Type type) => Of(type, "");

    /// <summary>A line for each value that the public properties show: <c>.Transfers[0].Amount = 5</c>.</summary>
    public static IEnumerable<string> Describe(object? value, string path = "") => value switch
    {
        _ when path.Length > 500 => throw new NotSupportedException($"The properties form a cycle: {path}"),
        ReadOnlyMemory<byte> bytes => [$"{path} = {Convert.ToHexString(bytes.Span)}"],
        IEnumerable items and not string => items.Cast<object>().SelectMany((item, i) => Describe(item, $"{path}[{i}]"))
            .Prepend($"{path} = a list"),
        not null when PublicTypes.IsOwn(value.GetType()) && !HasOwnText(value.GetType()) => PublicTypes.PropertiesOf(value.GetType())
            .Where(property => property.DeclaringType != typeof(Exception) || property.Name == nameof(Exception.Message))
            .Where(property => !property.PropertyType.IsByRefLike && property.GetIndexParameters() is [])
            .SelectMany(property => Describe(property.GetValue(value), $"{path}.{property.Name}")),
        _ => [string.Create(CultureInfo.InvariantCulture, $"{path} = {value ?? "null"}")],
    };

    private static bool HasOwnText(Type type) => type.IsEnum
        || (type.GetMethod(nameof(ToString), []) is { } text && text.DeclaringType == type
            && !text.IsDefined(typeof(CompilerGeneratedAttribute)));

    private static object Of(Type type, string name) => type switch
    {
        _ when HandMade.TryGetValue(type, out var make) => make(name),
        _ when Nullable.GetUnderlyingType(type) is { } inner => Of(inner, name),
        { IsEnum: true } => Enum.ToObject(type, name == "" ? 0 : Convert.ToInt64(Enum.GetValues(type).GetValue(1), null)),
        _ when type.IsPrimitive || type == typeof(decimal) => Convert.ChangeType(name.Length, type, null),
        { IsInterface: true, GenericTypeArguments: [_] or [_, _] } => typeof(Samples)
            .GetMethod(type.GenericTypeArguments is [_] ? nameof(ListOf) : nameof(MapOf), BindingFlags.Static | BindingFlags.NonPublic)!
            .MakeGenericMethod(type.GenericTypeArguments).Invoke(null, [name])!,
        _ => Construct(type, name),
    };

    // Collection expressions, whose class is the compiler's own. The same instance twice makes a reference in the state.
    private static IReadOnlyList<T> ListOf<T>(string name) => name != "" && (T)Of(typeof(T), name) is var item ? [item, item] : [];

    private static Dictionary<TKey, T> MapOf<TKey, T>(string name)
        where TKey : notnull => name == "" ? [] : new() { [(TKey)Of(typeof(TKey), name)] = (T)Of(typeof(T), name) };

    private static object Construct(Type type, string name)
    {
        var nullability = new NullabilityInfoContext();
        var constructor = type.GetConstructors().MaxBy(one => one.GetParameters().Length)
            ?? throw new NotSupportedException($"{type} has no public constructor. Add it to {nameof(Samples)}.{nameof(HandMade)}.");
        var value = constructor.Invoke(
            [.. constructor.GetParameters().Select(one => Part(one.ParameterType, one.Name!, nullability.Create(one)))]);

        // Only a consortium's own process sets the members of a ledger, so no grain call carries them. A mark would change the id of a
        // failed event, which the golden grain state has. Likewise, unlisted legs would change what is available of a listed account.
        foreach (var property in PublicTypes.PropertiesOf(type).Where(one => one.SetMethod is { IsPublic: true })
            .Where(one => PublicTypes.IsOwn(one.DeclaringType!))
            .Where(one => (type, one.Name) != (typeof(CreateLedger), nameof(CreateLedger.Members)))
            .Where(one => (type, one.Name) != (typeof(Runtime.ListedAccount), nameof(Runtime.ListedAccount.Legs)))
            .Where(one => (type, one.Name) != (typeof(Runtime.FailedEvent), nameof(Runtime.FailedEvent.IdMark))))
        {
            property.SetValue(value, Part(property.PropertyType, property.Name, nullability.Create(property)));
        }

        return value;

        object? Part(Type of, string own, NullabilityInfo info) =>
            name != "" ? Of(of, type.IsValueType && PublicTypes.IsTextValue(type) ? name : own)
            : info.ReadState == NullabilityState.Nullable && !type.IsGenericType ? null : Of(of, "");
    }

    private static string TextOf(params string[] parts) =>
        string.Concat(parts.SelectMany(part => Receipts["parts"]![part]!["text"]!.AsArray().Select(line => (string)line! + "\n")));

    private static TransactionReceipt Receipt(bool isWitnessed)
    {
        var file = Encoding.UTF8.GetBytes(TextOf("reservation posted", "reservation", "leg on shard 1", "leg on shard 2"));
        var proven = LedgerReceipt.Verify(file, Keys);
        var proof = proven.Subject.Proof with { Witnesses = isWitnessed ? [new("witness.example", DateTimeOffset.UnixEpoch)] : [] };
        return new(file, proven with { Subject = proven.Subject with { Proof = proof } });
    }

    private static MemberList Members(bool hasAddresses)
    {
        var list = MemberList.Parse(
            $"synod members 2\nledger trade.example/trade/0 2026-01-01T00:00:00Z\n{string.Join('\n', MemberLines)}\nissuer EUR/2 m1\n");
        return hasAddresses ? list : MemberList.FromKey(list.Key.Span)!;
    }

    private static string MemberLine(int number)
    {
        using var key = ECDsa.Create(new ECParameters { Curve = ECCurve.NamedCurves.nistP256, D = [.. new byte[31], (byte)number] });
        return MemberList.LineOf($"m{number}", $"m{number}.example:7447", key.ExportSubjectPublicKeyInfo());
    }
}
