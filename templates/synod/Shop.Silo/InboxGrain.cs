using System.Globalization;
using Synod.Client;

namespace Shop;

/// <summary>Keeps the newest messages. A grain's state must not grow for ever: a failing write would stop all wallets' events.</summary>
public sealed class InboxGrain([PersistentState("inbox")] IPersistentState<InboxState> inbox) : Grain, IInbox
{
    public Task OnEventAsync(LedgerEvent happened)
    {
        inbox.State.Add(happened.Id, $"{happened.Type} {happened.Subject}");

        // Also for a repeated event, since the write may be what has failed the first time.
        return inbox.WriteStateAsync();
    }

    public Task<string[]> ReadAsync() => Task.FromResult(inbox.State.Messages.ToArray());
}

[GenerateSerializer, Alias("InboxState")]
public sealed class InboxState
{
    public const int Capacity = 100;

    [Id(0)]
    public List<string> Messages { get; init; } = [];

    /// <summary>The position of the newest event of each of the ledger's shards.</summary>
    [Id(1)]
    public Dictionary<string, ulong> Positions { get; init; } = [];

    /// <summary>Adds the message of an event, unless that has come before.</summary>
    /// <param name="eventId">The shard and a position, such as <c>0.42</c>. Events first arrive in the order of their positions.</param>
    public void Add(string eventId, string message)
    {
        var parts = eventId.Split('.');
        var shard = parts[0];
        var position = ulong.Parse(parts[1], CultureInfo.InvariantCulture);
        if (Positions.TryGetValue(shard, out var newest) && position <= newest)
        {
            return;
        }

        Positions[shard] = position;
        Messages.Add(message);
        if (Messages.Count > Capacity)
        {
            Messages.RemoveAt(0);
        }
    }
}
