using Azure.Core;
using Azure.Core.Pipeline;

namespace Synod.Storage.AzureTables;

/// <summary>Gives each page of a query the time that the service may take for it ("Query timeout and pagination").</summary>
/// <remarks>
/// The service scans for up to 5 s before it answers with the rows so far, and allows 30 s with the wait for its turn. The first try is
/// shorter than that, so that a lost answer costs little.
/// </remarks>
internal sealed class QueryTimeouts : HttpPipelineSynchronousPolicy
{
    private static readonly TimeSpan FirstTry = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan LaterTry = TimeSpan.FromSeconds(35);

    public override void OnSendingRequest(HttpMessage message)
    {
        // The address of a single row has its keys between the parentheses.
        if (message.Request.Method != RequestMethod.Get || !message.Request.Uri.Path.EndsWith("()", StringComparison.Ordinal))
        {
            return;
        }

        var limit = message.ProcessingContext.RetryNumber == 0 ? FirstTry : LaterTry;
        if (message.NetworkTimeout is null || message.NetworkTimeout < limit)
        {
            message.NetworkTimeout = limit;
        }
    }
}
