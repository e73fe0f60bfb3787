using Riok.Mapperly.Abstractions;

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

[RegisterConverter, Mapper, UseStaticMapper(typeof(FieldConversions))]
internal sealed partial class HoldConverters :
    IGeneratedConverter<Hold, HoldSurrogate>,
    IGeneratedConverter<HoldDecision, HoldDecisionSurrogate>,
    IGeneratedConverter<CapturedPart, CapturedPartSurrogate>,
    IGeneratedConverter<AccountVersion, AccountVersionSurrogate>
{
    public partial Hold FromSurrogate(HoldSurrogate surrogate);
    public partial HoldSurrogate ToSurrogate(Hold value);

    public partial HoldDecision FromSurrogate(HoldDecisionSurrogate surrogate);
    public partial HoldDecisionSurrogate ToSurrogate(HoldDecision value);

    public partial CapturedPart FromSurrogate(CapturedPartSurrogate surrogate);
    public partial CapturedPartSurrogate ToSurrogate(CapturedPart value);

    public partial AccountVersion FromSurrogate(AccountVersionSurrogate surrogate);
    public partial AccountVersionSurrogate ToSurrogate(AccountVersion value);
}
