using Synod.Cli;
using Synod.Server.Shared;

ServingRuntime.RestartIfNeeded(args);
ProgramText.Configure();
return await SynodCli.RunAsync(args, Console.Out, Console.Error);
