using System.CommandLine;

namespace Synod.Server.Shared.Tests;

public class ServiceProgramTests
{
    [Fact]
    public async Task A_mistyped_option_of_a_server_or_silo_is_exit_code_2() => Assert.Equal(
        2, await ServiceProgram.RunAsync("", [new Option<string>("--data")], ["--dta=x"], text => text, (_, _) => Task.FromResult(0)));
}
