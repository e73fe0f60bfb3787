namespace Synod.Orleans.Tests;

/// <summary>Lets each silo begin only so many calls of one method, and holds the others. It is open at first.</summary>
internal sealed class CallGate(Type grain, string method) : IIncomingGrainCallFilter
{
    private readonly Lock _lock = new();

    // All guarded by _lock.
    private readonly Dictionary<SiloAddress, int> _passed = [];
    private TaskCompletionSource _renewed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _allowed = int.MaxValue;
    private int _waiting;

    public int Waiting => Volatile.Read(ref _waiting);

    /// <summary>Replaces what is left of the last allowance.</summary>
    public void AllowEachSilo(int calls)
    {
        lock (_lock)
        {
            _passed.Clear();
            (_allowed, _waiting) = (calls, 0);
            _renewed.SetResult();
            _renewed = new(TaskCreationOptions.RunContinuationsAsynchronously);
        }
    }

    public async Task Invoke(IIncomingGrainCallContext context)
    {
        while (context.InterfaceMethod.DeclaringType == grain && context.InterfaceMethod.Name == method
            && FindWait(context.TargetContext.Address.SiloAddress!) is { } renewed)
        {
            await renewed.Task;
        }

        await context.Invoke();
    }

    private TaskCompletionSource? FindWait(SiloAddress silo)
    {
        lock (_lock)
        {
            if (_passed.GetValueOrDefault(silo) is var passed && passed < _allowed)
            {
                _passed[silo] = passed + 1;
                return null;
            }

            _waiting++;
            return _renewed;
        }
    }
}
