using System.Reflection;
using Xunit.Sdk;

namespace Synod.TestKit;

/// <summary>Makes <see cref="Eventually"/> fail within seconds in all tests of an assembly, except those of the long tier.</summary>
[AttributeUsage(AttributeTargets.Assembly)]
public sealed class ShortWaitsAttribute : BeforeAfterTestAttribute
{
    // The longest waits of these tests take about eight seconds on two busy processors.
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(40);

    public override void Before(MethodInfo methodUnderTest) => Eventually.Limit.Value = IsLong(methodUnderTest) ? null : Limit;

    // With SYNOD_LONG_TESTS, the tests of all tiers also run on nodes or on PostgreSQL.
    private static bool IsLong(MethodInfo test) => Effort.IsLong || HasLongTier(test) || HasLongTier(test.ReflectedType!);

    private static bool HasLongTier(MemberInfo member) => member.GetCustomAttributesData().Any(attribute =>
        attribute.AttributeType == typeof(TraitAttribute) && attribute.ConstructorArguments is [{ Value: "Tier" }, { Value: "Long" }]);
}
