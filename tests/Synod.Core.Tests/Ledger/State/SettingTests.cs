namespace Synod.Ledger.Tests;

public class SettingTests
{
    [Fact]
    public void A_setting_is_changed_by_whoever_read_it_last()
    {
        var shard = new TestShard().Have(new ChangeSetting("webhooks/a", "1", null), new ChangeSetting("webhooks/b", "1", null)).Next(2);

        Assert.Equal(RefusalCode.Undecided, shard.Refusal(new ChangeSetting("webhooks/a", "2", null)));
        Assert.Equal(new Outcome.Repeated(1), shard.Do(new ChangeSetting("webhooks/a", "1", null)));
        shard.Have(new ChangeSetting("webhooks/a", "2", 1));
        Assert.Equal(RefusalCode.Undecided, shard.Refusal(new ChangeSetting("webhooks/a", "3", 1)));
        shard.Have(new ChangeSetting("webhooks/a", "3", 3), new ChangeSetting("webhooks/b", "", 2)).Next(3);

        Assert.Equal([new Setting("webhooks/a", "3", 4)], shard.State.Settings.Values);
    }

    [Fact]
    public void Settings_are_in_the_snapshot()
    {
        var with = new TestShard().Have(new ChangeSetting("b", "x", null), new ChangeSetting("a", "ä", null)).Next(2);

        var snapshot = SnapshotCodec.Encode(with.State);
        var read = SnapshotCodec.Decode(snapshot);
        Assert.Equal(with.State.Settings.Values, read.Settings.Values);
        Assert.Equal(snapshot, SnapshotCodec.Encode(read));
    }

    [Fact]
    public void A_note_of_a_freeze_is_found_only_by_name_and_is_in_the_snapshot()
    {
        var name = FreezeNote.NameOf(AccountId.Parse("seller"));
        var with = new TestShard()
            .Have(new ChangeSetting("a", "x", null), new ChangeSetting(name, "seller none", null), new ChangeSetting("z", "x", null))
            .Next(2);

        var read = SnapshotCodec.Decode(SnapshotCodec.Encode(with.State));

        Assert.All([with.State, read], state => Assert.Equal(["a", "z"], state.Settings.Keys));
        Assert.All([with.State, read], state => Assert.Equal(new Setting(name, "seller none", 2), state.FindSetting(name)));
    }

    [Theory]
    [InlineData("", "text")]
    [InlineData("a b", "text")]
    public void A_malformed_setting_is_none(string name, string value)
    {
        Assert.NotNull(CommandSyntax.Problem(new ChangeSetting(name, value, null)));
        Assert.Throws<ArgumentException>(() => EntryCodec.Encode(new SettingChanged(Make.At(1), name, value)));
        Assert.NotNull(CommandSyntax.Problem(new ChangeSetting("a", "\ud800", null)));
        Assert.NotNull(CommandSyntax.Problem(new ChangeSetting("a", new string('x', Setting.MaxBytes + 1), null)));
    }
}
