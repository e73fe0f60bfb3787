namespace Synod.Benchmarks;

/// <summary>How a payer reaches the ledger.</summary>
internal enum PayerKind
{
    /// <summary>Over HTTP, with the addresses of all machines.</summary>
    SynodClient,

    /// <summary>An Orleans client app, through the gateway of a machine that the fault does not touch.</summary>
    SoundGateway,

    /// <summary>An Orleans client app that has all gateways, and uses the victim's when the fault begins.</summary>
    HitGateway,
}

/// <summary>The longest wait of one kind of payer during one fault.</summary>
/// <param name="Payer">The kind of payer.</param>
/// <param name="Seconds">The wait.</param>
/// <param name="IsUntilHealed">True if a payment was stuck when the fault was healed. A longer fault may cause a longer wait.</param>
internal sealed record PayerWait(PayerKind Payer, double Seconds, bool IsUntilHealed)
{
    public override string ToString() => $"{Payer} {Seconds:0.00} s{(IsUntilHealed ? " (until healed)" : "")}";
}

/// <summary>The cost of one fault.</summary>
/// <param name="Fault">Its name.</param>
/// <param name="Machine">The victim, from 1.</param>
/// <param name="Waits">The wait of each kind of payer.</param>
/// <param name="ReturnSeconds">The longest wait over HTTP after the healing, while the machine came back and took its shards over.</param>
/// <param name="WholeSeconds">The time from the healing until all machines were whole.</param>
/// <param name="Ended">How many processes ended by themselves, and were started again.</param>
internal sealed record FaultCost(
    string Fault, int Machine, IReadOnlyList<PayerWait> Waits, double ReturnSeconds, double WholeSeconds, int Ended)
{
    public override string ToString() =>
        $"{Fault} of machine {Machine}: {string.Join(", ", Waits)}, at the return {ReturnSeconds:0.00} s; "
        + $"whole after {WholeSeconds:0.0} s; processes ended: {Ended}";
}

/// <summary>The result of one of the final checks.</summary>
internal sealed record Finding(bool IsAnomaly, string Text)
{
    public override string ToString() => IsAnomaly ? $"ANOMALY. {Text}" : Text;
}

/// <summary>The table of waits by kind of fault and payer.</summary>
internal static class FaultTable
{
    public static IEnumerable<string> Lines(IEnumerable<FaultCost> costs)
    {
        yield return "fault        payer          median s  maximum s  count  until healed";
        foreach (var fault in costs.GroupBy(cost => cost.Fault))
        {
            foreach (var payer in fault.SelectMany(cost => cost.Waits).GroupBy(wait => wait.Payer))
            {
                yield return Row(fault.Key, $"{payer.Key}", payer.Select(wait => wait.Seconds))
                    + $"{payer.Count(wait => wait.IsUntilHealed),14}";
            }

            yield return Row(fault.Key, "at the return", fault.Select(cost => cost.ReturnSeconds))
                + $"{"",14}  processes ended: {fault.Sum(cost => cost.Ended)}";
        }
    }

    private static string Row(string fault, string payer, IEnumerable<double> seconds)
    {
        double[] sorted = [.. seconds.Order()];
        var median = (sorted[(sorted.Length - 1) / 2] + sorted[sorted.Length / 2]) / 2;
        return $"{fault,-12} {payer,-13} {median,9:0.00} {sorted[^1],10:0.00} {sorted.Length,6}";
    }
}
