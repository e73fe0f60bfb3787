using System.Diagnostics;

namespace Synod.Ledger.Tests;

/// <summary>The verifier in JavaScript shares no code with this one, and finds the same in the golden files.</summary>
[Trait("Tier", "Thorough")]
public class JavaScriptVerifierTests
{
    [FactIf(Has.Node)]
    public async Task It_passes_its_tests()
    {
        using var node = Process.Start(new ProcessStartInfo("node", ["--test"])
        {
            WorkingDirectory = Checkout.PathOf("clients/verify"),
            RedirectStandardOutput = true,
        })!;
        var output = await node.StandardOutput.ReadToEndAsync();
        await node.WaitForExitAsync();

        Assert.True(node.ExitCode == 0, output);
    }
}
