using System.Text;

namespace Synod.Ledger;

/// <summary>Text without lone surrogates. UTF-8 would replace them, which could make two different texts equal.</summary>
internal static class WellFormedText
{
    public static bool IsValid(string text)
    {
        if (Ascii.IsValid(text))
        {
            return true;
        }

        for (var i = 0; i < text.Length; i++)
        {
            if (!char.IsSurrogate(text[i]))
            {
                continue;
            }

            if (i + 1 == text.Length || !char.IsSurrogatePair(text[i], text[i + 1]))
            {
                return false;
            }

            i++;
        }

        return true;
    }
}
