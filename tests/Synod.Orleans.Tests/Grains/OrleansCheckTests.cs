namespace Synod.Grains.Tests;

public sealed class OrleansCheckTests
{
    [Fact]
    public void This_Orleans_has_the_internal_names_that_Synod_uses() => Assert.Empty(OrleansCheck.FindFaults());
}
