using System.Runtime.CompilerServices;

// For the transport over grains. On .NET 8, that project then sees the types of src/Net8 twice, so it must not use them.
[assembly: InternalsVisibleTo("Synod.Grains.Abstractions")]
