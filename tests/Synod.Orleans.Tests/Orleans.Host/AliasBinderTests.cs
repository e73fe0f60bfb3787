using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Newtonsoft.Json;
using Orleans.Serialization;
using Orleans.Storage;

namespace Synod.Silo.Tests;

public sealed class AliasBinderTests
{
    private static readonly AliasedBasket Basket = new() { Items = [new() { Name = "tea" }], Gifts = [new() { Name = "cup" }] };

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void State_names_no_class_that_has_an_alias(bool allowsAllTypes)
    {
        using var silo = BuildSilo(hasAliases: true, allowsAllTypes);

        var json = Write(silo);

        Assert.DoesNotContain("Synod.", json, StringComparison.Ordinal);
        Assert.Equivalent(Basket, Read(silo, json));
    }

    [Fact]
    public void Orleans_binder_reads_aliases_so_they_need_no_store_format()
    {
        using var silo = BuildSilo(hasAliases: true);
        using var plain = BuildSilo(hasAliases: false);

        Assert.Equivalent(Basket, Read(plain, Write(silo)));
    }

    [Fact]
    public void A_former_name_is_found_among_the_aliases_in_full_or_without_its_namespace()
    {
        using var plain = BuildSilo(hasAliases: false);
        using var silo = BuildSilo(hasAliases: true);
        var json = Write(plain).Replace(typeof(AliasedBasket).FullName!, "Former.Basket", StringComparison.Ordinal)
            .Replace(typeof(AliasedItem).FullName!, "Former.BasketItem", StringComparison.Ordinal)
            .Replace(typeof(AliasedItem).Assembly.GetName().Name!, "Former.Silo", StringComparison.Ordinal);

        Assert.Equivalent(Basket, Read(silo, json));
        Assert.Throws<JsonSerializationException>(() => Read(plain, json));
        Assert.Throws<JsonSerializationException>(
            () => Read(silo, json.Replace("Former.Basket,", "Former.Cart,", StringComparison.Ordinal)));
    }

    [Fact]
    public void A_type_that_Orleans_does_not_allow_stays_refused()
    {
        using var silo = BuildSilo(hasAliases: true);

        Assert.Throws<JsonSerializationException>(() => silo.Services.GetRequiredService<IGrainStorageSerializer>()
            .Deserialize<object>(new BinaryData("""{"$type":"System.IO.MemoryStream, System.Private.CoreLib"}""")));
    }

    private static IHost BuildSilo(bool hasAliases, bool allowsAllTypes = false) => new HostBuilder().UseOrleans(silo =>
    {
        silo.UseLocalhostClustering().Configure<OrleansJsonSerializerOptions>(json => json.AllowAllTypes = allowsAllTypes);
        if (hasAliases)
        {
            AliasBinder.AddTo(silo.Services);
        }
    }).Build();

    private static string Write(IHost silo) => silo.Services.GetRequiredService<IGrainStorageSerializer>().Serialize(Basket).ToString();

    private static AliasedBasket? Read(IHost silo, string json) =>
        silo.Services.GetRequiredService<IGrainStorageSerializer>().Deserialize<AliasedBasket>(new BinaryData(json));
}

[GenerateSerializer, Alias("Former.Basket")]
public sealed class AliasedBasket
{
    [Id(0)]
    public List<AliasedItem> Items { get; init; } = [];

    [Id(1)]
    public AliasedItem[] Gifts { get; init; } = [];
}

[GenerateSerializer, Alias("BasketItem")]
public sealed class AliasedItem
{
    [Id(0)]
    public string? Name { get; init; }
}
