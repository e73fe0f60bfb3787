using System.ComponentModel;

namespace Synod.Gateway;

[Description("One thing that is wrong in a request.")]
internal sealed record InputError(
    [property: Description("Where: a JSON path from `$`, or `path.x`, `query.x`, `header.x`.")] string Path,
    [property: Description("The error, as one sentence for a person.")] string Message);
