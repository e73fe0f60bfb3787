using System.CommandLine;

namespace Synod.Benchmarks;

/// <summary>The options of a load.</summary>
internal sealed class LoadOptions
{
    private readonly Option<int> _connections = Of("--connections", "Concurrent requests.", 1);
    private readonly Option<double?> _rate = Of<double?>("--rate", "Requests a second, in an open loop. Without it, a closed loop.", null);
    private readonly Option<int> _batch = Of("--batch", "Transactions in a request, 1 to 8000.", 1);
    private readonly Option<bool> _real = Of("--real", "Real payments: each has a fee, a reference and metadata.", false);
    private readonly Option<int> _ledgers = Of("--ledgers", "Ledgers that share the connections, over HTTP.", 1);
    private readonly Option<int> _accounts = Of("--accounts", "Accounts to move money between.", 10_000);
    private readonly Option<Distribution> _distribution = Of("--distribution", "uniform, zipf or hot.", Distribution.Uniform);
    private readonly Option<double> _exponent = Of("--exponent", "The exponent of zipf.", 0.99);
    private readonly Option<long?> _transactions = Of<long?>("--transactions", "How many, warm-up included.", null);
    private readonly Option<double?> _duration = Of<double?>("--duration", "How many seconds, warm-up included.", null);
    private readonly Option<int> _warmUp = Of("--warm-up", "Percent of the load that is not measured.", 10);
    private readonly Option<int> _laps = Of("--laps", "Number of parts that are also measured separately.", 1);
    private readonly Option<int> _shards = Of("--shards", "Shards of the ledger.", 1);
    private readonly Option<decimal> _crossShard = Of("--cross-shard", "Percent of the transactions that are between shards.", 0m);
    private readonly Option<ulong> _seed = Of("--seed", "The seed of the random transfers.", 1UL);

    /// <summary>An option with a default.</summary>
    public static Option<T> Of<T>(string name, string description, T value) =>
        new(name) { Description = description, DefaultValueFactory = _ => value };

    /// <summary>Adds the options to a command.</summary>
    public void AddTo(Command command)
    {
        Option[] options =
        [
            _connections, _rate, _batch, _accounts, _distribution, _exponent, _transactions, _duration, _warmUp, _laps, _shards,
            _crossShard, _seed, _real, _ledgers,
        ];
        foreach (var option in options)
        {
            command.Options.Add(option);
        }
    }

    /// <summary>Reads the options.</summary>
    /// <exception cref="BenchmarkException">The options are invalid.</exception>
    public LoadPlan Read(ParseResult parsed)
    {
        var plan = new LoadPlan
        {
            Connections = parsed.GetValue(_connections),
            Rate = parsed.GetValue(_rate),
            Batch = parsed.GetValue(_batch),
            IsReal = parsed.GetValue(_real),
            Ledgers = parsed.GetValue(_ledgers),
            Accounts = parsed.GetValue(_accounts),
            Distribution = parsed.GetValue(_distribution),
            Exponent = parsed.GetValue(_exponent),
            Transactions = parsed.GetValue(_transactions),
            Duration = parsed.GetValue(_duration) is { } seconds ? TimeSpan.FromSeconds(seconds) : null,
            WarmUpPercent = parsed.GetValue(_warmUp),
            Laps = parsed.GetValue(_laps),
            Shards = parsed.GetValue(_shards),
            CrossShardPercent = parsed.GetValue(_crossShard),
            Seed = parsed.GetValue(_seed),
        };
        return plan.Problem() is { } problem ? throw new BenchmarkException(problem, ExitCode.Usage) : plan;
    }

    /// <summary>The value of an option that has bounds.</summary>
    public static int Between(int least, int most, ParseResult parsed, Option<int> option) =>
        parsed.GetValue(option) is var value && value >= least && value <= most
            ? value
            : throw new BenchmarkException($"{option.Name} is {least} to {most}.", ExitCode.Usage);

    /// <summary>The value of an option in seconds.</summary>
    public static TimeSpan Seconds(ParseResult parsed, Option<double> option) => parsed.GetValue(option) is > 0 and <= 3_600 and var value
        ? TimeSpan.FromSeconds(value)
        : throw new BenchmarkException($"{option.Name} is over 0 and at most 3,600 seconds.", ExitCode.Usage);
}
