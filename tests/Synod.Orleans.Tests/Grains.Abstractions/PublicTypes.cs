using System.Reflection;
using System.Text.Json.Serialization;
using Synod.Client;
using Synod.Ledger;
using Synod.Proofs;

namespace Synod.Grains.Tests;

/// <summary>The types of Synod that an application's grains pass on and store, found by reflection.</summary>
internal static class PublicTypes
{
    private static readonly Assembly Client = typeof(ISynodClient).Assembly;
    private static readonly Assembly[] Own = [Client, typeof(AccountId).Assembly, typeof(Hash256).Assembly, typeof(Runtime.Seen).Assembly];

    // Public classes of the client that are no data to pass on. Of a verified statement, pass on the file, which is the proof.
    private static readonly Type[] NoModels =
    [
        typeof(SynodClient), typeof(LedgerClient), typeof(SynodJson), typeof(RetryPolicy), typeof(WebhookVerification),
        typeof(LedgerDeclaration), typeof(VerifiedStatement),
    ];

    /// <summary>All data in the client's assembly, and all that its signatures and properties lead to.</summary>
    public static IReadOnlyList<Type> Models { get; } = Reach(
    [
        .. Client.GetExportedTypes().Where(type => !NoModels.Contains(type) && !type.Name.EndsWith("Options", StringComparison.Ordinal)
            && !type.IsAssignableTo(typeof(Exception)) && !type.IsAssignableTo(typeof(JsonConverter))),
        .. SignaturesOf(typeof(ISynodClient)).Where(type => !type.GenericTypeArguments.Intersect(NoModels).Any()),
        .. Own.SelectMany(assembly => assembly.GetExportedTypes()).Where(IsTextValue),
        typeof(VoidPending), typeof(SetChart),
    ]);

    /// <summary>The further types of the lower-level <see cref="ILedgerGrain"/>.</summary>
    public static IReadOnlyList<Type> Views { get; } =
        [.. Reach([.. SignaturesOf(typeof(ILedgerGrain)), .. typeof(Runtime.CommandResult).GetNestedTypes()]).Except(Models)];

    /// <summary>The views, and every command and entry that an abstract type among them may stand for.</summary>
    public static IReadOnlyList<Type> ViewsAndTheirCases { get; } =
    [
        .. Reach(
        [
            .. Views,
            .. typeof(Entry).Assembly.GetExportedTypes()
                .Where(type => type.IsSubclassOf(typeof(Entry)) || type.IsSubclassOf(typeof(Command))),
        ]).Except(Models),
    ];

    public static IEnumerable<Type> Exceptions =>
        Client.GetExportedTypes().Where(type => type.IsSubclassOf(typeof(Exception)) && !type.IsAbstract).Append(typeof(ProofException));

    /// <summary>The exceptions of <see cref="ILedgerGrain"/>.</summary>
    public static IEnumerable<Type> Failures =>
    [
        typeof(Runtime.UnavailableException), typeof(Runtime.OutcomeUnknownException), typeof(Runtime.RefusedException),
        typeof(Runtime.UpgradeIncompleteException), typeof(Runtime.LedgerNotFoundException), typeof(Runtime.NotYetException),
        typeof(Runtime.HistoryLostException),
    ];

    public static bool IsOwn(Type type) => Own.Contains(type.Assembly);

    public static PropertyInfo[] PropertiesOf(Type type) => type.GetProperties(BindingFlags.Public | BindingFlags.Instance);

    public static bool IsTextValue(Type type) => type.GetInterface(typeof(ITextValue<>).Name) is not null;

    private static IEnumerable<Type> SignaturesOf(Type contract) =>
        contract.GetMethods().SelectMany(method => method.GetParameters().Select(value => value.ParameterType).Append(method.ReturnType));

    private static Type[] Reach(Type[] roots)
    {
        var (seen, open) = (new HashSet<Type>(), new Stack<Type>(roots));
        while (open.TryPop(out var type))
        {
            if (seen.Add(type))
            {
                var properties = IsOwn(type) && !Samples.IsHandMade(type) ? PropertiesOf(type) : [];
                Type[] parts = type.HasElementType ? [type.GetElementType()!]
                    : [.. type.GenericTypeArguments, .. properties.Select(property => property.PropertyType)];
                Array.ForEach(parts, open.Push);
            }
        }

        // Synod's lists travel as a part of their models.
        return
        [
            .. seen.Where(type => IsOwn(type) && type is { IsAbstract: false, HasElementType: false, ContainsGenericParameters: false })
                .Where(type => !type.IsAssignableTo(typeof(System.Collections.IEnumerable)))
                .OrderBy(type => type.ToString(), StringComparer.Ordinal),
        ];
    }
}
