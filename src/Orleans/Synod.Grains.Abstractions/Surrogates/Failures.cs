namespace Synod.Grains.Surrogates;

// The service's exceptions keep their types and messages. Their inner exceptions stay in the silo's log.

[GenerateSerializer, Immutable, Alias("synod.Unavailable")]
internal record struct UnavailableSurrogate(UnavailableReason Reason, string Message);

[GenerateSerializer, Immutable, Alias("synod.OutcomeUnknown")]
internal record struct OutcomeUnknownSurrogate(string Message);

[GenerateSerializer, Immutable, Alias("synod.LedgerNotFound")]
internal record struct LedgerNotFoundSurrogate(string Name, bool IsDeleted);

[GenerateSerializer, Immutable, Alias("synod.NotYet")]
internal record struct NotYetSurrogate(string Message, bool IsDate);

[GenerateSerializer, Immutable, Alias("synod.RefusedException")]
internal record struct RefusedExceptionSurrogate(Refusal Why);

[GenerateSerializer, Immutable, Alias("synod.UpgradeIncomplete")]
internal record struct UpgradeIncompleteSurrogate(int Format, string[] Processes, int? MaxFormat, string? Feature);

[RegisterConverter]
internal sealed class FailureConverters :
    IConverter<UpgradeIncompleteException, UpgradeIncompleteSurrogate>,
    IConverter<UnavailableException, UnavailableSurrogate>,
    IConverter<OutcomeUnknownException, OutcomeUnknownSurrogate>,
    IConverter<LedgerNotFoundException, LedgerNotFoundSurrogate>,
    IConverter<NotYetException, NotYetSurrogate>,
    IConverter<RefusedException, RefusedExceptionSurrogate>
{
    public UpgradeIncompleteException ConvertFromSurrogate(in UpgradeIncompleteSurrogate surrogate) =>
        new(surrogate.Format, surrogate.Processes, surrogate.MaxFormat) { Feature = surrogate.Feature };

    public UpgradeIncompleteSurrogate ConvertToSurrogate(in UpgradeIncompleteException value) =>
        new(value.Format, [.. value.Processes], value.MaxFormat, value.Feature);

    public UnavailableException ConvertFromSurrogate(in UnavailableSurrogate surrogate) =>
        new(surrogate.Reason, surrogate.Message);

    public UnavailableSurrogate ConvertToSurrogate(in UnavailableException value) => new(value.Reason, value.Message);

    public OutcomeUnknownException ConvertFromSurrogate(in OutcomeUnknownSurrogate surrogate) => new(surrogate.Message);

    public OutcomeUnknownSurrogate ConvertToSurrogate(in OutcomeUnknownException value) => new(value.Message);

    public LedgerNotFoundException ConvertFromSurrogate(in LedgerNotFoundSurrogate surrogate) => new(surrogate.Name, surrogate.IsDeleted);

    public LedgerNotFoundSurrogate ConvertToSurrogate(in LedgerNotFoundException value) => new(value.Name, value.IsDeleted);

    public NotYetException ConvertFromSurrogate(in NotYetSurrogate surrogate) =>
        new(surrogate.Message) { IsDate = surrogate.IsDate };

    public NotYetSurrogate ConvertToSurrogate(in NotYetException value) => new(value.Message, value.IsDate);

    public RefusedException ConvertFromSurrogate(in RefusedExceptionSurrogate surrogate) => new(surrogate.Why);

    public RefusedExceptionSurrogate ConvertToSurrogate(in RefusedException value) => new(value.Why);
}
