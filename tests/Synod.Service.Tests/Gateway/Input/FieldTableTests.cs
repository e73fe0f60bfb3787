using System.Text;

namespace Synod.Gateway.Tests;

public sealed class FieldTableTests
{
    private static readonly FieldTable<(string Name, int? Size)> Named = new FieldTable<(string Name, int? Size)>()
        .Required("name", FieldTypes.Text("A name is a string"), (box, name) => box with { Name = name });

    private static readonly FieldTable<(string Name, int? Size)> Sized =
        Named.Optional("size", FieldTypes.Whole(1, 9, "A size is a digit"), (box, size) => box with { Size = size });

    private readonly InputErrors _errors = new();

    [Theory]
    [InlineData("""{"size":3,"name":"a"}""", 3)]
    [InlineData("""{"size":null,"name":"a"}""", 1)]
    [InlineData("""{"name":"a"}""", 1)]
    public void An_appended_field_is_read_by_its_own_row_or_keeps_its_default(string body, int size)
    {
        Assert.Equal(("a", size), Read(Sized, body));
        Assert.Empty(_errors.ToList());
    }

    [Fact]
    public void Appending_a_field_leaves_the_original_table_unchanged()
    {
        _ = Read(Named, """{"name":"a","size":3}""");

        Assert.Equal(new InputError("$.size", "Unknown field 'size'. This object takes name."), Assert.Single(_errors.ToList()));
    }

    [Theory]
    [InlineData("""{"size":0}""", "The field 'name' is required. A name is a string. '0' is not valid. A size is a digit.")]
    [InlineData("""{"size":0,"name":1}""", "A name is a string, not a number. '0' is not valid. A size is a digit.")]
    [InlineData("[]", "The value must be an object, not an array.")]
    public void Each_fault_is_reported_once_in_the_order_of_rows(string body, string messages)
    {
        _ = Read(Sized, body);

        Assert.Equal(messages, string.Join(' ', _errors.ToList().Select(error => error.Message)));
    }

    [Fact]
    public void A_check_of_a_misspelled_field_throws() =>
        Assert.Throws<ArgumentException>(() => new JsonFields(new("name"), _errors).Has("mane"));

    private (string Name, int? Size) Read(FieldTable<(string Name, int? Size)> table, string body) =>
        StrictJson.Read(Encoding.UTF8.GetBytes(body), _errors, (ref json, errors) => table.Read(ref json, errors, ("", 1)));
}
