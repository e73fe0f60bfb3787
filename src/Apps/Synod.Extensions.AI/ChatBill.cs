using Microsoft.Extensions.AI;

namespace Synod.Extensions.AI;

/// <summary>A call's payer and callback, on their way through the middleware in <see cref="ChatOptions.AdditionalProperties"/>.</summary>
/// <remarks>No property is public, so middleware that logs or serializes the options sees an empty object.</remarks>
internal sealed class ChatBill(ChatPayer payer, Action<ChatCharge>? onCharge)
{
    private const string Key = "synod.bill";

    internal ChatPayer Payer => payer;

    internal Action<ChatCharge>? OnCharge => onCharge;

    /// <summary>Removes the bill from some options, and returns it; null if they have none.</summary>
    internal static ChatBill? TakeFrom(ChatOptions options)
    {
        if (options.AdditionalProperties is not { } properties || !properties.TryGetValue(Key, out object? bill))
        {
            return null;
        }

        properties.Remove(Key);
        options.AdditionalProperties = properties.Count > 0 ? properties : null;
        return bill as ChatBill;
    }

    // The caller may use its options for other payers too.
    internal ChatOptions AddToCopyOf(ChatOptions? options)
    {
        var copy = options?.Clone() ?? new ChatOptions();
        copy.AdditionalProperties ??= new AdditionalPropertiesDictionary();
        copy.AdditionalProperties[Key] = this;
        return copy;
    }
}
