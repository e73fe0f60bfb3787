namespace Synod.Grains;

/// <summary>A silo's name for people. Without this service, the status has the name of its host.</summary>
/// <param name="Text">The name.</param>
public sealed record SiloLabel(string Text);
