using System.Collections.Concurrent;
using System.Reflection;

namespace Synod.Grains;

/// <summary>Says which permissions an API key needs for a grain call.</summary>
internal static class GrainPermissions
{
    private static readonly ConcurrentDictionary<MethodInfo, Right> Rights = new();

    /// <summary>Checks the key of a call under <see cref="CallRule.Ledger"/>.</summary>
    /// <exception cref="UnauthorizedAccessException">The key lacks a permission.</exception>
    public static void RequireForLedger(AccessKey key, IIncomingGrainCallContext call)
    {
        // Only the grain key of an ILedgerGrain names a ledger. Another grain's key may merely look like a ledger's name.
        var ledger = call.InterfaceMethod.DeclaringType == typeof(ILedgerGrain) ? LedgerNamed(call.TargetId.Key.ToString()) : null;
        foreach (var right in RightsFor(call))
        {
            if (!May(key, right, ledger))
            {
                throw new UnauthorizedAccessException($"The key '{key.Name}' lacks the permission {new Permission(right, ledger, null)}.");
            }
        }
    }

    /// <summary>Checks the key of a call under <see cref="CallRule.Application"/>.</summary>
    /// <exception cref="UnauthorizedAccessException">The key lacks the permission.</exception>
    public static void RequireForApplication(AccessKey key, IIncomingGrainCallContext call)
    {
        // Orleans writes an integer key in hex, so the grain 16 would otherwise belong to the ledger "10".
        var ledger = call.Grain is IGrainWithStringKey ? LedgerNamed(call.TargetId.Key.ToString()!.Split('/', 2)[0]) : null;
        if (!May(key, Right.Call, ledger))
        {
            throw new UnauthorizedAccessException(
                $"The key '{key.Name}' lacks the permission call for this grain. Create a key with '--may call'. "
                + "LEDGER/call admits only grains whose key is that ledger's name, or begins with it and a slash.");
        }
    }

    private static bool May(AccessKey key, Right right, LedgerName? ledger) => key.May.Any(permission => permission.Covers(right, ledger));

    private static LedgerName? LedgerNamed(string? text) => LedgerName.TryParse(text, out var name) ? name : null;

    private static IEnumerable<Right> RightsFor(IIncomingGrainCallContext call)
    {
        var right = Rights.GetOrAdd(call.InterfaceMethod, method => method.GetCustomAttribute<TakesAttribute>()?.Right ?? Right.Administer);
        var argument = call.Request.GetArgumentCount() > 0 ? call.Request.GetArgument(0) : null;
        var commands = argument as IReadOnlyList<Command>;
        var isManagement = right == Right.Write && commands is not (null or TransactionBatch) && commands.All(Permission.IsManagement);
        yield return isManagement ? Right.Manage : right;
        if (PassesOverdrafts(argument))
        {
            yield return Right.PastOverdraft;
        }
    }

    private static bool PassesOverdrafts(object? argument) => argument switch
    {
        TransactionBatch { ArePostings: true } => false,
        IReadOnlyList<Command> commands =>
            commands.Any(command => command is SubmitTransaction { PastOverdraft: true } or ReverseTransaction { PastOverdraft: true }),
        _ => argument is SettlePending { WorkIsDone: true } or CorrectTransaction { PastOverdraft: true },
    };
}
