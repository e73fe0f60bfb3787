namespace Synod.TestKit;

/// <summary>A fact that is reported as skipped, with the reason, on a machine that lacks something.</summary>
internal sealed class FactIfAttribute : FactAttribute
{
    public FactIfAttribute(Has needs) => Skip = ThisMachine.Lacks(needs);
}

/// <summary>A theory that is reported as skipped, with the reason, on a machine that lacks something.</summary>
internal sealed class TheoryIfAttribute : TheoryAttribute
{
    public TheoryIfAttribute(Has needs) => Skip = ThisMachine.Lacks(needs);
}
