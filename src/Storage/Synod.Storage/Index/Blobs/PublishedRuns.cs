namespace Synod.Index;

/// <summary>The runs of a manifest that is being adopted. Runs that the holder has already keep their filters and cached pages.</summary>
internal sealed class PublishedRuns
{
    private readonly List<IRun> _opened = [];
    private readonly List<Action> _takeOvers = [];

    /// <param name="files">Opens the other runs.</param>
    /// <param name="before">The manifest that the holder has now.</param>
    /// <param name="facts">Its runs of facts.</param>
    /// <param name="corrections">Its runs of corrections.</param>
    /// <param name="next">The new manifest.</param>
    /// <param name="uploaded">The local runs that the holder has uploaded for it.</param>
    public PublishedRuns(
        ShardFiles files, BlobManifest before, RunFile[] facts, CorrectionRun[] corrections, BlobManifest next, IEnumerable<IRun> uploaded)
    {
        var held = before.Facts.Concat(before.Corrections).Zip(facts.Concat<IRun>(corrections)).ToDictionary(run => run.First.Seed);
        var own = uploaded.ToDictionary(run => run.File.Seed);
        Facts = [.. next.Facts.Select(entry => (RunFile?)Find(entry) ?? OpenFacts(entry))];
        Corrections = [.. next.Corrections.Select(entry => (CorrectionRun?)Find(entry) ?? OpenCorrections(entry))];

        IRun? Find(PublishedRun entry)
        {
            if (own.TryGetValue(entry.Seed, out var run))
            {
                _takeOvers.Add(() => ((PagedFile)run.File).Publish(entry.File));
                return run;
            }

            return held.TryGetValue(entry.Seed, out var old) && old.First.File.IsSame(entry.File) ? old.Second : null;
        }

        RunFile OpenFacts(PublishedRun entry)
        {
            var run = new RunFile(files.Open(entry), entry.Records, null) { Shape = entry.Shape, Positions = (entry.First, entry.Last) };
            _opened.Add(run);
            if (held.GetValueOrDefault(entry.Seed).Second is RunFile erased)
            {
                // An erasure has replaced pieces. The filter stays, and the cached pages go with the old run.
                _takeOvers.Add(() => erased.HandOverTo(run));
            }
            else
            {
                New.Add((entry, run));
            }

            return run;
        }

        CorrectionRun OpenCorrections(PublishedRun entry)
        {
            var run = new CorrectionRun(files.Open(entry), entry.Records, entry.Last);
            _opened.Add(run);
            return run;
        }
    }

    /// <summary>The runs of facts, in the manifest's order.</summary>
    public RunFile[] Facts { get; }

    /// <summary>The runs of corrections, in the manifest's order.</summary>
    public CorrectionRun[] Corrections { get; }

    /// <summary>The runs of facts whose filters have to be loaded.</summary>
    public List<(PublishedRun Entry, RunFile Run)> New { get; } = [];

    /// <summary>Takes pages and filters over from the holder's runs. No thread may read meanwhile.</summary>
    public void TakeOver() => _takeOvers.ForEach(take => take());

    /// <summary>The runs that were opened here and are not among the given ones, as after a failed adoption.</summary>
    public IEnumerable<IRun> NotIn(RunFile[] facts, CorrectionRun[] corrections) => _opened.Except(facts).Except(corrections);
}
