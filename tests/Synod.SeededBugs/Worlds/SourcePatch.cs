using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Text;

namespace Synod.SeededBugs;

/// <summary>Applies a bug's edits to the sources of a project.</summary>
internal static class SourcePatch
{
    /// <summary>Returns each changed file with its new text.</summary>
    /// <exception cref="BugDoesNotFitException">An edit's original code does not occur exactly once.</exception>
    public static Dictionary<SyntaxTree, SourceText> Apply(SeededBug bug, string project, IEnumerable<SyntaxTree> files)
    {
        var types = files.SelectMany(file => file.GetRoot().DescendantNodes(node => node is not TypeDeclarationSyntax))
            .OfType<TypeDeclarationSyntax>().ToArray();

        // All edits are located in the unpatched text, so that one edit cannot change the match of another.
        return bug.Edits.Where(edit => edit.Project == project).Select(edit => Locate(bug, edit, types))
            .GroupBy(found => found.File, found => found.Change)
            .ToDictionary(file => file.Key, file => file.Key.GetText().WithChanges(file.OrderBy(change => change.Span)));
    }

    private static (SyntaxTree File, TextChange Change) Locate(SeededBug bug, SourceEdit edit, TypeDeclarationSyntax[] types)
    {
        var parts = types.Where(type => type.Identifier.Text == edit.Type);
        SyntaxNode[] places = edit.Method is null
            ? [.. parts]
            : [.. parts.SelectMany(type => type.Members).OfType<MethodDeclarationSyntax>().Where(m => m.Identifier.Text == edit.Method)];
        if (places.Length == 0)
        {
            throw new BugDoesNotFitException(bug, $"There is no {edit.Place}.");
        }

        var found = places.SelectMany(place => Find(edit.Original, place), (place, span) => (place.SyntaxTree, span)).ToArray();
        return found is [var only]
            ? (only.SyntaxTree, new TextChange(only.span, edit.Replacement))
            : throw new BugDoesNotFitException(
                bug, $"Its original code occurs {found.Length} times in {edit.Place}, not once: {edit.Original}");
    }

    // Both sides go through the lexer alone: the parser joins and splits some tokens, and cannot read a fragment.
    private static IEnumerable<TextSpan> Find(string code, SyntaxNode place)
    {
        var wanted = SyntaxFactory.ParseTokens(code).SkipLast(1).Select(token => token.Text).ToArray();
        var tokens = SyntaxFactory.ParseTokens(place.ToString(), initialTokenPosition: place.SpanStart).ToArray();
        var texts = Array.ConvertAll(tokens, token => token.Text);
        return Enumerable.Range(0, tokens.Length).Where(i => texts.AsSpan(i).StartsWith(wanted))
            .Select(i => TextSpan.FromBounds(tokens[i].SpanStart, tokens[i + wanted.Length - 1].Span.End));
    }
}
