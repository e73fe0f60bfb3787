using System.Diagnostics;

namespace Synod.Testing.Tests;

/// <summary>samples/tour as its readers run it. The examples in the documentation of <c>ISynodClient</c> are quoted from it.</summary>
[Trait("Tier", "Thorough")]
public class TourTests
{
    // Ada tops up 100.00, pays 25.00, 15.00 and 2.40, gets 5.00 back, and pays a fee of 2.00.
    private const string Expected = """
        Ada cannot afford order-1.
        order-3 is Voided.
        fee-1: done
        fee-2: insufficient-funds
        Ada can spend 60.60 EUR.
        top-up-1 is Posted.
        The receipt proves a TransactionPosted entry.

        """;

    [Fact]
    public async Task The_examples_do_what_they_say()
    {
        var start = new ProcessStartInfo("dotnet", [Path.Combine(AppContext.BaseDirectory, "tour.dll")])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };

        using var program = Process.Start(start)!;
        var errors = program.StandardError.ReadToEndAsync();
        var output = await program.StandardOutput.ReadToEndAsync();
        await program.WaitForExitAsync();

        Assert.Equal("", await errors);
        Assert.Equal(Expected, output, ignoreLineEndingDifferences: true);
    }
}
