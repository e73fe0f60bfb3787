using System.Text;
using Microsoft.Extensions.Time.Testing;
using Synod.Proofs;

namespace Synod.Hosting.Tests;

public sealed class HttpWitnessesTests : IDisposable
{
    private static readonly Ed25519Key Key = new Cosigner("w.example", new byte[32]).Key;

    private readonly Scratch _scratch = new();
    private readonly FakeTimeProvider _time = new();
    private readonly List<string> _warnings = [];

    public void Dispose() => _scratch.Dispose();

    [FactIf(Has.Unix)]
    public void A_swapped_link_is_read_again_and_a_bad_file_leaves_the_last_policy()
    {
        Mount("1", "quorum none\n");
        File.CreateSymbolicLink(_scratch["policy"], "..data/policy");
        var witnesses = HttpWitnesses.Open(_scratch["policy"], _warnings.Add, _time)!;
        Assert.Empty(witnesses.Policy.Witnesses);

        Mount("2", PolicyWith("http://127.0.0.1:1"));
        var policy = witnesses.Policy;
        Assert.Single(policy.Witnesses);

        Mount("3", "quorum");
        Assert.Same(policy, witnesses.Policy);
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.Matches("Line 1: .* stays in use", witnesses.Warning);
        Assert.Single(_warnings);

        Mount("4", PolicyWith("http://127.0.0.1:1"));
        Assert.Equal((policy, null), (witnesses.Policy, witnesses.Warning));
    }

    [Theory]
    [InlineData("", "too few for a quorum")]
    [InlineData("w.example", "The URL of w")]
    [InlineData("ftp://w.example", "The URL of w")]
    [InlineData("https://me:secret@w.example", "The URL of w")]
    public void A_policy_that_the_service_cannot_satisfy_is_refused(string url, string message)
    {
        File.WriteAllText(_scratch["policy"], PolicyWith(url));

        var refused = Assert.Throws<FormatException>(() => HttpWitnesses.Open(_scratch["policy"], _warnings.Add));

        Assert.Contains(message, refused.Message, StringComparison.Ordinal);
    }

    private static string PolicyWith(string url) => $"witness w {Key} {url}\r\nquorum w\r\n";

    // As Kubernetes mounts a ConfigMap. All versions have one time, and the encoding of Windows PowerShell.
    private void Mount(string version, string text)
    {
        var file = Path.Combine(Directory.CreateDirectory(_scratch[version]).FullName, "policy");
        File.WriteAllText(file, text, Encoding.Unicode);
        File.SetLastWriteTimeUtc(file, DateTime.UnixEpoch);
        File.Delete(_scratch["..data"]);
        File.CreateSymbolicLink(_scratch["..data"], version);
        _time.Advance(TimeSpan.FromSeconds(1));
    }
}
