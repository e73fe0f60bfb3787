namespace Synod.TestKit;

/// <summary>What a test needs of the machine beside the SDK.</summary>
[Flags]
internal enum Has
{
    /// <summary>File modes, symbolic links, <c>/dev</c>.</summary>
    Unix = 1,

    /// <summary>Signals by their numbers, shells, all addresses of 127.0.0.0/8.</summary>
    Linux = 2,
    Root = 4,
    NoRoot = 8,
    Node = 16,
    Go = 32,
    Postgres = 64,
    PgBouncer = Postgres | (1 << 26),

    /// <summary>Patroni, etcd and HAProxy.</summary>
    Patroni = Postgres | (1 << 29),

    /// <summary>The bank's whole file, of which the repository has an excerpt.</summary>
    WholeBankFile = 128,

    /// <summary>The broker that samples/relay/README.md installs.</summary>
    RabbitMq = 1024,

    /// <summary>Helm, kubectl, kube-apiserver and etcd.</summary>
    Kubernetes = 1 << 12,

    /// <summary>The right to make namespaces and networks, which root lacks in most containers.</summary>
    Namespaces = 1 << 13,

    /// <summary>An S3 server.</summary>
    SeaweedFs = 1 << 14,

    /// <summary>The library that gives a child process another time of day.</summary>
    FakeTime = 1 << 15,

    /// <summary>The compiler of Azure's templates.</summary>
    Bicep = 1 << 20,

    Windows = 1 << 23,
    Zsh = 1 << 24,
    PowerShell = 1 << 25,

    /// <summary>The browser, and the package that drives it.</summary>
    Chromium = Node | (1 << 27),

    /// <summary>The emulator of Azure tables, which a shell starts.</summary>
    Azurite = Linux | Node,
}
