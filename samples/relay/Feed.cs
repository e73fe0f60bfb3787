using System.Text;
using System.Text.Json;
using System.Threading.Channels;
using Synod.Client;
using Synod.Ledger;

namespace Relay;

/// <summary>The events of a ledger, with a cursor in a file. The cursor never passes an event that the broker has not confirmed.</summary>
internal sealed class Feed(ISynodClient synod, LedgerName ledger, string cursorFile)
{
    public const string MediaType = "application/cloudevents+json";

    /// <summary>Publishes each event with its JSON, until something fails. The task of a publication ends with its confirmation.</summary>
    public async Task RunAsync(Func<LedgerEvent, byte[], Task> publish)
    {
        var after = File.Exists(cursorFile) ? (await File.ReadAllTextAsync(cursorFile)).Trim() : SynodClient.Start;
        Console.WriteLine($"Relaying {ledger} after {after}");
        var waiting = Channel.CreateBounded<LedgerEvent>(1_000);
        _ = ReadAsync(after, waiting.Writer);
        while (await waiting.Reader.WaitToReadAsync())
        {
            // All waiting events share one wait for the broker, and one write of the cursor.
            var batch = await waiting.Reader.ReadAllAsync().Take(waiting.Reader.Count).ToArrayAsync();
            await Task.WhenAll(batch.Select(one => publish(one, JsonSerializer.SerializeToUtf8Bytes(one, SynodJson.Default.LedgerEvent))));
            Save(batch[^1].Cursor);
        }
    }

    private async Task ReadAsync(string after, ChannelWriter<LedgerEvent> waiting)
    {
        try
        {
            await foreach (var happened in synod.WatchAsync(ledger, after))
            {
                await waiting.WriteAsync(happened);
            }
        }
        catch (Exception failure)
        {
            waiting.Complete(failure);
        }
    }

    // A crash leaves the old cursor or the new one, and never a part of one.
    private void Save(string cursor)
    {
        using (var file = File.OpenHandle(cursorFile + ".new", FileMode.Create, FileAccess.Write, options: FileOptions.WriteThrough))
        {
            RandomAccess.Write(file, Encoding.ASCII.GetBytes(cursor), 0);
        }

        File.Move(cursorFile + ".new", cursorFile, overwrite: true);
    }
}
