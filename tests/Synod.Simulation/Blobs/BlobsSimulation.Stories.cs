using Synod.Engine.Ports;
using Synod.Index;

namespace Synod.Simulation;

/// <content>The faults and the operators' actions of a run, and the checks at its end.</content>
internal sealed partial class BlobsSimulation
{
    private readonly List<TermFact> _erased = [];
    private int _rebuilds;

    private async Task TellAsync(SimProcess story, bool erasesDuringMerges)
    {
        // A holder that has missed an erasure would write the term into blobs that were lost since. So a run has only one of the two.
        var losesBlobs = _random.Chance(0.3);
        (_weather.Failures, _weather.Stragglers) = (_random.Pick([0, 0.002, 0.02]), _random.Pick([0, 0.03, 0.1]));
        _diskFailures = _random.Pick([0, 0, 0.02]);
        Array.ForEach([0, 1, Standby], Start);
        var copy = _blobs.All;
        while (_chain.Height < _length)
        {
            await story.PassAsync(Pause(2_000));
            var (number, kind) = (_random.Below(_holders.Length), _random.Below(8));
            copy = _random.Chance(0.2) ? _blobs.All : copy;
            await (kind switch
            {
                0 => Do("a crash", () => Restart(number)),
                1 => Do("a pause", () => _holders[number].Process.PausedUntil = _world.Now + Pause(3_000)),
                2 => OutageAsync(story),
                3 when _rebuilds == 0 => Do("a rebuild", () => Begin(new SimProcess(_world, "rebuild", ++_starts))),
                4 when losesBlobs => Do("a loss of blobs", () => (_isDamaged, _blobs.All) = (true, _random.Pick([copy, copy.Clear()]))),
                4 or 5 or 6 when !losesBlobs => Do("an erasure", () => Erase(_holders[number % Standby])),
                _ => Task.CompletedTask,
            });
        }

        await SettleAsync(story);
        await (erasesDuringMerges ? EraseDuringMergesAsync(story) : Task.CompletedTask);
        await _random.Pick<Func<SimProcess, Task>>([SwapPiecesAsync, MeetCopyAsync])(story);

        SimProcess Begin(SimProcess process)
        {
            _rebuilds++;
            process.Run(async () =>
            {
                await RebuildAsync(process);
                _rebuilds--;
            });
            return process;
        }
    }

    private Task Do<T>(string what, Func<T> action)
    {
        _world.Log(what);
        action();
        return Task.CompletedTask;
    }

    private int Restart(int number)
    {
        _holders[number].Process.Crash();
        Start(number);
        return number;
    }

    private async Task OutageAsync(SimProcess story)
    {
        _world.Log("the blobs are away");
        _weather.IsAway = true;
        await story.PassAsync(Pause(4_000));
        if (_random.Chance(0.3))
        {
            Restart(_random.Below(_holders.Length));
        }

        await story.PassAsync(Pause(1_000));
        _weather.IsAway = false;
    }

    // As a shard does it: the index, the votes, and the index again.
    private Holder Erase(Holder leader)
    {
        leader.Process.Run(async () =>
        {
            if (_chain.Names.FindAll(name => name.Index < _chain.SizeAt(leader.Height ?? 0)) is not [_, ..] names)
            {
                return;
            }

            var term = _random.Pick([names[^1], _random.Pick(names)]);
            _chain.Names.Remove(term);
            if (await TryAsync(leader, () => leader.Index.EraseTermsAsync(Shard, [term], default).AsTask()))
            {
                await leader.Process.PassAsync(Pause(100));
                _chain.Erase(term);
                if (await TryAsync(leader, () => leader.Index.EraseTermsAsync(Shard, [term], default).AsTask()))
                {
                    _erased.Add(term);
                    RequireErased(isNamedOnly: true);
                }
            }
        });
        return leader;
    }

    private async Task<bool> RebuildAsync(SimProcess process)
    {
        Holder draft = null!;
        var rebuild = new IndexRebuild(generation => (draft = NewHolder(process, _chain, generation)).Index, OptionsOf(process));
        try
        {
            await rebuild.RunAsync(Shard, (_, _) => ReplayAsync(draft), force: false);
            return true;
        }
        catch (StoreException e)
        {
            _world.Log($"{process}: {e.Message}");
            return false;
        }

        async Task ReplayAsync(Holder holder)
        {
            await holder.LoadAsync();
            while (holder.Height < _chain.Height)
            {
                await holder.AppendAsync(_chain[holder.Height.Value + 1]);
                await (holder.Height % 30 == 0 ? holder.SaveAsync() : process.PassAsync(Pause(10)));
            }
        }
    }

