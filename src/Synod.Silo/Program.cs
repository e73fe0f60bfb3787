using Synod.Silo;

var settings = new SiloSettings();
return await ServiceProgram.RunAsync(
    "Run Synod as a silo of an Orleans cluster.", settings.All, args,
    (parsed, stop) => SiloCommand.RunAsync(settings, parsed, Console.Out, Console.Error, stop));
