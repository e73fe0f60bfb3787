using System.Text;
using System.Text.Json;

namespace Synod.Proofs.Tests;

public class TimelineTests
{
    [Theory]
    [InlineData("example.com/timeline-7c41e0a9/bank/0", "7c41e0a9")]
    [InlineData("a/b/timeline-00000001/bank/255", "00000001")]
    [InlineData("example.com/bank/0", null)]
    [InlineData("example.com/timeline-7c41e0a9/0", null)] // A ledger may have such a name.
    [InlineData("timeline-7c41e0a9/bank/0", null)]
    [InlineData("example.com/timeline-7C41E0A9/bank/0", null)]
    [InlineData("example.com/timeline-00000000/bank/0", null)]
    [InlineData("", null)]
    public void An_origin_names_its_timeline(string origin, string? id) => Assert.Equal(id, Timeline.Of(origin).Id);

    [Fact]
    public void The_longest_origin_of_a_timeline_fits_into_an_entry() =>
        Assert.Equal(255, $"{new Timeline(1).PrefixOf(new string('p', 187))}/{new string('l', 63)}/255".Length);

    // The verifier in JavaScript reads the same file.
    [Fact]
    public void Each_file_of_keys_verifies_exactly_its_timelines()
    {
        using var golden = JsonDocument.Parse(Golden.Text("timelines.json"));
        Assert.All(golden.RootElement.GetProperty("files").EnumerateArray(), file =>
        {
            var keys = TrustedKeys.Parse(file.GetProperty("keys").GetString()!);
            var verified = golden.RootElement.GetProperty("checkpoints").EnumerateObject().Where(one =>
                Record.Exception(() => CheckpointProof.Parse(Encoding.UTF8.GetBytes(one.Value.GetString()!)).Verify(keys)) is null);

            Assert.Equal(file.GetProperty("verifies").EnumerateArray().Select(name => name.GetString()), verified.Select(one => one.Name));
        });
    }
}
