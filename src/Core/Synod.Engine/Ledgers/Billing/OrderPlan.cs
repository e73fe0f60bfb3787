namespace Synod.Engine.Ledgers;

/// <summary>The way to bring an order to the price that a caller asks for.</summary>
/// <param name="Commands">The commands, which must take effect together; empty if the order has that price already.</param>
/// <param name="Refusal">Why it is impossible; null if it is possible.</param>
internal readonly record struct OrderPlan(Command[] Commands, Refusal? Refusal = null)
{
    /// <summary>The plan for an order that has the price already.</summary>
    public static OrderPlan Nothing => new([]);

    public static OrderPlan Refused(Refusal why) => new([], why);
}
