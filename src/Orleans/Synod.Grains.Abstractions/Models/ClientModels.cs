using System.Text;
using System.Text.Json;
using Orleans.Serialization.Cloning;
using Orleans.Serialization.Configuration;
using Synod.Client;
using Synod.Grains;
using Synod.Proofs;

[assembly: TypeManifestProvider(typeof(ClientModels))]

namespace Synod.Grains;

/// <summary>
/// Lets the models and exceptions of <see cref="ISynodClient"/> cross grain calls. Orleans finds this class by the assembly's attribute, so
/// a host registers nothing. A type with a converter is also one that Orleans allows in grain state.
/// </summary>
internal sealed class ClientModels : TypeManifestProviderBase
{
    // Parts of other types. They have no converter of their own, and grain state names them all the same.
    private static readonly Type[] Parts =
    [
        typeof(ValueList<>), typeof(TransferList), typeof(StatementPeriod), typeof(WebhookProgress), typeof(AuthorId), typeof(Closing),
        typeof(AcceptorSetId), typeof(LedgerDeletion), typeof(ShardEnd), typeof(ShardLayout), typeof(ShardKey), typeof(BlockHeader),
        typeof(Checkpoint), typeof(Additions), typeof(Capture), typeof(GrantChange), typeof(NewMetadata), typeof(AuthorRun),
        typeof(ChangedGrant),
    ];

    protected override void ConfigureInner(TypeManifestOptions options)
    {
        Array.ForEach(Parts, options.AddAllowedType);

        // An application's own converter stays in charge, since it may have stored values in its format.
        var converted = options.Converters.SelectMany(converter => converter.GetInterfaces())
            .Where(face => face.IsGenericType && face.GetGenericTypeDefinition() == typeof(IConverter<,>))
            .Select(face => face.GenericTypeArguments[0]).ToArray();
        var types = typeof(ISynodClient).Assembly.GetExportedTypes();
        foreach (var model in types.Where(IsModel).Concat([typeof(VerifierKey), typeof(MemberList), typeof(CheckpointProof)])
            .Except(converted))
        {
            options.Converters.Add(typeof(ModelConverter<>).MakeGenericType(model));
            options.Copiers.Add(typeof(ShallowCopier<>).MakeGenericType(model));
        }

        foreach (var error in types.Where(type => type.IsSubclassOf(typeof(SynodException))).Append(typeof(ProofException))
            .Except(converted))
        {
            options.Converters.Add(typeof(ClientErrorConverter<>).MakeGenericType(error));
        }
    }

    // Every record but the options, which may hold a key or a delegate.
    private static bool IsModel(Type type) => !type.IsGenericType && type.GetMethod("op_Equality") is not null
        && !type.Name.EndsWith("Options", StringComparison.Ordinal) && type != typeof(RetryPolicy);
}

/// <param name="Utf8">The model as JSON, or its <see cref="TextForm"/>.</param>
[GenerateSerializer, Immutable, Alias("synod.Model")]
internal record struct ModelSurrogate(byte[] Utf8);

internal sealed class ModelConverter<T> : IConverter<T, ModelSurrogate>
{
    private readonly TextForm? _form = TextForm.Of(typeof(T));

    public T ConvertFromSurrogate(in ModelSurrogate surrogate) => _form is null
        ? JsonSerializer.Deserialize<T>(surrogate.Utf8, JsonSerializerOptions.Web)!
        : (T)_form.Read(Encoding.UTF8.GetString(surrogate.Utf8));

    public ModelSurrogate ConvertToSurrogate(in T value) => new(_form is null
        ? JsonSerializer.SerializeToUtf8Bytes(value, JsonSerializerOptions.Web)
        : Encoding.UTF8.GetBytes(_form.Write(value!)));
}

[GenerateSerializer, Alias("synod.Written`1")]
internal record struct WrittenSurrogate<T>(bool IsNew, T Value);

[RegisterConverter]
internal sealed class WrittenConverter<T> : IConverter<Written<T>, WrittenSurrogate<T>>
{
    public Written<T> ConvertFromSurrogate(in WrittenSurrogate<T> surrogate) => new(surrogate.IsNew, surrogate.Value);

    public WrittenSurrogate<T> ConvertToSurrogate(in Written<T> value) => new(value.IsNew, value.Value);
}
