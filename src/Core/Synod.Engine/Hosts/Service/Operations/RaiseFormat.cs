using Synod.Engine.Ledgers;

namespace Synod.Engine.Hosts;

/// <summary>
/// Raises the store format permanently through the <see cref="FormatGate"/>, and returns it. A read replica raises the format of its own
/// data directory.
/// </summary>
/// <param name="Feature">The format, and the cause for the log.</param>
public sealed record RaiseFormat(StoreFeature Feature) : Operation<int>("raise-format")
{
    /// <summary>An operator's request for the newest format that this version supports.</summary>
    public static RaiseFormat ToNewest { get; } = new(FormatGate.OnRequest);

    internal override async ValueTask<int> ExecuteAsync(LedgerService service, CancellationToken cancellationToken)
    {
        if (service.Format is { } gate)
        {
            await gate.RequireAsync(Feature, cancellationToken);
        }

        return Feature.Format;
    }
}
