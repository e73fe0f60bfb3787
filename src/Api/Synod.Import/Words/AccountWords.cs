namespace Synod.Import;

/// <summary>The words by which charts of accounts name their classes.</summary>
internal static class AccountWords
{
    private static readonly Phrases Debit = new("""
        asset*, expense*, receivable*, cost*, aktiva, aufwand, aufwendungen, forderungen, actif*, charges, activo*, gastos
        """);

    private static readonly Phrases Credit = new("""
        liabilit*, payable*, equity, income, revenue*, sales, passiva, erträge, erlöse, verbindlichkeiten, eigenkapital, passif*, produits
        pasivo*, ingresos
        """);

    /// <summary>The normal side that a name says; null for none. In <c>Expenses:Income tax</c> the first part counts.</summary>
    public static NormalSide? SideOf(string name)
    {
        var words = Phrases.WordsOf(name.Split(':')[0]);
        return Debit.LongestIn(words) > 0 ? NormalSide.Debit : Credit.LongestIn(words) > 0 ? NormalSide.Credit : null;
    }
}
