namespace Synod.Gateway;

/// <summary>The feature of every HTTP request to an application whose users are Synod's callers. It needs a user or a key.</summary>
/// <param name="IsSignedIn">True if the application has authenticated the request.</param>
/// <param name="User">The signed-in user, with at least one permission; null otherwise.</param>
/// <param name="Author">The author of that user's entries.</param>
internal sealed record HostLogin(bool IsSignedIn, Caller? User = null, AuthorId Author = default);
