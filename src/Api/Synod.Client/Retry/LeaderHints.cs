namespace Synod.Client;

/// <summary>
/// Which configured address leads which ledger (docs/reference/api/README.md, "Finding the leader"). Many threads may share it.
/// </summary>
internal sealed class LeaderHints(IEnumerable<Uri> addresses)
{
    public const string SiloHeader = "Synod-Silo";
    public const string LeaderHeader = "Synod-Leader";

    private const int MaxLedgers = 10_000;

    // A client that makes only a few requests would gain less than a search costs.
    private const int MissesPerSearch = 16;

    // An address is not asked for so long after it was asked, or has failed.
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(30);

    private readonly Node[] _nodes = [.. addresses.Select(address => new Node(address))];
    private readonly Dictionary<string, string> _leaders = [];
    private int _misses;

    /// <summary>The address of a ledger's leader; null if it is not known.</summary>
    public Uri? Find(string ledger)
    {
        lock (_leaders)
        {
            return _leaders.TryGetValue(ledger, out var leader) ? NodeOf(leader)?.Address : null;
        }
    }

    /// <summary>Learns from a response about a ledger, and returns the addresses to ask for their aliases now.</summary>
    public Uri[] Learn(Uri address, string ledger, ApiAnswer answer, TimeProvider clock)
    {
        lock (_leaders)
        {
            // The address is a load balancer's, or another process has taken it.
            if (NodeAt(address).Alias is { } alias && alias != answer.Silo)
            {
                Forget(address, clock);
            }

            if (answer.Leader is not { } leader)
            {
                return [];
            }

            if (_leaders.Count == MaxLedgers && !_leaders.ContainsKey(ledger))
            {
                _leaders.Clear();
            }

            _leaders[ledger] = leader;
            var isMiss = leader != answer.Silo && NodeOf(leader) is null;
            return isMiss && ++_misses % MissesPerSearch == 0 ? BeginSearch(clock) : [];
        }
    }

    /// <summary>Notes the alias that an address has given, unless the address has failed since it was asked.</summary>
    public void Identify(Uri address, string? alias)
    {
        lock (_leaders)
        {
            if (NodeAt(address) is { IsAsked: true } node)
            {
                node.Alias = alias;
                node.IsAsked = false;
            }
        }
    }

    /// <summary>Stops preferring an address, until a later search has identified it.</summary>
    public void Forget(Uri address, TimeProvider clock)
    {
        lock (_leaders)
        {
            var node = NodeAt(address);
            node.Alias = null;
            node.IsAsked = false;
            node.PausedAt = clock.GetTimestamp();
        }
    }

    // Identified addresses are asked too, since the silo at an unused one may have been replaced.
    private Uri[] BeginSearch(TimeProvider clock)
    {
        var due = Array.FindAll(_nodes, node => node.PausedAt is not { } at || clock.GetElapsedTime(at) >= Pause);
        foreach (var node in due)
        {
            node.IsAsked = true;
            node.PausedAt = clock.GetTimestamp();
        }

        return Array.ConvertAll(due, node => node.Address);
    }

    private Node NodeAt(Uri address) => _nodes.First(node => node.Address == address);

    private Node? NodeOf(string alias) => Array.Find(_nodes, node => node.Alias == alias);

    private sealed class Node(Uri address)
    {
        public Uri Address => address;

        public string? Alias { get; set; }

        public bool IsAsked { get; set; }

        public long? PausedAt { get; set; }
    }
}
