using System.Net;
using Synod.Engine.Ports;
using Synod.Storage.Memory;

namespace Synod.Grains.Tests;

public sealed class SiloAliasesTests
{
    [Fact]
    public void An_alias_survives_a_restart_and_changes_with_the_signing_key()
    {
        using TestSigner first = new(), second = new();
        var signer = new ChangingSigner { Current = first };
        var running = new SiloAliases(signer);
        var before = running.Of(Silo(generation: 1));
        Assert.Equal(before, new SiloAliases(first).Of(Silo(generation: 2)));

        signer.Current = second;
        var after = running.Of(Silo(generation: 1));
        Assert.NotEqual(before, after);
        Assert.Equal(after, new SiloAliases(second).Of(Silo(generation: 1)));
    }

    private static SiloAddress Silo(int generation) => SiloAddress.New(IPAddress.Loopback, 11111, generation);

    private sealed class ChangingSigner : ICheckpointSigner
    {
        public required TestSigner Current { get; set; }

        public ReadOnlyMemory<byte> PublicKey => Current.PublicKey;

        public ValueTask<byte[]> SignAsync(ReadOnlyMemory<byte> message, CancellationToken cancellationToken) =>
            Current.SignAsync(message, cancellationToken);

        public byte[] SecretFor(string purpose) => Current.SecretFor(purpose);
    }
}
