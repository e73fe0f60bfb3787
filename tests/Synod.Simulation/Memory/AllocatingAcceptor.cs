using Synod.Consensus;
using Synod.Engine.Ports;

namespace Synod.Simulation;

/// <summary>An acceptor as a leader's loop reaches it. The heap may run out before a request is sent, or when its answer arrives.</summary>
internal sealed class AllocatingAcceptor(IAcceptor acceptor, SimHeap heap) : IAcceptor
{
    public bool HasBoundedRanges => acceptor.HasBoundedRanges;

    public async ValueTask<SlotAnswer> HandleAsync(SlotRequest request, CancellationToken cancellationToken)
    {
        heap.Allocate(AllocationPoint.Loop);
        var answer = await acceptor.HandleAsync(request, cancellationToken);
        heap.Allocate(AllocationPoint.Loop);
        return answer;
    }

    public ValueTask<IReadOnlyList<SlotState>> ReadAsync(Slot first, int limit, CancellationToken cancellationToken) =>
        acceptor.ReadAsync(first, limit, cancellationToken);

    public ValueTask<IReadOnlyList<byte[]>> ReadPartsAsync(IReadOnlyList<ValueParts> parts, CancellationToken cancellationToken) =>
        acceptor.ReadPartsAsync(parts, cancellationToken);
}
