using Synod.Consensus;
using Synod.Engine.Access;
using Synod.Engine.Votes;
using Synod.Ledger;
using Synod.Runtime;
using static Synod.Simulation.AlarmChecker;

namespace Synod.Simulation;

/// <content>The checks of healing. Votes and timed work are judged by the acceptors' rows, and not by any status.</content>
internal sealed partial class SilosSimulation
{
    private const string KeyName = "leaked";

    // For each silo, in two minutes of an outage that has lasted for longer.
    private const int MaxWarnings = 5;

    private static readonly TimeSpan TimeToHeal = TimeSpan.FromMinutes(10);

    // A silo that has failed again and again rests for 3,200 ticks.
    private static readonly TimeSpan TimeToReturn = TimeSpan.FromMinutes(30);

    private string _keyHash = "";
    private bool _isKeyRevoked;

    private async Task<bool> CreateKeyAsync(ClusterSilo silo)
    {
        Permission[] may = [new(Right.Read, null, null)];
        try
        {
            _keyHash = (await silo.Access.CreateAsync(KeyName, may, rate: null, expiresAt: null, default)).Key.Hash;
            return true;
        }
        catch (KeyRefusedException)
        {
            // An attempt that seemed to fail has created it.
            _keyHash = "";
            return false;
        }
    }

    private void RevokeKey(ClusterSilo[] sound)
    {
        Ask(sound, silo => silo.Access.RevokeAsync(KeyName, default), "revoke the key");
        _isKeyRevoked = true;
        Pass(seconds: 61);
        CheckKey();
    }

    private void CheckLastingTrouble()
    {
        var before = Array.ConvertAll(_silos, silo => silo.Logs.Warnings);
        Pass(seconds: 120);
        foreach (var (silo, lines) in _silos.Zip(before, (silo, count) => (silo, silo.Logs.Warnings - count)))
        {
            Require(Checkers.TroubleIsShown, lines <= MaxWarnings, $"{silo} warns {lines} times in two minutes of one outage.");
        }

        Require(Checkers.TroubleIsShown, _silos.Any(silo => silo.Warnings.Count > 0), "No status shows the outage.");
    }

    private void Heal()
    {
        World.Log("all is healed");
        Network.Faults = FaultMix.None;
        Mend();

        // A start may still fail by a request from before.
        Pass(seconds: 30);
        Array.ForEach([.. _silos.Where(silo => !silo.Process.IsAlive)], Restart);
        Await(TimeToReturn, CheckMembers);
        Await(TimeToHeal, () =>
        {
            CheckMembers();
            Alarms.RequireExpired();
            Alarms.RequireSent(SleepSimulation.Watched);
            CheckDeletion();
            CheckVotes();
            CheckKey();
            CheckPlacement();
            var troubles = _silos.SelectMany(silo => silo.Warnings, (silo, text) => $"{silo} still warns: {text}").ToArray();
            Require(Checkers.TroubleIsShown, troubles.Length == 0, string.Join(' ', troubles));
        });
    }

    /// <summary>Lets time pass until a check holds.</summary>
    private void Await(TimeSpan limit, Action check)
    {
        for (var end = World.Now + limit; ; Pass(seconds: 10))
        {
            try
            {
                check();
                return;
            }
            catch (SimulationFailedException failure) when (World.Now < end)
            {
                World.Log($"not healed yet: {failure.Checker}");
            }
        }
    }

    private void CheckMembers() => Require(
        Checkers.FailsOver, _silos.All(silo => !silo.View.HasDemotions && silo.View.Active.ToHashSet().SetEquals(_silos)),
        "A silo does not join, or stays demoted.");

    private void CheckKey() => Array.ForEach(_silos, silo => Require(
        Checkers.KeysHold, silo.Access.Admits(_keyHash) != _isKeyRevoked,
        $"{silo} {(_isKeyRevoked ? "takes a revoked" : "refuses a valid")} key."));

    private void CheckDeletion()
    {
        Require(Checkers.Progress, Chains.State is not (LedgerState.Ending or LedgerState.Deleted), "The deletion does not end.");
        DeletionChecker.Require(Chains.State != LedgerState.Purged || !Disks.Any(Chains.HasRemains), "A purged block is on an acceptor.");
    }

    private void CheckVotes()
    {
        foreach (var disk in Disks)
        {
            foreach (var header in Chains.Chains.Where(chain => !IsDeleted(chain.Shard)).SelectMany(chain => chain.Blocks)
                .Select(chosen => chosen.Block.Header))
            {
                RequireVote(disk, header.Shard, header.Height, vote => BlockCodec.FindHeader(vote.Value.Span) == header);
            }

            for (var version = _isKeyRevoked ? 2UL : 1; version > 0; version--)
            {
                RequireVote(disk, ReplicatedValue.Keys, version, _ => true);
            }
        }

        static void RequireVote(SlotDisk disk, ShardKey chain, ulong slot, Func<Vote, bool> isChosen) => Require(
            Checkers.VotesReturn, disk.Rows.Find(chain, new Slot(slot))?.State.Vote is { } vote && isChosen(vote),
            $"Acceptor {disk.Acceptor + 1} lacks the chosen vote in slot {slot} of {chain}.");
    }

    private void CheckPlacement()
    {
        ShardKey[] all = [.. Chains.Chains.Select(chain => chain.Shard)];
        foreach (var shard in all)
        {
            var maySleep = Options.SleepAfter is not null && shard.Ledger != Oldest && !all.Contains(new ShardKey(shard.Ledger, 1));
            var expected = shard == ShardKey.Directory ? (1, _silos.Length - 1) : maySleep || IsDeleted(shard) ? (0, 0) : (1, 1);
            var found = (
                _silos.Count(silo => silo.Activated.Contains(shard)),
                _silos.Count(silo => silo.Shards.StandbysHere.Any(standby => standby.Key == shard)));
            Require(Checkers.ShardsArePlaced, found == expected, $"{shard} has {found} leaders and standbys, and needs {expected}.");
        }
    }

    private bool IsDeleted(ShardKey shard) => shard.Ledger == Topology.Ledger && Chains.State >= LedgerState.Deleted;
}
