using System.Collections.Concurrent;
using System.Runtime.CompilerServices;

namespace Synod.Client;

/// <summary>The addresses of one service, and the one that is in use. Many threads may share it.</summary>
internal sealed class ServiceAddresses
{
    // The time in which a client tries one node and leaves it, and the time for which a service then counts as busy.
    private static readonly TimeSpan OneTry = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan BusyFor = TimeSpan.FromSeconds(30);

    private readonly Uri[] _all;
    private readonly ConcurrentDictionary<Uri, long> _slowAt = new();
    private volatile StrongBox<long>? _busyAt;
    private int _current;

    /// <param name="addresses">At least one absolute address.</param>
    public ServiceAddresses(IEnumerable<Uri> addresses)
    {
        // A base without a slash at its end would lose its last segment to every relative path (RFC 3986 §5.2.3).
        _all = [.. addresses.Select(one => one.AbsoluteUri.EndsWith('/') ? one : new Uri(one.AbsoluteUri + "/")).Distinct()];
        Leaders = new(_all);
    }

    public LeaderHints Leaders { get; }

    public NodeProbes Probes { get; } = new();

    public int Count => _all.Length;

    public Uri Current => _all[Volatile.Read(ref _current)];

    /// <exception cref="ArgumentException">There is no address, or one is not a URL.</exception>
    public static ServiceAddresses Of(HttpClient http, SynodClientOptions? options)
    {
        ArgumentNullException.ThrowIfNull(http);
        if (options?.Addresses is not { Count: > 0 } addresses)
        {
            return new([http.BaseAddress
                ?? throw new ArgumentException(
                    "Set the HttpClient's BaseAddress to the service's address, such as http://127.0.0.1:5080.", nameof(http))]);
        }

        return addresses.All(IsOfService)
            ? new(addresses)
            : throw new ArgumentException("Each address of a service must be a URL such as http://a.lan:5080.", nameof(options));
    }

    public static bool IsOfService(Uri address) => address is { IsAbsoluteUri: true, Scheme: "http" or "https" };

    /// <summary>The address for a request: that of its ledger's leader if it is known, or else the one in use.</summary>
    public Uri For(string? ledger) => (ledger is null ? null : Leaders.Find(ledger)) ?? Current;

    /// <summary>Notes that a node has not answered a probe in time.</summary>
    public void NoteSlow(Uri address, TimeProvider clock)
    {
        _slowAt[address] = clock.GetTimestamp();
        if (_slowAt.Values.Count(at => clock.GetElapsedTime(at) < _all.Length * OneTry) == _all.Length)
        {
            _busyAt = new(clock.GetTimestamp());
        }
    }

    /// <summary>True for half a minute after all nodes were slow, one right after the other.</summary>
    public bool AreAllSlow(TimeProvider clock) => _busyAt is { } at && clock.GetElapsedTime(at.Value) < BusyFor;

    /// <summary>Goes on to the next address. Calls that fail at the same address together move on only once.</summary>
    public void Leave(Uri failed, TimeProvider clock)
    {
        Leaders.Forget(failed, clock);
        var position = Array.IndexOf(_all, failed);
        Interlocked.CompareExchange(ref _current, (position + 1) % _all.Length, position);
    }
}
