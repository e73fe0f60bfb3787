using System.ComponentModel;

namespace Synod.Grains;

/// <summary>
/// Sends a key with all calls of a client app, as a cluster with keys requires: <c>client.AddOutgoingGrainCallFilter(new
/// SynodKey("synod_..."))</c>.
/// </summary>
/// <param name="secret">The secret that <c>synod key create</c> printed. White space around it is ignored.</param>
public sealed class SynodKey(string secret) : IOutgoingGrainCallFilter
{
    /// <summary>The name of the key in Orleans' request context.</summary>
    public const string ContextName = "synod.key";

    /// <inheritdoc/>
    public Task Invoke(IOutgoingGrainCallContext context)
    {
        ArgumentNullException.ThrowIfNull(context);
        RequestContext.Set(ContextName, secret?.Trim()!);
        return context.Invoke();
    }
}

/// <summary>
/// The right that a client app needs to call a method. A method without this attribute needs <see cref="Right.Administer"/>.
/// </summary>
/// <param name="right">The right, for the whole ledger.</param>
[AttributeUsage(AttributeTargets.Method)]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class TakesAttribute(Right right) : Attribute
{
    /// <summary>The right.</summary>
    public Right Right => right;
}
