using System.Diagnostics.Metrics;
using Synod.Engine.Ports;

namespace Synod.Simulation;

/// <content>Single payments that a server gathers: first under all faults, and then beside a silent shard.</content>
public sealed partial class Simulation
{
    private long _gathered;

    private void RunGatheringPhases()
    {
        CreateLedger();
        OpenAccounts();
        var clients = Enumerable.Range(0, _options.MaxClients ?? 2).Select(_ => NewClient()).ToList();
        using (CountGathered())
        {
            clients.ForEach(client => client.RunBursts(_options.MaxOperations ?? 4));
            _world.RunUntil(() => clients.TrueForAll(client => client.IsDone), _world.Now + SafetyLimit);
        }

        RaceForIds();
        _nemesis.End();
        _deployment.Heal();
        Progress();
        StrayOnOneSilo(client => client.RunRaces(ids: 24, _deployment.ServerNames[0]));
        ReadAll();
        Require(() => _deployment.Ledger.FindLeftover() is null, "A leg is held for ever although all is well.");
        Rest("at rest");
        if (_world.Failure is not null)
        {
            return;
        }

        _history.CheckAcknowledgements();
        _verdicts.Add(_history.CheckLinearizability(_options.HistorySteps));
        var last = NewClient();
        last.RunBesideSilentShard();
        Require(() => last.IsDone, "A payment waits for a silent shard that it does not need.");
        Require(() => _deployment.Ledger.FindLeftover() is null, "A leg is held for ever although the shard answers again.");
    }

    // Other runs use the same meter, each on a thread of its own.
    private MeterListener CountGathered()
    {
        var thread = Environment.CurrentManagedThreadId;
        var listener = new MeterListener
        {
            InstrumentPublished = (instrument, self) =>
            {
                if (instrument is { Meter.Name: ShardTracing.Name, Name: "synod.payments.gathered" })
                {
                    self.EnableMeasurementEvents(instrument);
                }
            },
        };
        listener.SetMeasurementEventCallback<long>((_, payments, _, _) =>
        {
            if (Environment.CurrentManagedThreadId == thread)
            {
                _gathered += payments;
            }
        });
        listener.Start();
        return listener;
    }
}
