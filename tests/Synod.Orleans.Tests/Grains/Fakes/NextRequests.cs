using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization.Configuration;
using Synod.Engine.Ports;
using Synod.Engine.Shards;
using Synod.Ledger;

namespace Synod.Grains.Tests;

/// <summary>
/// The requests of an imagined next release. It has one more operation, and one more field in an operation, in a transfer and in the
/// options of a submission.
/// </summary>
internal static class NextRequests
{
    /// <summary>Gives a serializer the requests of the next release, or those of this one and <see cref="Echo"/>.</summary>
    public static void AddTo(IServiceCollection services, bool isNext)
    {
        Type[] operations = isNext ? [typeof(NextEcho), typeof(ReadShardName)] : [typeof(Echo)];
        services.Configure<OperationCatalog>(catalog => Array.ForEach(operations, type => catalog.Add(new OperationCodec(type))));
        if (isNext)
        {
            services.PostConfigure<TypeManifestOptions>(manifest => manifest.AddConverter(typeof(NextConverters)));
        }
    }
}

[WireName("echo")]
internal sealed record Echo([Field(1)] string Text) : ShardOperation<string>
{
    internal override ValueTask<string> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken) => new(Text);
}

/// <summary>The next release has also renamed the record, and put the new parameter before the old one.</summary>
[WireName("echo")]
internal sealed record NextEcho([Field(2)] int Times = 1, [Field(1)] string? Text = null) : ShardOperation<string>
{
    internal override ValueTask<string> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken) =>
        new(string.Concat(Enumerable.Repeat(Text, Times)));
}

[WireName("read-shard-name")]
internal sealed record ReadShardName : ShardOperation<string>
{
    internal override ValueTask<string> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken) =>
        new(shard.Key.ToString());
}

/// <param name="Tip">The part of the amount above 100. A silo that skipped this field would pay too little.</param>
[GenerateSerializer, OmitDefaultMemberValues, Immutable, Alias("test.NextTransfer")]
internal record struct NextTransferSurrogate(AccountId Debit, AccountId Credit, Amount Amount, ulong Tip);

/// <param name="IsDryRun">Takes the place of <paramref name="IsPreview"/>. A silo that skipped this field would execute a preview.</param>
[GenerateSerializer, OmitDefaultMemberValues, Immutable, Alias("test.NextSubmitOptions")]
internal record struct NextSubmitOptionsSurrogate(
    long Term, Timestamp? NotAfter, bool IsAtomic, bool IsPreview, bool IsRider, LeaderTime? BorrowedTime, bool IsGathered, bool IsDryRun);

internal sealed class NextConverters : IConverter<Transfer, NextTransferSurrogate>, IConverter<SubmitOptions, NextSubmitOptionsSurrogate>
{
    private const ulong MostWithoutTip = 100;

    public Transfer ConvertFromSurrogate(in NextTransferSurrogate surrogate) =>
        new(surrogate.Debit, surrogate.Credit, new Amount(surrogate.Amount.Value + surrogate.Tip));

    public NextTransferSurrogate ConvertToSurrogate(in Transfer value)
    {
        var amount = UInt128.Min(value.Amount.Value, MostWithoutTip);
        return new NextTransferSurrogate(value.Debit, value.Credit, new Amount(amount), (ulong)(value.Amount.Value - amount));
    }

    public SubmitOptions ConvertFromSurrogate(in NextSubmitOptionsSurrogate surrogate) => new(surrogate.Term, surrogate.NotAfter)
    {
        IsAtomic = surrogate.IsAtomic,
        IsPreview = surrogate.IsPreview || surrogate.IsDryRun,
        IsRider = surrogate.IsRider,
        BorrowedTime = surrogate.BorrowedTime,
        IsGathered = surrogate.IsGathered,
    };

    public NextSubmitOptionsSurrogate ConvertToSurrogate(in SubmitOptions value) => new(
        value.Term, value.NotAfter, value.IsAtomic, IsPreview: false, value.IsRider, value.BorrowedTime, value.IsGathered, value.IsPreview);
}
