namespace Synod.Simulation;

/// <content>Shards that run out of memory: first under all other faults, and then alone, where no restart can bring them back.</content>
public sealed partial class Simulation
{
    private const double MostShortages = 0.08;

    private void RunMemoryPhases()
    {
        CreateLedger();
        OpenAccounts();
        Pay();
        _nemesis.End();
        _deployment.Heal();
        Progress();

        _deployment.Afflict(FaultMix.None with { OutOfMemory = _faults.OutOfMemory });
        Pay();
        _deployment.Afflict(FaultMix.None);
        Progress();

        ReadAll();
        Require(() => _deployment.Ledger.FindLeftover() is null, "A leg is held for ever although the memory is back.");
        Rest("at rest");
        if (_world.Failure is null)
        {
            _receipts.Check();
            _history.CheckAcknowledgements();
            _verdicts.Add(_history.CheckLinearizability(_options.HistorySteps));
        }
    }

    private void Pay()
    {
        var clients = Enumerable.Range(0, _options.MaxClients ?? 2).Select(_ => NewClient()).ToList();
        clients.ForEach(client => client.Run(_options.MaxOperations ?? 8, Client.Hurry));
        _world.RunUntil(() => clients.TrueForAll(client => client.IsDone), _world.Now + SafetyLimit);
    }
}
