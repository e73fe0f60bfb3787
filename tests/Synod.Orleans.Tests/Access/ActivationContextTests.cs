namespace Synod.Grains.Tests;

public sealed class ActivationContextTests
{
    [Theory]
    [InlineData(SynodKey.ContextName)]
    [InlineData(DeliveryPass.ContextName)]
    public void An_Orleans_that_hands_out_a_copy_of_the_context_fails_the_activation(string name)
    {
        RequestContext.Set(name, "secret");

        Assert.Throws<NotSupportedException>(() => ActivationContext.RemoveCredentials(RequestContext.Entries.ToDictionary()));

        ActivationContext.RemoveCredentials(RequestContext.Entries);
        Assert.Null(RequestContext.Get(name));
    }
}
