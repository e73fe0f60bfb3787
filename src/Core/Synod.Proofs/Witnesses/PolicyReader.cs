using System.Diagnostics.CodeAnalysis;
using System.Globalization;

namespace Synod.Proofs;

/// <summary>Reads the text of one <see cref="WitnessPolicy"/>.</summary>
internal sealed class PolicyReader
{
    private readonly HashSet<Ed25519Key> _logs = [];
    private readonly List<Witness> _witnesses = [];
    private readonly List<WitnessGroup> _groups = [];
    private readonly HashSet<(byte Type, string Key)> _keys = [];
    private readonly HashSet<string> _names = [WitnessPolicy.None];
    private readonly HashSet<string> _ungrouped = [];
    private string? _quorum;
    private int _line;

    /// <exception cref="FormatException">The text is not a policy.</exception>
    public WitnessPolicy Read(string text)
    {
        if (text.Length > WitnessPolicy.MaxLength)
        {
            throw new FormatException($"A policy has at most {WitnessPolicy.MaxLength} characters.");
        }

        foreach (var line in text.TrimStart('\uFEFF').Split(["\r\n", "\n"], StringSplitOptions.None))
        {
            _line++;
            Require(!line.Any(c => c is (< ' ' and not '\t') or '\x7f'), "it has a control character. Save the policy as UTF-8.");
            ReadLine(line.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries));
        }

        return new WitnessPolicy(_logs, _witnesses, _groups, _quorum ?? throw new FormatException("The policy has no quorum line."));
    }

    private void ReadLine(string[] words)
    {
        switch (words)
        {
            case [] or [['#', ..], ..]:
                break;
            case ["log", var key, ..] when words.Length <= 3:
                _logs.Add(ReadKey(key, Ed25519Key.LogType));
                break;
            case ["witness", var name, var key, ..] when words.Length <= 4:
                Require(_witnesses.Count < WitnessPolicy.MaxWitnesses, $"a policy has at most {WitnessPolicy.MaxWitnesses} witnesses.");
                _witnesses.Add(new Witness(name, ReadKey(key, Ed25519Key.WitnessType), words.ElementAtOrDefault(3)));
                Define(name);
                break;
            case ["group", var name, var threshold, .. var members]:
                ReadGroup(name, threshold, members);
                break;
            case ["quorum", var name]:
                Require(_quorum is null, "a policy has only one quorum.");
                Require(_names.Contains(name), $"'{name}' is not defined above.");
                _quorum = name;
                break;
            default:
                throw Fault("expected 'log KEY [URL]', 'witness NAME KEY [URL]', 'group NAME all|any|NUMBER MEMBER...' or 'quorum NAME'.");
        }
    }

    private Ed25519Key ReadKey(string text, byte type)
    {
        var key = Ed25519Key.Read(text, type);
        Require(key is not null, $"the key is no Ed25519 key of type 0x{type:x2}, or its name or id was changed.");

        // A cosignature does not cover its key's name, so one witness could count under two names.
        Require(_keys.Add((type, Convert.ToHexString(key.PublicKey))), "an earlier line has the same public key.");
        return key;
    }

    private void ReadGroup(string name, string word, string[] members)
    {
        var threshold = word switch
        {
            "all" => members.Length,
            "any" => 1,
            _ => int.TryParse(word, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : 0,
        };
        Require(threshold >= 1 && threshold <= members.Length, "a group's threshold is from 1 to the number of its members.");
        foreach (var member in members)
        {
            Require(_ungrouped.Remove(member), $"'{member}' is not defined above, or is a member already.");
        }

        Define(name);
        _groups.Add(new WitnessGroup(name, threshold, members));
    }

    private void Define(string name)
    {
        Require(_names.Add(name), $"the name '{name}' is taken.");
        _ungrouped.Add(name);
    }

    private void Require([DoesNotReturnIf(false)] bool condition, string otherwise)
    {
        if (!condition)
        {
            throw Fault(otherwise);
        }
    }

    private FormatException Fault(string message) => new TextFault(_line, message).ToFormatException();
}
