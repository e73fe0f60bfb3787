namespace Synod.Grains;

/// <summary>Short forms of the calls of <see cref="ILedgerGrain"/>.</summary>
public static class LedgerGrainExtensions
{
    /// <summary>Executes one command, with any of its options.</summary>
    public static async Task<CommandResult> SubmitAsync(
        this ILedgerGrain ledger, Command command, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(ledger);
        ArgumentNullException.ThrowIfNull(command);
        Command[] one = [command];
        var results = ExtendedOptions.AreIn(one)
            ? ledger.SubmitBatchAsync(one, atomic: false, preview: false, cancellationToken)
            : ledger.SubmitAsync(one, cancellationToken);
        return (await results)[0];
    }
}
