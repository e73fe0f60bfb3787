using System.Globalization;

namespace Synod.Proofs;

/// <summary>A proof does not hold, or cannot be built. The message says what is wrong, and where.</summary>
public sealed class ProofException : Exception
{
    private readonly string _what;

    /// <summary>A fault that is not in a text.</summary>
    public ProofException(ProofFault fault, string message)
        : this(fault, null, null, message)
    {
    }

    /// <summary>A fault in a line of a text. The message begins with the line.</summary>
    public ProofException(ProofFault fault, int line, string message)
        : this(fault, null, line, message)
    {
    }

    /// <summary>A fault in a part of a receipt, in a line of it, or both. The message begins with them.</summary>
    public ProofException(ProofFault fault, int? part, int? line, string message)
        : base(PlaceOf(part, line) + message)
    {
        Fault = fault;
        Part = part;
        Line = line;
        _what = message;
    }

    /// <summary>The kind of fault.</summary>
    public ProofFault Fault { get; }

    /// <summary>The part that is at fault or missing, from 1; null for a receipt of one part.</summary>
    public int? Part { get; }

    /// <summary>The first line at fault, from 1, counted in the whole text; null if the fault is not in a text.</summary>
    public int? Line { get; }

    /// <summary>The beginning of a message: the place of the fault.</summary>
    internal static string PlaceOf(int? part, int? line) => (part, line) switch
    {
        (null, null) => "",
        (null, _) => string.Create(CultureInfo.InvariantCulture, $"Line {line}: "),
        (_, null) => string.Create(CultureInfo.InvariantCulture, $"Part {part}: "),
        _ => string.Create(CultureInfo.InvariantCulture, $"Part {part}, line {line}: "),
    };

    /// <summary>The same fault in a part of a text that has <paramref name="linesBefore"/> lines before it.</summary>
    internal ProofException InPart(int part, int linesBefore) => new(Fault, part, Line + linesBefore, _what);
}

/// <summary>Why a proof does not hold, or cannot be built.</summary>
public enum ProofFault
{
    /// <summary>The text does not have the expected format.</summary>
    Malformed,

    /// <summary>No key that the verifier trusts has signed.</summary>
    UnknownSigner,

    /// <summary>A trusted key's signature does not match: the signed text or the signature was changed.</summary>
    BadSignature,

    /// <summary>The signature holds, but the entry, its index or its path was changed: they do not lead to the signed root.</summary>
    WrongRoot,

    /// <summary>
    /// Each part of the receipt proves its entry, but the parts do not belong together: one is missing, repeated, out of order,
    /// or of another transaction.
    /// </summary>
    Untied,

    /// <summary>A tile lacks a hash that the proof is built from.</summary>
    MissingHash,

    /// <summary>The <see cref="WitnessPolicy"/> does not list the origin, or too few of its witnesses have cosigned.</summary>
    NotWitnessed,

    /// <summary>The statement is of another ledger, account or period than the verifier expects.</summary>
    Unexpected,
}
