namespace Synod.Proofs;

/// <summary>
/// Which logs a verifier accepts, and which witnesses must have cosigned (C2SP tlog-policy; docs/reference/formats.md, "Policy").
/// </summary>
public sealed class WitnessPolicy
{
    /// <summary>The most characters that a policy may have: enough for tens of thousands of logs.</summary>
    public const int MaxLength = 1 << 22;

    /// <summary>The most witnesses that a policy may have. Their lines and the log's own then fit in one note.</summary>
    public const int MaxWitnesses = 32;

    /// <summary>The quorum that needs no witness.</summary>
    internal const string None = "none";

    private readonly IReadOnlyList<WitnessGroup> _groups;
    private readonly string _quorum;

    internal WitnessPolicy(HashSet<Ed25519Key> logs, IReadOnlyList<Witness> witnesses, IReadOnlyList<WitnessGroup> groups, string quorum)
    {
        Logs = logs;
        Origins = logs.Select(key => key.Name).ToHashSet();
        Witnesses = witnesses;
        _groups = groups;
        _quorum = quorum;
    }

    /// <summary>The keys of its <c>log</c> lines.</summary>
    public IReadOnlySet<Ed25519Key> Logs { get; }

    /// <summary>Their names. An origin may have several keys.</summary>
    public IReadOnlySet<string> Origins { get; }

    /// <summary>The witnesses, in the order of the file.</summary>
    public IReadOnlyList<Witness> Witnesses { get; }

    /// <summary>Reads a policy. It may have a byte order mark, and CRLF.</summary>
    /// <exception cref="FormatException">The text is not a policy: the message says which line is wrong.</exception>
    public static WitnessPolicy Parse(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        return new PolicyReader().Read(text);
    }

    /// <summary>True if these of its <see cref="Witnesses"/> are enough. Each counts once.</summary>
    public bool HasQuorum(IEnumerable<Witness> cosigners)
    {
        HashSet<string> satisfied = [None, .. cosigners.Where(Witnesses.Contains).Select(witness => witness.Name)];

        // A group's members are defined before it.
        foreach (var group in _groups)
        {
            if (group.Members.Count(satisfied.Contains) >= group.Threshold)
            {
                satisfied.Add(group.Name);
            }
        }

        return satisfied.Contains(_quorum);
    }

    /// <summary>The first cosignature of each witness, of a checkpoint that follows the first lines of a file.</summary>
    /// <exception cref="ProofException">The origin is not listed, a listed witness's line is wrong, or there is no quorum.</exception>
    internal IReadOnlyList<Cosignature> Open(SignedNote note, int linesBefore, string origin)
    {
        if (!Origins.Contains(origin))
        {
            throw new ProofException(ProofFault.NotWitnessed, 1 + linesBefore, $"no log line of the policy names {origin}.");
        }

        var found = new List<(Witness Witness, Cosignature Cosignature)>();
        foreach (var witness in Witnesses)
        {
            foreach (var (i, line) in note.Signatures.Index().Where(one => witness.Key.IsNamedBy(one.Item)))
            {
                found.Add((witness, witness.Verify(note.Text, line) ?? throw new ProofException(
                    ProofFault.BadSignature, note.SignatureLine(i) + linesBefore, $"the cosignature of {line.Name} does not match.")));
            }
        }

        var cosigners = found.Select(one => one.Witness).ToArray();
        return HasQuorum(cosigners) ? [.. found.DistinctBy(one => one.Witness).Select(one => one.Cosignature)] : throw new ProofException(
            ProofFault.NotWitnessed,
            note.SignatureLine(0) + linesBefore,
            $"too few witnesses have cosigned. Missing: {string.Join(", ", Witnesses.Except(cosigners).Select(one => one.Key.Name))}.");
    }
}

/// <summary>A group is satisfied if <paramref name="Threshold"/> of its members are: witnesses, or other groups.</summary>
internal sealed record WitnessGroup(string Name, int Threshold, string[] Members);
