using Xunit.Abstractions;
using Xunit.Sdk;

namespace Synod.Scenarios;

/// <summary>Runs the tests that a setting's own class declares after the scenarios, whose traffic they check.</summary>
public sealed class ScenariosFirst(IMessageSink sink) : ITestCaseOrderer
{
    public IEnumerable<TTestCase> OrderTestCases<TTestCase>(IEnumerable<TTestCase> testCases)
        where TTestCase : ITestCase => new DefaultTestCaseOrderer(sink).OrderTestCases(testCases)
        .OrderBy(test => test.TestMethod.Method.ToRuntimeMethod().DeclaringType != typeof(Scenario));
}
