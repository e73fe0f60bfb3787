using System.Net;

namespace Synod.TestKit;

/// <summary>
/// Nodes or silos in child processes, for tests, the drill and the benchmarks. Its members are numbered from 1. It starts none by itself.
/// </summary>
internal sealed class ProcessCluster : IAsyncDisposable
{
    // Only a failing run waits this long. Three nodes need minutes to recover when the processors are busy.
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(4);

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private readonly List<ClusterMachine> _members = [];

    private ProcessCluster(string root, string program) => (Root, Program, Key) = (root, program, Path.Combine(root, "signing.key"));

    /// <summary>The folder of the signing key and of the members' directories.</summary>
    public string Root { get; }

    /// <summary>The file that members start from now on. A full path names another build.</summary>
    public string Program { get; set; }

    /// <summary>The values of <c>--store</c>; none for nodes.</summary>
    public string[] Stores { get; set; } = [];

    /// <summary>Further options of all members.</summary>
    public string[] Options { get; set; } = [];

    /// <summary>The words before <c>dotnet</c>: programs that replace themselves by it, such as <c>env</c>.</summary>
    public Func<ClusterMachine, string[]> Launcher { get; set; } = _ => [];

    /// <summary>Gets each line that a member prints, on any thread.</summary>
    public Action<ClusterMachine, string>? Log { get; set; }

    public IReadOnlyList<ClusterMachine> Members => _members;

    /// <summary>The signing key's file. The first member to start creates it.</summary>
    public string Key { get; set; }

    /// <summary>False for silos that get no <c>--data</c>, unless <see cref="Options"/> has it.</summary>
    public bool HasDisks { get; set; } = true;

    /// <summary>The addresses of all, as <c>--server</c> takes them.</summary>
    public string Server => string.Join(',', _members.Select(member => member.Url));

    /// <summary>The addresses of all, as <c>Synod.ClientApp</c> takes them.</summary>
    public string Gateways => string.Join(',', _members.Select(member => $"{member.Url}/{member.GatewayPort}"));

    /// <summary>The options that name the store: <c>--store</c> for each account, or <c>--machines</c>.</summary>
    public string[] StoreOptions => Stores.Length > 0
        ? [.. Stores.SelectMany(store => new[] { "--store", store })]
        : ["--machines", string.Join(',', _members.Select(member => $"{member.Address}:{ClusterMachine.VotesPort}"))];

    public ClusterMachine this[int number] => _members[number - 1];

    /// <summary>Nodes of <c>synod serve --machines</c>, each with its own loopback address.</summary>
    public static ProcessCluster OfNodes(string root, int size = 3) => new ProcessCluster(root, "synod.dll").With(Loopback.Draw(size));

    /// <summary>Silos on Azure tables or PostgreSQL.</summary>
    public static ProcessCluster OfSilos(string root, int size, params string[] stores) =>
        new ProcessCluster(root, "Synod.Silo.dll") { Stores = stores }.With(Enumerable.Repeat(IPAddress.Loopback, size));

    /// <summary>Adds a member with an empty disk, without starting it.</summary>
    public ClusterMachine Add(IPAddress? address = null)
    {
        _members.Add(new ClusterMachine(this, _members.Count + 1, address ?? IPAddress.Loopback));
        return _members[^1];
    }

    /// <summary>Supervises the members until all that are not kept down pass this route under <c>/health</c>.</summary>
    public async Task RecoverAsync(string health = "ready", CancellationToken stop = default)
    {
        var problems = "";
        var healthy = Pause.UntilAsync(
            async () =>
            {
                var asked = _members.Where(member => !member.IsKeptDown).Select(member => FindProblemAsync(member, health));
                problems = string.Concat(await Task.WhenAll(asked));
                return problems.Length == 0;
            },
            stop);
        try
        {
            await SuperviseAsync(healthy, $"members that are {health}");
        }
        catch (TimeoutException late)
        {
            throw new TimeoutException(late.Message + problems);
        }
    }

    /// <summary>Waits for some work, and meanwhile starts members that do not run, as systemd would. One call at a time.</summary>
    /// <exception cref="TimeoutException">The work takes more than four minutes.</exception>
    public async Task SuperviseAsync(Task work, string what)
    {
        var limited = work.WaitAsync(Patience);
        do
        {
            foreach (var member in _members.Where(member => !member.IsKeptDown && !member.IsRunning))
            {
                await member.LaunchAsync();
            }
        }
        while (await Task.WhenAny(limited, Pause.ForAsync(TimeSpan.FromMilliseconds(200), default)) != limited);

        await (work.IsCompleted ? work : throw new TimeoutException($"Waited {Patience} for {what}."));
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_members.Select(member => member.KillAsync()));
        _http.Dispose();
    }

    private ProcessCluster With(IEnumerable<IPAddress> addresses)
    {
        foreach (var address in addresses)
        {
            Add(address);
        }

        return this;
    }

    private async Task<string?> FindProblemAsync(ClusterMachine member, string health)
    {
        try
        {
            using var response = await _http.GetAsync($"{member.Url}/health/{health}");
            return response.IsSuccessStatusCode ? null : $"\nMember {member.Number}: {await response.Content.ReadAsStringAsync()}";
        }
        catch (Exception error) when (error is HttpRequestException or TaskCanceledException)
        {
            return $"\nMember {member.Number}: {error.Message}\n{member.LastWords}";
        }
    }
}
