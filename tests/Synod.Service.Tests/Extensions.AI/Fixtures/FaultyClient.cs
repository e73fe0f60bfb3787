using System.Reflection;
using Synod.Client;

namespace Synod.Extensions.AI.Tests;

/// <summary>A client whose submissions and settlements pass a function of the test. The budget makes no other calls.</summary>
public class FaultyClient : DispatchProxy
{
    internal ISynodClient? Real { get; set; }

    /// <summary>Gets a request, and the function that sends it.</summary>
    internal Func<object, Func<Task<Written<TransactionDetails>>>, Task<Written<TransactionDetails>>> OnWrite { get; set; } =
        (_, send) => send();

    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) =>
        OnWrite(args![1]!, () => (Task<Written<TransactionDetails>>)targetMethod!.Invoke(Real, args)!);
}
