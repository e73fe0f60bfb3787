using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Synod.Proofs.Tests;

public class WitnessTests
{
    // The verifiers in JavaScript, Python and Go read the same file.
    private static readonly JsonNode Shared = JsonNode.Parse(Golden.Text("witnesses.json"))!;

    [Fact]
    public void A_policy_accepts_exactly_the_receipts_that_its_witnesses_have_cosigned() => Assert.All(Shared["cases"]!.AsArray(), one =>
    {
        if ((string?)one!["refused"] is { } message)
        {
            var refusal = Record.Exception(Verify);
            Assert.True(refusal is ProofException or FormatException);
            Assert.Contains(message, refusal.Message, StringComparison.OrdinalIgnoreCase);
        }
        else
        {
            Assert.Equal(
                one["witnesses"]!.AsArray().GetValues<string>(),
                Verify().Witnesses.Select(witness => $"{witness.Name} {witness.Time.ToUnixTimeSeconds()}"));
        }

        VerifiedReceipt Verify() => ReceiptVerifier.VerifyBundle(
            Fill(one["receipt"]), TrustedKeys.Parse(Fill(one["keys"])),
            one["policy"] is { } policy ? WitnessPolicy.Parse(Fill(policy)) : null)[0];
    });

    // Ed25519 has no randomness, so these are the very lines that the other verifiers accept.
    [Fact]
    public void The_signers_make_the_golden_keys_and_lines()
    {
        var log = new LogSigner(Golden.Origin, SHA256.HashData(Encoding.UTF8.GetBytes(Golden.Origin)));
        var witness = new Cosigner("w1.example", SHA256.HashData("w1.example"u8));
        var (text, time) = (Fill("{text}"), new DateTimeOffset(2026, 1, 1, 1, 0, 1, 999, TimeSpan.FromHours(1)));

        Assert.Equal(Fill("{log} {byLog}{w1} {by1}"), $"{log.Key} {log.Sign(text)}\n{witness.Key} {witness.Cosign(text, time)}\n");
        Assert.Throws<ArgumentOutOfRangeException>(() => witness.Cosign(text, default));
        Assert.Throws<ArgumentException>(() => new Cosigner("w 1", new byte[32]));
        Assert.Throws<ArgumentException>(() => new Cosigner("w1", new byte[33]));
    }

    [Fact]
    public void A_checkpoint_without_a_block_is_read_only_on_request()
    {
        var (text, whole) = (Fill("{text}"), Checkpoint.ParseAny(Receipt.Parse(Fill("{ordinary}")).Note.Text));

        Assert.Equal((text, 0UL, 3UL), (whole.WithoutBlock().ToText(), whole.WithoutBlock().Height, whole.Height));
        Assert.Equal(whole.WithoutBlock(), Checkpoint.ParseAny(text));
        Assert.False(Checkpoint.TryParse(text, out _));
        Assert.All([text[..^1], text + "\n"], other => Assert.Throws<FormatException>(() => Checkpoint.ParseAny(other)));
    }

    [Theory]
    [InlineData("{signed}{by1}", ProofFault.NotWitnessed, 13)]
    [InlineData("{signed}{by1}{by3Redated}", ProofFault.BadSignature, 16)]
    [InlineData("{timeline}{timelineByKey}", ProofFault.NotWitnessed, 9)]
    public void A_refusal_has_its_kind_and_its_line(string receipt, ProofFault fault, int line)
    {
        var policy = WitnessPolicy.Parse(Fill("{twoOfThree}"));

        var refusal = Assert.Throws<ProofException>(() => ReceiptVerifier.VerifyBundle(Fill(receipt), [Golden.Key], policy));

        Assert.Equal((fault, line), (refusal.Fault, refusal.Line));
    }

    [Fact]
    public void Groups_may_be_nested_deeply_up_to_the_length_of_a_policy()
    {
        var text = Fill("witness 0 {w1}\n") + string.Concat(Enumerable.Range(0, 50_000).Select(i => $"group {i + 1} any {i}\n"));

        var policy = WitnessPolicy.Parse(text + "quorum 50000");

        Assert.Equal((true, false), (policy.HasQuorum(policy.Witnesses), policy.HasQuorum([])));
        Assert.Throws<FormatException>(() => WitnessPolicy.Parse("quorum none".PadRight(WitnessPolicy.MaxLength + 1)));
    }

    private static string Fill(JsonNode? text) =>
        Regex.Replace((string)text!, @"\{(\w+)\}", piece => Fill(Shared["pieces"]![piece.Groups[1].Value]));
}
