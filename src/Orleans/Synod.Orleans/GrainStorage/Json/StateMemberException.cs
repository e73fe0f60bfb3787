using Newtonsoft.Json;

namespace Synod.Orleans;

/// <summary>A failure with the name of the innermost member that was being written or read.</summary>
internal sealed class StateMemberException(Type owner, StateMember member, Exception cause)
    : JsonSerializationException($"The member {owner.Name}.{member.Name} fails: {Describe(cause)}", cause)
{
    /// <summary>The message that says most, without those of reflection's wrappers.</summary>
    public static string Describe(Exception failure) =>
        failure is JsonException or { InnerException: null } ? failure.Message : Describe(failure.InnerException);
}
