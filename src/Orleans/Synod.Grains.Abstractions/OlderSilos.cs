namespace Synod.Grains;

/// <summary>Explains the failure of a call to a method that a silo of an earlier version lacks.</summary>
internal sealed class OlderSilos : IOutgoingGrainCallFilter
{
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
    }
}
