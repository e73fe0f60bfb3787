using Synod.Engine.Ports;
using Synod.Proofs;

namespace Synod.Simulation;

/// <summary>A witness on the network: a plain one, until it is given another behaviour.</summary>
public sealed class SimWitness
{
    private PlainWitness _plain;

    public SimWitness(World world, string name)
    {
        (_plain, Process) = (new PlainWitness(name), new SimProcess(world, name, 1));
        (Key, Answer) = (_plain.Key, request => Task.FromResult(_plain.Answer(request)));
    }

    public Ed25519Key Key { get; set; }

    public SimProcess Process { get; set; }

    /// <summary>How long it takes before it reads a request.</summary>
    public TimeSpan Delay { get; set; }

    public Func<CheckpointProof, Task<WitnessAnswer>> Answer { get; set; }

    /// <summary>How many requests it has got.</summary>
    public int Requests { get; private set; }

    /// <inheritdoc cref="PlainWitness.Cosign"/>
    public WitnessAnswer Cosign(string text) => _plain.Cosign(text);

    public void LoseState() => _plain = new PlainWitness(Key.Name);

    internal async Task<WitnessAnswer> ServeAsync(CheckpointProof request)
    {
        Requests++;
        await Process.PassAsync(Delay);
        return await Answer(request);
    }
}
