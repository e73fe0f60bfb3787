namespace Synod.Grains;

/// <summary>Short forms of the calls of <see cref="ILedgerGrain"/>.</summary>
public static class LedgerGrainExtensions
{
    /// <summary>Executes one command.</summary>
    public static async Task<CommandResult> SubmitAsync(
        this ILedgerGrain ledger, Command command, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(ledger);
        ArgumentNullException.ThrowIfNull(command);
        Command[] one = [command];
        return (await ledger.SubmitAsync(one, cancellationToken))[0];
    }
}
