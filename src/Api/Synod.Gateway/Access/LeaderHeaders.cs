using Microsoft.AspNetCore.Http;
using Synod.Client;

namespace Synod.Gateway;

/// <summary>The response headers by which clients find a ledger's leader (docs/reference/api/README.md, "Finding the leader").</summary>
internal static class LeaderHeaders
{
    /// <summary>Adds them for an authenticated caller, if this process is a silo.</summary>
    /// <param name="ledger">The request's ledger, if the caller has access to it.</param>
    public static void Add(HttpResponse response, IServiceFacts facts, LedgerName? ledger)
    {
        if (facts.SiloAlias is not { } silo)
        {
            return;
        }

        response.Headers[LeaderHints.SiloHeader] = silo;
        if (ledger is { } name && facts.FindLeaderAlias(name) is { } leader)
        {
            response.Headers[LeaderHints.LeaderHeader] = leader;
        }
    }

    /// <summary>Clears a response but for the silo's alias. Without that, a client would take the address for another process's.</summary>
    public static void ClearAllButSilo(HttpResponse response)
    {
        var silo = response.Headers[LeaderHints.SiloHeader];
        response.Clear();
        response.Headers[LeaderHints.SiloHeader] = silo;
    }
}
