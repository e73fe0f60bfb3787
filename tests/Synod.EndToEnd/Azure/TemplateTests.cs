using System.Diagnostics;

namespace Synod.Silo.Tests;

/// <summary>Bicep checks the templates against the types of Azure's resources. It reports a wrong property only as a warning.</summary>
[Trait("Tier", "Thorough")]
public sealed class TemplateTests
{
    private static readonly string Infra = Path.Combine(Checkout.Root, "infra");

    [FactIf(Has.Bicep)]
    public async Task All_templates_compile_without_a_warning()
    {
        using var scratch = new Scratch();
        var (exitCode, _, error) = await Tool.TryAsync(
            new ProcessStartInfo("bicep", ["build", "--pattern", "*.bicep", "--outdir", scratch.Root, "--no-restore"])
            {
                WorkingDirectory = Infra,
            });

        Assert.True(exitCode == 0 && error.Length == 0, error);
        Assert.Equal(Directory.GetFiles(Infra, "*.bicep").Length, Directory.GetFiles(scratch.Root, "*.json").Length);
    }
}
