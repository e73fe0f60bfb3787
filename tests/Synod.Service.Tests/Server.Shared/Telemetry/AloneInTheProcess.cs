namespace Synod.Server.Shared.Tests;

/// <summary>Tests that set environment variables or read all meters of the process. No other test runs beside them.</summary>
[CollectionDefinition(nameof(AloneInTheProcess), DisableParallelization = true)]
public sealed class AloneInTheProcess;
