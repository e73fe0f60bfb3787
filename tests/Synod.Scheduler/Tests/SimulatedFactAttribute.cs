using Xunit.Abstractions;
using Xunit.Sdk;

namespace Synod.Simulation;

/// <summary>A fact that runs in <see cref="Simulated"/>, from the constructor of its class to the disposal.</summary>
[AttributeUsage(AttributeTargets.Method)]
[XunitTestCaseDiscoverer("Synod.Simulation.SimulatedDiscoverer", "Synod.Scheduler")]
public sealed class SimulatedFactAttribute : FactAttribute;

/// <summary>A theory of which each row runs like a <see cref="SimulatedFactAttribute"/>.</summary>
[AttributeUsage(AttributeTargets.Method)]
[XunitTestCaseDiscoverer("Synod.Simulation.SimulatedDiscoverer", "Synod.Scheduler")]
public sealed class SimulatedTheoryAttribute : TheoryAttribute;

/// <summary>Makes one test case of each simulated method.</summary>
public sealed class SimulatedDiscoverer(IMessageSink diagnostics) : IXunitTestCaseDiscoverer
{
    public IEnumerable<IXunitTestCase> Discover(
        ITestFrameworkDiscoveryOptions discoveryOptions, ITestMethod testMethod, IAttributeInfo factAttribute) =>
        [new SimulatedTestCase(diagnostics, discoveryOptions, testMethod)];
}
