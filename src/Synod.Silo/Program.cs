using Synod.Silo;
using Synod.Storage.Postgres;

var settings = new SiloSettings();
return await ServiceProgram.RunAsync(
    "Run Synod as a silo of an Orleans cluster.", settings.All, args, PostgresUrl.HidePasswords,
    (parsed, stop) => SiloCommand.RunAsync(settings, parsed, Console.Out, Console.Error, stop));
