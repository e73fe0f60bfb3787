namespace Synod.Grains.Surrogates;

[GenerateSerializer, Immutable, Alias("synod.Hold")]
internal record struct HoldSurrogate(
    TransactionId Id, ulong Position, int Home, int Attempt, bool IsPending, Timestamp Since, Transfer[] Transfers, ulong? LastCapture);

/// <param name="Outcome">The transaction's outcome.</param>
/// <param name="Decision">The entry that says so.</param>
/// <param name="Posted">Null if it is not committed.</param>
/// <param name="EffectiveAt">Null if it is not committed.</param>
/// <param name="Part">Null if it is not committed, or not posted in parts.</param>
/// <param name="LaterParts">Null for none.</param>
/// <param name="AsOf">0 if it is not pending.</param>
[GenerateSerializer, Immutable, Alias("synod.HoldDecision")]
internal record struct HoldDecisionSurrogate(
    HoldOutcome Outcome, EntryReference Decision, Transfer[]? Posted, Timestamp? EffectiveAt, CapturedPart? Part,
    HoldDecision[]? LaterParts, ulong AsOf);

[GenerateSerializer, Immutable, Alias("synod.CapturedPart")]
internal record struct CapturedPartSurrogate(TransactionId Id, bool IsLast, ulong? Previous);

/// <param name="View">Null if the account does not exist.</param>
/// <param name="LastEntry">The last entry that changed it.</param>
[GenerateSerializer, Immutable, Alias("synod.AccountVersion")]
internal record struct AccountVersionSurrogate(AccountView? View, ulong LastEntry);

[RegisterConverter]
internal sealed class HoldConverters :
    IConverter<Hold, HoldSurrogate>,
    IConverter<HoldDecision, HoldDecisionSurrogate>,
    IConverter<CapturedPart, CapturedPartSurrogate>,
    IConverter<AccountVersion, AccountVersionSurrogate>
{
    /// <summary>The form in which a list of holds is sent: null if it is empty, as for nearly every account.</summary>
    public static Hold[]? Sent(IReadOnlyList<Hold> holds) => holds.Count == 0 ? null : [.. holds];

    public Hold ConvertFromSurrogate(in HoldSurrogate surrogate) => new(
        surrogate.Id, surrogate.Position, surrogate.Home, surrogate.Attempt, surrogate.IsPending, surrogate.Since,
        new TransferList(surrogate.Transfers))
    {
        LastCapture = surrogate.LastCapture,
    };

    public HoldSurrogate ConvertToSurrogate(in Hold value) => new(
        value.Id, value.Position, value.Home, value.Attempt, value.IsPending, value.Since, [.. value.Transfers], value.LastCapture);

    public HoldDecision ConvertFromSurrogate(in HoldDecisionSurrogate surrogate) => new(
        surrogate.Outcome, surrogate.Decision, surrogate.Posted is { } posted ? new TransferList(posted) : null)
    {
        EffectiveAt = surrogate.EffectiveAt,
        Part = surrogate.Part,
        LaterParts = surrogate.LaterParts ?? [],
        AsOf = surrogate.AsOf,
    };

    public HoldDecisionSurrogate ConvertToSurrogate(in HoldDecision value) => new(
        value.Outcome, value.Decision, value.Posted?.ToArray(), value.EffectiveAt, value.Part,
        value.LaterParts.Count == 0 ? null : [.. value.LaterParts], value.AsOf);

    public CapturedPart ConvertFromSurrogate(in CapturedPartSurrogate surrogate) =>
        new(surrogate.Id, surrogate.IsLast) { Previous = surrogate.Previous };

    public CapturedPartSurrogate ConvertToSurrogate(in CapturedPart value) => new(value.Id, value.IsLast, value.Previous);

    public AccountVersion ConvertFromSurrogate(in AccountVersionSurrogate surrogate) => new(surrogate.View, surrogate.LastEntry);

    public AccountVersionSurrogate ConvertToSurrogate(in AccountVersion value) => new(value.View, value.LastEntry);
}
