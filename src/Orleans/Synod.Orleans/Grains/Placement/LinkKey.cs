namespace Synod.Grains;

/// <summary>The key of the grain that receives one silo's frames on another: "receiver|sender".</summary>
internal static class LinkKey
{
    private const char Separator = '|';

    public static string Of(SiloAddress receiver, SiloAddress sender) =>
        $"{receiver.ToParsableString()}{Separator}{sender.ToParsableString()}";

    public static SiloAddress ReceiverIn(string key) => SiloAddress.FromParsableString(key.Split(Separator)[0]);

    public static SiloAddress SenderIn(string key) => SiloAddress.FromParsableString(key.Split(Separator)[^1]);
}
