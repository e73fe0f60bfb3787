using System.Globalization;
using System.Runtime.Serialization;
using System.Text;

namespace Synod.Proofs;

/// <summary>
/// The members of a consortium ledger (docs/reference/formats.md, "Member list"). Without the addresses, the list is the ledger's public
/// key.
/// </summary>
public sealed class MemberList
{
    /// <summary>The most bytes of the list as a key, so that it fits an export.</summary>
    public const int MaxKeyBytes = 2_800;

    /// <summary>The most characters of a list with its addresses and comments.</summary>
    public const int MaxLength = 16_384;

    /// <summary>The first <see cref="Version"/> under which all members refuse the new money that a former issuer had reserved.</summary>
    public const int WithFormerIssuerRule = 3;

    private const string TimeFormat = "yyyy-MM-dd'T'HH:mm:ss'Z'";

    private readonly List<Member> _members = [];
    private readonly List<(string Asset, string Member)> _issuers = [];

    private MemberList()
    {
    }

    /// <summary>1 to 3. From version 2 on, votes and finals name their list. Each version has its own rules for entries.</summary>
    public int Version { get; private set; }

    /// <summary>The first line of the ledger's checkpoints.</summary>
    public string Origin { get; private set; } = "";

    /// <summary>The time of block 1.</summary>
    public DateTimeOffset Founded { get; private set; }

    /// <summary>The members, in the order of their numbers: 4, 7 or 10.</summary>
    public IReadOnlyList<Member> Members => _members;

    /// <summary>The assets that have an issuer, each with that member's name.</summary>
    public IReadOnlyList<(string Asset, string Member)> Issuers => _issuers;

    /// <summary>How many members must take part: more than two thirds.</summary>
    public int Quorum => (2 * (_members.Count - 1) / 3) + 1;

    /// <summary>The list as a public key: its text without addresses, UTF-8.</summary>
    public ReadOnlyMemory<byte> Key { get; private set; }

    /// <summary>SHA-256 of <see cref="Key"/>.</summary>
    public Hash256 Hash { get; private set; }

    /// <summary>Reads a list with addresses, as a person writes it. Empty lines, and lines that begin with #, do not count.</summary>
    /// <exception cref="FormatException">The text is not a member list: the message says which line is wrong.</exception>
    public static MemberList Parse(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        return Read(text, hasAddresses: true);
    }

    /// <summary>Reads a list from a ledger's public key; null if the key is of another kind, or malformed.</summary>
    public static MemberList? FromKey(ReadOnlySpan<byte> key)
    {
        try
        {
            return key.StartsWith("synod members "u8) && Read(Encoding.UTF8.GetString(key), hasAddresses: false) is var list
                && key.SequenceEqual(list.Key.Span) ? list : null;
        }
        catch (FormatException)
        {
            return null;
        }
    }

    /// <summary>A member's line of a list.</summary>
    /// <param name="address">Its address; null to leave it out.</param>
    /// <param name="publicKey">Its key: SPKI, DER.</param>
    public static string LineOf(string name, string? address, ReadOnlySpan<byte> publicKey) =>
        $"member {name} {(address is null ? "" : address + " ")}{Convert.ToBase64String(publicKey)}";

    /// <summary>A member's number; -1 if there is none of that name.</summary>
    public int NumberOf(string name) => _members.FindIndex(member => member.Name == name);

    /// <summary>True if the list has a member's key, under any name.</summary>
    public bool HasKeyOf(Member member) => _members.Exists(own => own.Key.IsSameKey(member.Key));

    /// <summary>The list as text, with the addresses that it has.</summary>
    public override string ToString() => Write(hasAddresses: true);

    // Newtonsoft.Json would otherwise keep a property's initial value, since it has nothing to set.
    [OnDeserializing]
    private void RefuseFilling(StreamingContext context) =>
        throw new SerializationException($"To read a stored {GetType().Name}, call AddSynodSerialization() on the silo's services.");

