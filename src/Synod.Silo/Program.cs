using Synod.Server.Previews;
using Synod.Silo;

return await SiloCommand.RunAsync(args, new SiloProgram.Stock(PreviewEndpoint.MapImportPreview));
