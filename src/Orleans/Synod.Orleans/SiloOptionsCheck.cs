using Microsoft.Extensions.Options;

namespace Synod.Orleans;

/// <summary>Refuses the options of an application's silo that are out of range, before the store opens.</summary>
internal sealed class SiloOptionsCheck : IValidateOptions<SynodSiloOptions>
{
    public ValidateOptionsResult Validate(string? name, SynodSiloOptions options)
    {
        var faults = FindFaults(options).ToArray();
        return faults.Length == 0 ? ValidateOptionsResult.Success : ValidateOptionsResult.Fail(faults);
    }

    private static IEnumerable<string> FindFaults(SynodSiloOptions options)
    {
        if (options.Data is not null && string.IsNullOrWhiteSpace(options.Data))
        {
            yield return $"{Spell(nameof(options.Data))} is empty: name a directory, or leave it out.";
        }

        if (!FailoverLimit.IsValid(options.FailoverAfter.TotalSeconds))
        {
            yield return $"{Spell(nameof(options.FailoverAfter))} must be {FailoverLimit.Range}.";
        }

        foreach (var fault in options.FindFaults())
        {
            yield return fault.Describe(Spell(fault.Option));
        }

        if (options.WarnAt.Fault() is not null)
        {
            yield return $"{Spell(nameof(options.WarnAt))} takes a percentage from 0 to 100, and an age above 0.";
        }
    }

    private static string Spell(string option) => $"{nameof(SynodSiloOptions)}.{option}";
}