    private static MemberList Read(string text, bool hasAddresses)
    {
        if (text.Length > MaxLength)
        {
            throw new FormatException($"A member list has at most {MaxLength} characters.");
        }

        var list = new MemberList();
        var lines = text.TrimStart('\uFEFF').ReplaceLineEndings("\n").Split('\n');
        var count = 0;
        for (var i = 0; i < lines.Length; i++)
        {
            var words = lines[i].Split(default(char[]), StringSplitOptions.RemoveEmptyEntries);
            if (words is not ([] or [['#', ..], ..]) && list.ReadLine(count++, words, hasAddresses) is { } fault)
            {
                throw new TextFault(i + 1, fault).ToFormatException();
            }
        }

        list.Key = Encoding.UTF8.GetBytes(list.Write(hasAddresses: false));
        list.Hash = Hash256.Of(list.Key.Span);
        return list._members.Count is not (4 or 7 or 10)
            ? throw new FormatException($"A consortium must have 4, 7 or 10 members, and this list has {list._members.Count}.")
            : list.Key.Length > MaxKeyBytes
            ? throw new FormatException($"Without its addresses a member list has at most {MaxKeyBytes} bytes, not {list.Key.Length}.")
            : list;
    }

    private string? ReadLine(int number, string[] words, bool hasAddresses) => (number, words) switch
    {
        (0, _) => ReadVersion(words),
        (1, ["ledger", var origin, var time]) => ReadLedger(origin, time),
        (1, _) => "The second line must be 'ledger', an origin and a time: ledger trade.example/trade/0 2026-01-01T00:00:00Z.",
        (_, ["member", var name, var address, var key]) when hasAddresses => ReadMember(name, address, key),
        (_, ["member", var name, var key]) when !hasAddresses => ReadMember(name, null, key),
        (_, ["issuer", var asset, var name]) => ReadIssuer(asset, name),
        _ => "A line must be 'member NAME HOST:PORT KEY' or 'issuer ASSET NAME'.",
    };

    private string? ReadVersion(string[] words)
    {
        Version = words is ["synod", "members", "1" or "2" or "3"] ? words[2][0] - '0' : 0;
        return Version > 0 ? null : "A member list must begin with 'synod members 3', or with the older version 1 or 2.";
    }

    private string? ReadLedger(string origin, string time)
    {
        var isTime = DateTimeOffset.TryParseExact(
            time, TimeFormat, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var at);
        Origin = origin;
        Founded = at;
        return !NoteSyntax.IsKeyName(origin) ? $"An origin is {NoteSyntax.KeyNameRule}."
            : isTime && at > DateTimeOffset.UnixEpoch ? null
            : "The time must be after 1970, in UTC, and written like 2026-01-01T00:00:00Z.";
    }

    private string? ReadMember(string name, string? address, string key)
    {
        var spki = StrictBase64.Decode(key);
        var fault = !Member.IsName(name) ? Member.NameRule
            : address is not null && !Member.TryReadAddress(address, out _, out _) ? Member.AddressRule
            : spki is null || !VerifierKey.IsPublicKey(spki) ? $"The key of {name} is not an ECDSA key on P-256, as SPKI in base64."
            : NumberOf(name) >= 0 ? $"There are two members named {name}."
            : _members.Find(other => other.Key.PublicKey.Span.SequenceEqual(spki)) is { } twin ? $"{name} has the key of {twin.Name}."
            : address is not null && _members.Find(other => other.Address == address) is { } host
                ? $"{name} has the address of {host.Name}."
            : null;
        if (fault is null)
        {
            _members.Add(new Member(VerifierKey.For(name, spki), address));
        }

        return fault;
    }

    private string? ReadIssuer(string asset, string name)
    {
        var fault = NumberOf(name) < 0 ? $"The issuer {name} is not among the members above."
            : _issuers.Exists(issuer => issuer.Asset == asset) ? $"{asset} has an issuer already."
            : null;
        _issuers.Add((asset, name));
        return fault;
    }

    private string Write(bool hasAddresses) =>
        $"synod members {Version}\nledger {Origin} {Founded.ToString(TimeFormat, CultureInfo.InvariantCulture)}\n"
        + string.Concat(_members.Select(
            member => LineOf(member.Name, hasAddresses ? member.Address : null, member.Key.PublicKey.Span) + "\n"))
        + string.Concat(_issuers.Select(issuer => $"issuer {issuer.Asset} {issuer.Member}\n"));
}
