using Synod.Silo;

return await ServiceProgram.RunAsync(
    "Run Synod as a silo of an Orleans cluster.", SiloSettings.All, args,
    (parsed, stop) => SiloCommand.RunAsync(parsed, Console.Out, Console.Error, stop));
