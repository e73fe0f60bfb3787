namespace Synod.Grains;

/// <summary>Explains the failure of a call that a silo of an earlier version cannot read.</summary>
internal sealed class OlderSilos : IOutgoingGrainCallFilter
{
    private const string CalledSilo = "the silo that took the call";

    /// <summary>True for the response of Orleans to a method whose alias it does not know.</summary>
    public static bool Caused(Exception e) => e is TypeLoadException;

    public static string Explain(string call) => $"The silo has an earlier version of Synod, without {call}. Update all silos.";

    public async Task Invoke(IOutgoingGrainCallContext context)
    {
        try
        {
            await context.Invoke();
        }
        catch (Exception e) when (Caused(e) && context.InterfaceMethod.DeclaringType == typeof(ILedgerGrain))
        {
            throw new NotSupportedException(Explain(context.MethodName), e);
        }
        catch (ArgumentException) when (FindLimitFeature(context) is { } feature)
        {
            throw UpgradeIncompleteException.Of(feature, CalledSilo);
        }
        catch (ArgumentException) when (IsValidBatch(context, ExtendedOptions.HaveIfRemaining))
        {
            throw UpgradeIncompleteException.OfIfRemaining(CalledSilo);
        }
        catch (ArgumentException e) when (IsValidBatch(context, ExtendedOptions.HaveReplacements))
        {
            throw new NotSupportedException(Explain(nameof(SubmitTransaction.Replaces)), e);
        }
        catch (ArgumentException e) when (IsValidBatch(context, ExtendedOptions.HaveExpiries))
        {
            throw new NotSupportedException(Explain("credits that expire"), e);
        }
        catch (ArgumentException e) when (IsValidBatch(context, ExtendedOptions.HaveDebitLimits))
        {
            throw new NotSupportedException(Explain(nameof(ChangeAccount.DebitLimits)), e);
        }
    }

    /// <summary>The feature of debit limits for which a silo of 1.9 finds a valid call malformed; null for none.</summary>
    private static StoreFeature? FindLimitFeature(IOutgoingGrainCallContext context)
    {
        if (IsValidBatch(context, _ => true))
        {
            return StoreFeature.FindLimitFeature((IReadOnlyList<Command>)context.Request.GetArgument(0)!);
        }

        var isLimitingChart = context.InterfaceMethod.DeclaringType == typeof(ILedgerGrain)
            && context.MethodName == nameof(ILedgerGrain.SetChartAsync)
            && context.Request.GetArgument(0) is IReadOnlyList<ChartRule> rules
            && rules.All(rule => rule is not null && rule.Problem() is null)
            && rules.Any(rule => rule.DebitLimits is [_, ..]);
        return isLimitingChart ? StoreFeature.ChartLimits : null;
    }

    // An earlier version finds such commands empty: see SubmitTransactionSurrogate and ChangeAccountSurrogate.
    private static bool IsValidBatch(IOutgoingGrainCallContext context, Func<IReadOnlyList<Command>, bool> usesFeature) =>
        context.InterfaceMethod.DeclaringType == typeof(ILedgerGrain) && context.MethodName == nameof(ILedgerGrain.SubmitBatchAsync)
        && context.Request.GetArgument(0) is IReadOnlyList<Command> { Count: <= BatchSyntax.MaxItemsTogether } commands
        && usesFeature(commands) && BatchSyntax.Problem(commands) is null;
}
