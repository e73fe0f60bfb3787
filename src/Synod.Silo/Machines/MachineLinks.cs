using System.Collections.Concurrent;

namespace Synod.Storage.Machines;

/// <summary>The connections to all machines that were asked so far.</summary>
/// <param name="signer">The signing key, which admits this process to their ports.</param>
/// <param name="longestSilence">A connection that is silent for so long is closed; null for twelve seconds.</param>
internal sealed class MachineLinks(PemCheckpointSigner signer, TimeSpan? longestSilence = null) : IMachinePeers, IDisposable
{
    private readonly ConcurrentDictionary<string, Lazy<MachineLink>> _links = [];

    public MachineLink this[string address] => _links.GetOrAdd(
        address, _ => new(() => new MachineLink(address, new PeerCertificates(signer), longestSilence ?? TimeSpan.FromSeconds(12)))).Value;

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
}
