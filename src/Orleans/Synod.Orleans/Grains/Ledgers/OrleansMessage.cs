using System.Reflection;

namespace Synod.Grains;

/// <summary>Reads the message of an incoming call. Orleans keeps the message type internal, so this uses reflection.</summary>
/// <remarks>
/// Only calls that wait in <see cref="CallAdmission"/> need it. If a later Orleans renames these members, each method returns null, and
/// callers use defaults.
/// </remarks>
internal static class OrleansMessage
{
    private const BindingFlags AnyInstance = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    private static readonly Type? Context = typeof(IClientBuilder).Assembly.GetType("Orleans.Runtime.GrainMethodInvoker");
    private static readonly FieldInfo? Message = Context?.GetField("message", AnyInstance);
    private static readonly PropertyInfo? TimeToLive = Message?.FieldType.GetProperty("TimeToLive", AnyInstance);
    private static readonly PropertyInfo? Id = Message?.FieldType.GetProperty("Id", AnyInstance);

    /// <summary>False if this version of Orleans lacks one of the members.</summary>
    public static bool IsReadable => TimeToLive is not null && Id is not null;

    /// <summary>The time until the caller's response timeout; null if the message does not expire.</summary>
    public static TimeSpan? FindTimeLeft(IIncomingGrainCallContext context) => Read(context, TimeToLive) as TimeSpan?;

    /// <summary>Returns the id by which the caller may cancel this call; null if it cannot be read.</summary>
    public static CallId? FindId(IIncomingGrainCallContext context) =>
        context.SourceId is { } sender && Read(context, Id) is { } number ? new CallId(sender, number) : null;

    /// <summary>
    /// If this call is Orleans' request to cancel another call, returns the id of that other call. Otherwise returns null.
    /// </summary>
    public static CallId? FindCancelled(IIncomingGrainCallContext context) =>
        context.InterfaceMethod.DeclaringType?.FullName == CallRules.CancellationName && context.Request.GetArgumentCount() >= 2
        && context.Request.GetArgument(0) is GrainId sender && context.Request.GetArgument(1) is { } number
            ? new CallId(sender, number)
            : null;

    private static object? Read(IIncomingGrainCallContext context, PropertyInfo? property) =>
        context.GetType() == Context ? property?.GetValue(Message!.GetValue(context)) : null;
}

/// <summary>Identifies a call among those of all callers.</summary>
/// <param name="Sender">The calling grain or client app.</param>
/// <param name="Number">The sender's correlation id, whose type is internal to Orleans.</param>
internal readonly record struct CallId(GrainId Sender, object Number);
