namespace Synod.Storage.Postgres;

/// <summary>The host that gets a database's requests.</summary>
/// <param name="Dispute">Names this host and a primary with a higher timeline that its guard has not accepted; null for none.</param>
internal sealed record Primary(Connections Host, string? Dispute = null);

/// <summary>Finds the primary with the highest timeline that its guard has accepted, or else that with the highest timeline.</summary>
/// <remarks>A former primary may have returned, and a standby may have been promoted by mistake. Both call themselves primary.</remarks>
internal static class PrimarySearch
{
    /// <summary>Asks all hosts at once. Among equals the first wins.</summary>
    /// <exception cref="RequestException">No primary answers.</exception>
    public static async Task<Primary> RunAsync(IEnumerable<Connections> hosts, string schema)
    {
        var answers = await Task.WhenAll(hosts.Select(host => AskAsync(host, schema))).ConfigureAwait(false);
        var primaries = answers.Where(one => one.Failure is null).OrderByDescending(one => one.Timeline).ToList();
        if (primaries is not [var highest, ..])
        {
            throw new RequestException(
                answers.Any(one => one.Failure!.Kind == FailureKind.Lasting) ? FailureKind.Lasting : FailureKind.Outage,
                "no primary answers. " + string.Join(' ', answers.Select(one => $"{one.Host.Name}: {one.Failure!.Message}")))
            {
                UnreachedHosts = [.. answers.Where(one => one.Failure!.LacksConnections).Select(one => one.Host)],
            };
        }

        var chosen = primaries.Find(one => one.IsAccepted) ?? highest;
        foreach (var other in answers.Where(one => one != chosen))
        {
            other.Host.Drop();
        }

        return new Primary(chosen.Host, chosen.Timeline == highest.Timeline ? null : Describe(chosen, highest));
    }

    /// <summary>Returns a host that may have taken over from a primary; null if there is none.</summary>
    /// <remarks>A silent host may be a standby or a successor. Only a service that commits on the primary tells them apart.</remarks>
    /// <exception cref="RequestException">The primary has failed.</exception>
    public static async Task<string?> FindSuccessorAsync(Connections primary, IEnumerable<Connections> hosts, string schema)
    {
        var ifIdle = new Statement($"""
            select timeline from "{schema}".guard
            where not exists (select from "{schema}".writer where written > greatest(pg_postmaster_start_time(), now() - interval '5 s'))
            """);
        if (await primary.SendAsync(Timeouts.Database, ifIdle).ConfigureAwait(false) is not [[string timeline]])
        {
            return null;
        }

        var ifLater = new Statement($"select 1 from \"{schema}\".guard where timeline > $1", timeline);
        var suspects = await Task.WhenAll(hosts.Where(host => host != primary).Select(SuspectAsync)).ConfigureAwait(false);
        return suspects.OfType<string>().FirstOrDefault();

        async Task<string?> SuspectAsync(Connections host)
        {
            try
            {
                return await host.SendAsync(Timeouts.Database, ifLater).ConfigureAwait(false) is [] ? null : host.Name;
            }
            catch (RequestException error)
            {
                return error.Kind == FailureKind.NoSchema ? null : host.Name;
            }
        }
    }

    private static string Describe(Answer accepted, Answer higher) =>
        $"it has two primaries. Synod has accepted {accepted.Host.Name} on timeline {accepted.Timeline}, "
        + $"but {higher.Host.Name} was promoted to timeline {higher.Timeline}. Stop the one that should not be primary.";

    private static async Task<Answer> AskAsync(Connections host, string schema)
    {
        try
        {
            var role = await host.SendAsync(host.ProbeTimeout, new Statement("select pg_is_in_recovery()")).ConfigureAwait(false);
            if (role[0][0] is true)
            {
                return new Answer(host, Failure: new RequestException(FailureKind.Outage, "it is a read-only standby."));
            }

            var guard = new Statement($"""
                select now, exists (select from "{schema}".guard where timeline = now and system = (pg_control_system()).system_identifier)
                from "{schema}".timeline_1() as now
                """);
            var rows = await host.SendAsync(Timeouts.Database, new Statement("select set_config('lock_timeout', '3s', true)"), guard)
                .ConfigureAwait(false);
            return new Answer(host, Convert.ToUInt32((string)rows[1][0], 16), (bool)rows[1][1]);
        }
        catch (RequestException error)
        {
            return new Answer(host, Failure: error.Kind == FailureKind.NoSchema ? null : error);
        }
    }

    // A primary without the schema has the timeline 0.
    private sealed record Answer(Connections Host, uint Timeline = 0, bool IsAccepted = false, RequestException? Failure = null);
}
