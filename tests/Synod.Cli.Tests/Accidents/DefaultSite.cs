namespace Synod.Cli.Tests.Accidents;

/// <summary>A single server in the default layout: its signing key is in its data directory, and is lost with it.</summary>
internal class DefaultSite(Scratch files) : DirectorySite(files, size: 1)
{
    public override string Key => Path.Combine(DataOf(0), "signing.key");

    public override string[] BackupKeyOptions => ["--with-key", Files["passphrase"]];

    public override string[] RestoreKeyOptions => BackupKeyOptions;

    protected override string[] ServeKeyOptions => [];

    public override Task PrepareAsync() => File.WriteAllTextAsync(Files["passphrase"], "correct horse battery staple\n");
}