    // Without faults, all holders must reach the end of the chain and answer everything.
    private async Task SettleAsync(SimProcess story)
    {
        (_weather.Failures, _weather.Stragglers, _diskFailures) = (0, 0, 0);
        do
        {
            await story.PassAsync(TimeSpan.FromSeconds(8));
        }
        while (_rebuilds > 0);

        IndexChecker.Require(!_isDamaged || await RebuildAsync(story), Checkers.Progress, "The rebuild has failed.");
        await story.PassAsync(TimeSpan.FromSeconds(_isDamaged ? 70 : 0));
        _isDamaged = false;

        // An erasure also deletes all that failed uploads and rebuilds have left.
        await InAsync(_holders[0], () => _holders[0].Index.EraseTermsAsync(Shard, [new(new("none"), 0)], default).AsTask());
        await story.PassAsync(TimeSpan.FromSeconds(65));
        RequireErased(isNamedOnly: false);
        foreach (var holder in _holders)
        {
            IndexChecker.Require(holder.Height == _chain.Height, Checkers.Progress, $"{holder.Process} stays at block {holder.Height}.");
            IndexChecker.Require(holder.Index.Warnings.Count == 0, Checkers.Progress, $"{holder.Process} still warns.");
            IndexChecker.Require(
                !holder.Disk.Pages.Values.Any(page => _contents.Has(page, _erased)), Checkers.ErasedIsGone,
                $"The cache of {holder.Process} has an erased term.");
            await InAsync(holder, () => Task.WhenAll(Enumerable.Range(0, 8).Select(_ => _answers.RequireHistoryAsync(holder.Index, _length))
                .Append(_answers.RequireKnownAsync(holder.Index, _length, 40))));
        }
    }

    private void RequireErased(bool isNamedOnly) => _world.Check(() => IndexChecker.Require(
        _erased.Count == 0 || !_contents.With(_erased, isNamedOnly).Any(), Checkers.ErasedIsGone, "A blob has an erased term."));

    // A merge begins with a manifest, and is seldom slower than an erasure. So the uploads just after each manifest are held up.
    private async Task EraseDuringMergesAsync(SimProcess story)
    {
        var (leader, check) = (_holders[0], _weather.Changed);
        for (var round = 0; round < 8; round++)
        {
            _chain.Grow();
            await story.PassAsync(TimeSpan.FromSeconds(2));
            _weather.Changed = check + (_ => _weather.UploadTime = TimeSpan.FromSeconds(2));
            await InAsync(leader, () => leader.SaveAsync());
            await story.PassAsync(TimeSpan.FromMilliseconds(100));
            (_weather.Changed, _weather.UploadTime) = (check, TimeSpan.Zero);
            Erase(leader);
            await story.PassAsync(TimeSpan.FromSeconds(6));
            RequireErased(isNamedOnly: true);
        }
    }

    // No checksum covers a snapshot, so only the seals can tell that its parts were moved.
    private async Task SwapPiecesAsync(SimProcess story)
    {
        await InAsync(_holders[0], () => _holders[0].SaveAsync(length: 4 * _options.PieceBytes));
        Array.ForEach(_holders, holder => holder.Process.Crash());
        var (snapshot, page) = (_contents.Manifest!.Snapshot!.Bytes, _options.PageBytes + BlobSeals.Bytes);
        var names = Array.ConvertAll([1, 2], n => _contents.Root + snapshot.File.PieceAt((snapshot.Offset / _options.PieceBytes) + n));
        var (one, other) = (_blobs.All[names[0]].Bytes.ToArray(), _blobs.All[names[1]].Bytes.ToArray());
        var swapsPages = _random.Chance(0.5);
        _blobs.Put(names[0], swapsPages ? (byte[])[.. one[page..], .. one[..page]] : other);
        _blobs.Put(names[1], swapsPages ? other : one);

        var holder = NewHolder(story, _chain);
        await holder.LoadAsync();
        IndexChecker.Require(holder.Index.Warnings.Count > 0, Checkers.SealsHold, "The damage is not reported.");
    }

    // The index of a copied store, whose chain is another, takes the place of this one's.
    private async Task MeetCopyAsync(SimProcess story)
    {
        var leader = _holders[0];
        Array.ForEach(_holders[1..], holder => holder.Process.Crash());
        for (var i = 0; i < 2; i++)
        {
            _chain.Grow();
        }

        await story.PassAsync(TimeSpan.FromSeconds(3));
        var (other, copied) = (new MadeChain("copy", _random.Fork()), new MemoryBlobs());
        var copy = NewHolder(story, other, blobs: copied);
        for (var length = _chain.Height - 1 + (ulong)_random.Below(4); other.Height < length;)
        {
            other.Grow();
            await copy.AppendAsync(other[other.Height]);
        }

        await copy.SaveAsync();
        await copy.Index.DisposeAsync();
        (_isDamaged, _blobs.All) = (true, _blobs.All.Clear());
        foreach (var (name, blob) in copied.All)
        {
            _blobs.Put(name, blob.Bytes);
        }

        await story.PassAsync(TimeSpan.FromSeconds(75));
        for (var i = 0; i < 10; i++)
        {
            await InAsync(leader, () => TryAsync(leader, () => _answers.RequireKnownAsync(leader.Index, leader.Height!.Value, 0)));
        }
    }

    private static Task InAsync(Holder holder, Func<Task> work)
    {
        var done = new TaskCompletionSource();
        holder.Process.Run(async () =>
        {
            await work();
            done.SetResult();
        });
        return done.Task;
    }
}
