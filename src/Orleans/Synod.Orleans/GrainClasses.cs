using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Synod.Grains;

namespace Synod.Orleans;

/// <summary>Tells an application's grain classes from those of Synod and of Orleans.</summary>
internal static class GrainClasses
{
    /// <summary>The foreign classes that Orleans finds in this program, by name.</summary>
    public static IReadOnlyList<Type> FindForeign()
    {
        using var orleans = new ServiceCollection().AddOrleans(_ => { }).BuildServiceProvider();
        var classes = orleans.GetRequiredService<IOptions<GrainTypeOptions>>().Value.Classes;
        return [.. classes.Where(IsForeign).OrderBy(grain => grain.FullName, StringComparer.Ordinal)];
    }

    /// <summary>True unless Synod or Orleans defines the class.</summary>
    public static bool IsForeign(Type grain) => !IsOfSynod(grain.Assembly) && !IsOfOrleans(grain.Assembly);

    // Orleans discovers no class of Synod's other assemblies.
    private static bool IsOfSynod(Assembly assembly) => assembly == typeof(SynodGrains).Assembly;

    // Other authors' packages, and applications, may have a name that begins like Orleans' own.
    private static bool IsOfOrleans(Assembly assembly) =>
        assembly.GetName().Name!.StartsWith("Orleans.", StringComparison.Ordinal)
        && CompanyOf(assembly) == CompanyOf(typeof(Grain).Assembly);

    private static string? CompanyOf(Assembly assembly) => assembly.GetCustomAttribute<AssemblyCompanyAttribute>()?.Company;
}
