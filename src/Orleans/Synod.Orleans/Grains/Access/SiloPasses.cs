namespace Synod.Grains;

/// <summary>The outgoing call filter of a silo with the ledger. It adds a <see cref="SiloPass"/> to the calls that need one.</summary>
/// <remarks>
/// A silo sends its pass even while it knows of no API key, because the called silo may already know that the first key was created.
/// </remarks>
internal sealed class SiloPasses(CallRules rules, GrainCallers callers) : IOutgoingGrainCallFilter
{
    public Task Invoke(IOutgoingGrainCallContext context)
    {
        var pass = rules.Of(context) switch
        {
            CallRule.Silos or CallRule.Ledger => callers.PassFor(Authorship.Current),
            CallRule.Application => callers.PassFor(GrainCaller.Current),
            _ => null,
        };

        if (pass is null)
        {
            // Synod's grains keep the pass of their own caller. It must not reach a client app, or a silo of another program.
            RequestContext.Remove(SynodKey.ContextName);
        }
        else if (!ReferenceEquals(pass, RequestContext.Get(SynodKey.ContextName)))
        {
            RequestContext.Set(SynodKey.ContextName, pass);
        }

        return context.Invoke();
    }
}
