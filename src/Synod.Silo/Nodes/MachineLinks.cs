using System.Collections.Concurrent;

namespace Synod.Silo;

/// <summary>The connections to all machines that were asked so far.</summary>
/// <param name="signer">The signing key, which admits this process to their ports.</param>
/// <param name="longestSilence">A connection that is silent for so long is closed; null for twelve seconds.</param>
/// <param name="here">This machine; null for a command.</param>
internal sealed class MachineLinks(PemCheckpointSigner signer, TimeSpan? longestSilence = null, MachineLocation? here = null)
    : IMachinePeers, IDisposable
{
    private readonly ConcurrentDictionary<string, Lazy<MachineLink>> _links = [];

    public MachineLink this[string address] =>
        _links.GetOrAdd(address, static (address, links) => new(() => links.Create(address)), this).Value;

    public IMachinePeer At(string address) => this[address];

    public string ReadAddress(string typed)
    {
        try
        {
            return MachineList.Parse(typed).Addresses is [var only] ? only : throw new FormatException("Each machine has its own --at.");
        }
        catch (FormatException e)
        {
            throw new AcceptorChangeException(e.Message, e);
        }
    }

    public void Dispose() => _links.Values.ToList().ForEach(link => link.Value.Dispose());

    private MachineLink Create(string address) => new(
        address, new PeerCertificates(signer), longestSilence ?? Timeouts.MachineSilence,
        here?.Machines.NamedLikeThisHost(here.Own.Port) == address ? here.Own.Address : null);
}
