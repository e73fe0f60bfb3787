using Synod.Silo;

const string Description = "Synod as a silo of a cluster: the same ledger, on as many machines as it takes.";
return await ServiceProgram.RunAsync(Description, SiloSettings.All, args, async (parsed, stop) =>
{
    try
    {
        await using var silo = await SynodSilo.StartAsync(SiloSettings.Read(parsed), Console.Out, stop);
        await silo.RunUntilStoppedAsync(stop);
        return 0;
    }
    catch (SiloStartException e)
    {
        // The message is enough: a stack trace would not help an operator.
        await Console.Error.WriteLineAsync("synod-silo: " + e.Message);
        return 1;
    }
});
