using System.Reflection;
using Xunit.Abstractions;
using Xunit.Sdk;

namespace Synod.Simulation;

/// <summary>Puts <see cref="Simulated.Run"/> around xunit's invocation of a test.</summary>
public sealed class SimulatedTestCase : XunitTestCase
{
    [Obsolete("For xunit's deserializer.")]
    public SimulatedTestCase()
    {
    }

    internal SimulatedTestCase(IMessageSink diagnostics, ITestFrameworkDiscoveryOptions options, ITestMethod method)
        : base(diagnostics, options.MethodDisplayOrDefault(), options.MethodDisplayOptionsOrDefault(), method)
    {
    }

    // A theory without data runs as a fact, and fails for its missing arguments.
    public override Task<RunSummary> RunAsync(
        IMessageSink diagnosticMessageSink, IMessageBus messageBus, object[] constructorArguments, ExceptionAggregator aggregator,
        CancellationTokenSource cancellationTokenSource) =>
        Method.GetCustomAttributes(typeof(DataAttribute)).Any()
            ? new TheoryRunner(this, constructorArguments, messageBus, aggregator, cancellationTokenSource).RunAsync()
            : new FactRunner(this, constructorArguments, messageBus, aggregator, cancellationTokenSource).RunAsync();

    private sealed class FactRunner(
        SimulatedTestCase fact, object[] fixtures, IMessageBus bus, ExceptionAggregator errors, CancellationTokenSource stop)
        : XunitTestCaseRunner(fact, fact.DisplayName, fact.SkipReason, fixtures, [], bus, errors, stop)
    {
        protected override XunitTestRunner CreateTestRunner(
            ITest test, IMessageBus messageBus, Type testClass, object[] constructorArguments, MethodInfo testMethod,
            object[] testMethodArguments, string skipReason, IReadOnlyList<BeforeAfterTestAttribute> beforeAfterAttributes,
            ExceptionAggregator aggregator, CancellationTokenSource cancellationTokenSource) =>
            new Runner(
                test, messageBus, testClass, constructorArguments, testMethod, testMethodArguments, skipReason, beforeAfterAttributes,
                new ExceptionAggregator(aggregator), cancellationTokenSource);
    }

    private sealed class TheoryRunner(
        SimulatedTestCase theory, object[] fixtures, IMessageBus bus, ExceptionAggregator errors, CancellationTokenSource stop)
        : XunitTheoryTestCaseRunner(
            theory, theory.DisplayName, theory.SkipReason, fixtures, theory.DiagnosticMessageSink, bus, errors, stop)
    {
        protected override XunitTestRunner CreateTestRunner(
            ITest test, IMessageBus messageBus, Type testClass, object[] constructorArguments, MethodInfo testMethod,
            object[] testMethodArguments, string skipReason, IReadOnlyList<BeforeAfterTestAttribute> beforeAfterAttributes,
            ExceptionAggregator aggregator, CancellationTokenSource cancellationTokenSource) =>
            new Runner(
                test, messageBus, testClass, constructorArguments, testMethod, testMethodArguments, skipReason, beforeAfterAttributes,
                new ExceptionAggregator(aggregator), cancellationTokenSource);
    }

    private sealed class Runner(
        ITest test, IMessageBus bus, Type type, object[] fixtures, MethodInfo method, object[] arguments, string skipReason,
        IReadOnlyList<BeforeAfterTestAttribute> hooks, ExceptionAggregator errors, CancellationTokenSource stop)
        : XunitTestRunner(test, bus, type, fixtures, method, arguments, skipReason, hooks, errors, stop)
    {
        protected override Task<decimal> InvokeTestMethodAsync(ExceptionAggregator aggregator)
        {
            var timer = new ExecutionTimer();
            timer.Aggregate(() => aggregator.Run(() => Simulated.Run(() => base.InvokeTestMethodAsync(aggregator))));
            return Task.FromResult(timer.Total);
        }
    }
}
