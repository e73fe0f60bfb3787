namespace Synod.Engine.Shards;

/// <summary>The alias under which a <see cref="ShardOperation"/> travels between silos. It stays when the record is renamed.</summary>
[AttributeUsage(AttributeTargets.Class, Inherited = false)]
internal sealed class WireNameAttribute(string name) : Attribute
{
    public string Name => name;
}

/// <summary>
/// The number, from 1, under which a parameter of a <see cref="ShardOperation"/> travels between silos. It is never changed or reused.
/// </summary>
[AttributeUsage(AttributeTargets.Parameter)]
internal sealed class FieldAttribute(uint number) : Attribute
{
    public uint Number => number;
}
