using Microsoft.Extensions.Options;
using Synod.Hosting;

namespace Synod.Embedded;

/// <summary>Makes the options: from those given to <c>AddSynodLedger</c>, through the application's own steps, to their check.</summary>
/// <param name="given">Returns new options with what <c>AddSynodLedger</c> was given.</param>
/// <param name="steps">The application's calls of <c>Configure</c>.</param>
/// <param name="lastSteps">Its calls of <c>PostConfigure</c>.</param>
/// <param name="checks">Its own checks.</param>
internal sealed class LedgerOptionsFactory(
    Func<SynodLedgerOptions> given,
    IEnumerable<IConfigureOptions<SynodLedgerOptions>> steps,
    IEnumerable<IPostConfigureOptions<SynodLedgerOptions>> lastSteps,
    IEnumerable<IValidateOptions<SynodLedgerOptions>> checks)
    : OptionsFactory<SynodLedgerOptions>(steps, lastSteps, checks.Prepend(new Check()))
{
    protected override SynodLedgerOptions CreateInstance(string name)
    {
        try
        {
            return given();
        }
        catch (InvalidOperationException e)
        {
            // The binder names the key, in the innermost of its own exceptions.
            var cause = e;
            while (cause.InnerException is InvalidOperationException inner)
            {
                cause = inner;
            }

            throw new OptionsValidationException(name, typeof(SynodLedgerOptions), [cause.Message]);
        }
    }

    private sealed class Check : IValidateOptions<SynodLedgerOptions>
    {
        public ValidateOptionsResult Validate(string? name, SynodLedgerOptions options) =>
            Faults(options).Select(fault => $"{SynodLedgerOptions.Section}:{fault}").ToArray() is { Length: > 0 } faults
                ? ValidateOptionsResult.Fail(faults)
                : ValidateOptionsResult.Success;

        private static IEnumerable<string> Faults(SynodLedgerOptions options)
        {
            var retry = options.Client.Retry;
            string?[] faults =
            [
                string.IsNullOrWhiteSpace(options.Data) ? "Data is empty. Set it to the directory for the ledgers." : null,
                StoreOptions.Problem(options.Acceptors, null) is { } count ? $"Acceptors is wrong. {count}" : null,
                StoreOptions.Problem(null, options.Origin) is { } origin ? $"Origin is wrong. {origin}" : null,
                options.WarnAt.Fault() is { } threshold ? "WarnAt:" + threshold : null,
                .. options.FindFaults().Select(fault => fault.Describe(fault.Option)),
                retry.MaxAttempts < 1 ? $"Client:Retry:MaxAttempts must be at least 1, not {retry.MaxAttempts}." : null,
                CallLimits.FindFault(options.Client) is { } limit ? "Client:" + limit : null,
                Negative(nameof(retry.TotalTime), retry.TotalTime),
                Negative(nameof(retry.FirstDelay), retry.FirstDelay),
                Negative(nameof(retry.MaxDelay), retry.MaxDelay),
                .. options.Gateway.Faults().Select(fault => "Gateway:" + fault),
            ];
            return faults.OfType<string>();
        }

        private static string? Negative(string name, TimeSpan time) =>
            time < TimeSpan.Zero ? $"Client:Retry:{name} must be at least 0, not {time}." : null;
    }
}
