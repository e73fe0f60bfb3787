using System.Numerics;
using Synod.Proofs;

namespace Synod.Grains.Surrogates;

/// <summary>
/// The conversions for members whose type differs between a record and its surrogate. Mapperly chooses one by the exact types, with their
/// nullability. It cannot call a generic method, so there is an overload for each type of item.
/// </summary>
internal static class FieldConversions
{
    // These lists keep the array, and do not copy it.
    public static TransferList ToList(Transfer[] items) => new(items);
    public static ValueList<AccountId> ToList(AccountId[] items) => new(items);
    public static ValueList<Amount> ToList(Amount[] items) => new(items);
    public static ValueList<Asset> ToList(Asset[] items) => new(items);
    public static ValueList<BalanceChange> ToList(BalanceChange[] items) => new(items);
    public static ValueList<Formula> ToList(Formula[] items) => new(items);
    public static ValueList<HomeCursor> ToList(HomeCursor[] items) => new(items);
    public static ValueList<LegVote> ToList(LegVote[] items) => new(items);
    public static ValueList<NewestLeg> ToList(NewestLeg[] items) => new(items);
    public static ValueList<TransactionId> ToList(TransactionId[] items) => new(items);
    public static ValueList<string> ToList(string[] items) => new(items);
    public static ValueList<ulong> ToList(ulong[] items) => new(items);

    // These lists are usually empty, and are then sent as null.
    public static AccountId[]? NullIfEmpty(IReadOnlyList<AccountId> items) => items.Count == 0 ? null : [.. items];
    public static DebitLimitUsage[]? NullIfEmpty(IReadOnlyList<DebitLimitUsage> items) => items.Count == 0 ? null : [.. items];
    public static Grant[]? NullIfEmpty(IReadOnlyList<Grant> items) => items.Count == 0 ? null : [.. items];
    public static Hold[]? NullIfEmpty(IReadOnlyList<Hold> items) => items.Count == 0 ? null : [.. items];
    public static HoldDecision[]? NullIfEmpty(IReadOnlyList<HoldDecision> items) => items.Count == 0 ? null : [.. items];
    public static TransactionId[]? NullIfEmpty(IReadOnlyList<TransactionId> items) => items.Count == 0 ? null : [.. items];

    public static IReadOnlyList<AccountId> OrEmpty(AccountId[]? items) => items ?? [];
    public static IReadOnlyList<DebitLimitUsage> OrEmpty(DebitLimitUsage[]? items) => items ?? [];
    public static IReadOnlyList<Grant> OrEmpty(Grant[]? items) => items ?? [];
    public static IReadOnlyList<Hold> OrEmpty(Hold[]? items) => items ?? [];
    public static IReadOnlyList<HoldDecision> OrEmpty(HoldDecision[]? items) => items ?? [];
    public static IReadOnlyList<TransactionId> OrEmpty(TransactionId[]? items) => items ?? [];

    public static BigInteger ToBigInteger(byte[] bytes) => new(bytes);
    public static byte[] ToBytes(BigInteger number) => number.ToByteArray();

    // The implicit conversion would turn a null array into empty memory.
    public static ReadOnlyMemory<byte>? ToMemory(byte[]? bytes) => bytes is null ? default(ReadOnlyMemory<byte>?) : bytes;
    public static byte[]? ToBytes(ReadOnlyMemory<byte>? bytes) => bytes?.ToArray();

    public static Timeline ToTimeline(uint number) => new(number);
    public static uint ToNumber(Timeline timeline) => timeline.Value;

    public static AuthorId ToAuthor(UInt128 number) => new(number);
    public static UInt128 ToNumber(AuthorId author) => author.Value;
}
