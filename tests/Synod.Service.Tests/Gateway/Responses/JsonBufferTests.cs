using System.Text.Json;

namespace Synod.Gateway.Tests;

/// <summary>Answers are written into buffers that are used again.</summary>
public class JsonBufferTests
{
    [Fact]
    public void Each_value_is_written_as_if_its_buffer_were_new()
    {
        foreach (var length in new[] { 10, 100_000, 5, 0, 7 })
        {
            var (value, other) = (new HealthBody(new string('x', length)), new HealthBody("another one at the same time"));
            using var json = JsonBuffer.Write(value);
            using var beside = JsonBuffer.Write(other);

            Assert.Equal(JsonSerializer.Serialize(value, GatewayJson.Written), Text(json));
            Assert.Equal(JsonSerializer.Serialize(other, GatewayJson.Written), Text(beside));
        }
    }

    private static string Text(JsonBuffer json) => System.Text.Encoding.UTF8.GetString(json.Bytes.Span);
}
