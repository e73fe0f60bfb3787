using System.ComponentModel;

namespace Synod.Gateway;

[Description("One thing that is wrong in a request.")]
internal sealed record InputError(
    [property: Description("Where: a JSON path from `$`, or `path.x`, `query.x`, `header.x`.")] string Path,
    [property: Description("The error, as one sentence for a person.")] string Message)
{
    /// <summary>The most errors that are reported: a small request must not have a huge answer.</summary>
    public const int Max = 32;

    /// <summary>Returns the errors of a request that the runner has refused.</summary>
    public static IReadOnlyList<InputError> Of(IReadOnlyList<RequestFault> faults) =>
        ListOf(faults.Take(Max).Select(fault => new InputError(fault.Path, fault.Message)), Math.Max(0, faults.Count - Max));

    /// <summary>Returns the errors, followed by one that counts those that were left out.</summary>
    public static IReadOnlyList<InputError> ListOf(IEnumerable<InputError> errors, int omitted) =>
        omitted == 0 ? [.. errors] : [.. errors, new InputError("$", $"And {omitted} more.")];
}
