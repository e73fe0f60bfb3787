using System.ComponentModel;

namespace Synod.Grains;

/// <summary>
/// A human-readable name for a silo, which the status shows. If this service is not registered, the status shows the machine's name.
/// </summary>
/// <param name="Text">The name.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record SiloLabel(string Text);
