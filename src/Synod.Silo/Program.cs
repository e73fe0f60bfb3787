using Synod.Silo;

return await ServiceProgram.RunAsync(
    "Synod as a silo of a cluster: the same ledger, on as many machines as it takes.", SiloSettings.All, args,
    (parsed, stop) => SiloCommand.RunAsync(parsed, Console.Out, Console.Error, stop));
