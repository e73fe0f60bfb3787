namespace Synod.Engine.Ports;

/// <summary>This node cannot start as it was asked to. The message is for an operator and says what to do.</summary>
public sealed class NodeRefusedException(string message, Exception? inner = null) : Exception(message, inner);
