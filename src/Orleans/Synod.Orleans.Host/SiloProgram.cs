using Synod.Orleans;

namespace Synod.Silo;

/// <summary>The program that runs a silo, and its additions.</summary>
internal abstract record SiloProgram
{
    /// <summary><c>synod silo</c> or <c>Synod.Silo</c>.</summary>
    /// <param name="MapPreviews">Maps the previews of bank files, whose libraries this package does not bring; null for none.</param>
    public sealed record Stock(Action<WebApplication>? MapPreviews = null) : SiloProgram;

    /// <summary>An application, with the arguments of <see cref="Orleans.SynodHost.RunAsync"/>.</summary>
    public sealed record Application(Action<WebApplicationBuilder> ConfigureBuilder, Action<WebApplication>? ConfigureApp) : SiloProgram
    {
        /// <summary>The application's own grain classes.</summary>
        public IReadOnlyList<Type> Grains { get; init; } = GrainClasses.FindForeign();

        /// <summary>The <see cref="ApplicationArguments.Settings"/> from its command line.</summary>
        public IReadOnlyList<string> Settings { get; init; } = [];
    }
}
