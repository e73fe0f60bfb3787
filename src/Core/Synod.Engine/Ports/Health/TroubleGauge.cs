using System.Diagnostics.Metrics;

namespace Synod.Engine.Ports;

/// <summary>
/// Publishes the metric <c>synod.background.trouble</c>, which is 1 for each background task that is failing and 0 for the others. Its
/// meter has the name <see cref="ShardTracing.Name"/>.
/// </summary>
public sealed class TroubleGauge : IDisposable
{
    private static readonly BackgroundWork[] WithOwnGauge =
        [BackgroundWork.Keys, BackgroundWork.Tokens, BackgroundWork.Backup, BackgroundWork.Monitor];

    private readonly Meter _meter = new(ShardTracing.Name);

    /// <summary>Publishes the gauge for all background tasks of a process's ledgers, until it is disposed of.</summary>
    /// <param name="read">Returns the current health warnings.</param>
    public TroubleGauge(Func<IReadOnlyList<Trouble>> read)
        : this([.. Enum.GetValues<BackgroundWork>().Except(WithOwnGauge)], read)
    {
    }

    /// <summary>Publishes the gauge for a single background task, until it is disposed of.</summary>
    /// <param name="read">Returns why the task is failing now, or null if it is healthy.</param>
    public TroubleGauge(BackgroundWork work, Func<string?> read)
        : this([work], () => [.. Trouble.Of(work, read())])
    {
    }

    private TroubleGauge(BackgroundWork[] works, Func<IReadOnlyList<Trouble>> read) => _meter.CreateObservableGauge(
        "synod.background.trouble", () => Measure(works, read()), "1", "1 while a background task is failing, else 0.");

    /// <inheritdoc/>
    public void Dispose() => _meter.Dispose();

    private static IEnumerable<Measurement<double>> Measure(BackgroundWork[] works, IReadOnlyList<Trouble> troubles) => works.Select(
        work => new Measurement<double>(
            troubles.Any(trouble => trouble.Work == work) ? 1 : 0,
            KeyValuePair.Create("work", (object?)work.ToString().ToLowerInvariant())));
}
