using System.CommandLine;

namespace Synod.Benchmarks;

/// <summary>The options of a load's target.</summary>
internal sealed class TargetOptions
{
    private readonly Option<TargetKind> _target = LoadOptions.Of("--target", "process, embedded or http.", TargetKind.Process);
    private readonly Option<BodyKind> _body = LoadOptions.Of("--body", "json, ndjson or binary, over HTTP.", BodyKind.Json);
    private readonly Option<bool> _socket = LoadOptions.Of(
        "--socket", "HTTP over a Unix domain socket instead of TCP, as compare connects to PostgreSQL.", false);

    private readonly Option<int> _acceptors = LoadOptions.Of("--acceptors", "Acceptors of the store: 1, 3, 5 or 7.", 1);

    /// <summary>The directory for stores; null for the system's temporary directory.</summary>
    public Option<string?> Directory { get; } =
        LoadOptions.Of<string?>("--directory", "Where stores are made, on a disk. They are deleted afterwards.", null);

    /// <summary>Adds the options to a command.</summary>
    public void AddTo(Command command)
    {
        Option[] options = [_target, _body, _socket, _acceptors, Directory];
        foreach (var option in options)
        {
            command.Options.Add(option);
        }
    }

    /// <summary>How many acceptors a fresh store gets.</summary>
    /// <exception cref="BenchmarkException">The number is invalid.</exception>
    public int Acceptors(ParseResult parsed) => parsed.GetValue(_acceptors) is var acceptors and (1 or 3 or 5 or 7)
        ? acceptors
        : throw new BenchmarkException("--acceptors is 1, 3, 5 or 7.", ExitCode.Usage);

    /// <summary>A target for a running server.</summary>
    /// <exception cref="BenchmarkException">The address is invalid, or the target is not HTTP.</exception>
    public ILoadTarget At(ParseResult parsed, LoadPlan plan, string address)
    {
        if (parsed.GetValue(_target) != TargetKind.Http || !Uri.TryCreate(address, UriKind.Absolute, out var url)
            || url.Scheme != Uri.UriSchemeHttp)
        {
            throw new BenchmarkException("--url is the address of a server, http://..., with --target http.", ExitCode.Usage);
        }

        return HttpTarget.At(plan.Mix(), parsed.GetValue(_body), ServerAddress.Parse(address));
    }

    /// <summary>Starts a target with a fresh store.</summary>
    public async Task<ILoadTarget> StartAsync(ParseResult parsed, LoadPlan plan, CancellationToken cancellationToken)
    {
        var (parent, acceptors) = (parsed.GetValue(Directory), Acceptors(parsed));
        return parsed.GetValue(_target) switch
        {
            not TargetKind.Http when plan.Ledgers > 1 => throw new BenchmarkException("--ledgers is for --target http.", ExitCode.Usage),
            TargetKind.Process => await ProcessTarget.StartAsync(plan.Mix(), parent, acceptors, cancellationToken),
            TargetKind.Embedded => EmbeddedTarget.Create(plan.Mix(), parent, acceptors),
            _ => await HttpTarget.StartAsync(
                plan.Mix(), parsed.GetValue(_body), parsed.GetValue(_socket), parent, acceptors, cancellationToken),
        };
    }
}
