using System.Runtime.CompilerServices;
using Synod.Storage.AzureTables;

// Compiled programs look for these types in this assembly.
[assembly: TypeForwardedTo(typeof(AzureTablesStoreException))]
[assembly: TypeForwardedTo(typeof(TableServices))]
