using System.Runtime.Versioning;
using System.Security.AccessControl;
using System.Security.Principal;

namespace Synod.Hosting;

/// <summary>
/// Access control lists for secrets on Windows, where a file inherits its folder's rights and most folders outside a profile are open to
/// all users. Secrets in a folder that is not open inherit its rights, so that a service's account keeps what an operator has granted it.
/// </summary>
[SupportedOSPlatform("windows")]
internal static class WindowsSecrets
{
    private const int BufferBytes = 4096;

    private static readonly WellKnownSidType[] AllUsers =
    [
        WellKnownSidType.WorldSid, WellKnownSidType.AuthenticatedUserSid, WellKnownSidType.InteractiveSid,
        WellKnownSidType.BuiltinUsersSid, WellKnownSidType.AccountDomainUsersSid,
    ];

    /// <summary>True if a group of all users has any right to a file.</summary>
    public static bool IsOpen(string file) => IsOpen(new FileInfo(file).GetAccessControl(AccessControlSections.Access));

    /// <summary>Creates a file that has its rights from the start.</summary>
    /// <param name="path">The new file.</param>
    /// <param name="replaces">The file whose rights it takes, if that exists.</param>
    public static FileStream CreateFile(string path, string replaces)
    {
        var file = new FileInfo(path);
        var rights = File.Exists(replaces)
            ? new FileInfo(replaces).GetAccessControl(AccessControlSections.Access)
            : RightsIn<FileSecurity>(file.Directory!, InheritanceFlags.None);
        return file.Create(FileMode.CreateNew, FileSystemRights.Write, FileShare.None, BufferBytes, FileOptions.None, rights);
    }

    /// <summary>Creates a directory whose files inherit its rights.</summary>
    public static void CreateDirectory(string path)
    {
        var directory = new DirectoryInfo(path);
        var rights = RightsIn<DirectorySecurity>(directory.Parent!, InheritanceFlags.ContainerInherit | InheritanceFlags.ObjectInherit);
        if (rights is null)
        {
            directory.Create();
            return;
        }

        directory.Create(rights);
    }

    // Null to inherit. The system and its administrators are what root is on Unix.
    private static T? RightsIn<T>(DirectoryInfo folder, InheritanceFlags inheritance)
        where T : FileSystemSecurity, new()
    {
        if (!IsOpen(folder.GetAccessControl(AccessControlSections.Access)))
        {
            return null;
        }

        using var identity = WindowsIdentity.GetCurrent();
        SecurityIdentifier[] owners =
            [identity.User!, new(WellKnownSidType.LocalSystemSid, null), new(WellKnownSidType.BuiltinAdministratorsSid, null)];
        var rights = new T();
        rights.SetAccessRuleProtection(isProtected: true, preserveInheritance: false);
        foreach (var owner in owners)
        {
            rights.AddAccessRule(new(owner, FileSystemRights.FullControl, inheritance, PropagationFlags.None, AccessControlType.Allow));
        }

        return rights;
    }

    private static bool IsOpen(FileSystemSecurity rights) =>
        rights.GetAccessRules(includeExplicit: true, includeInherited: true, typeof(SecurityIdentifier)).Cast<FileSystemAccessRule>()
            .Where(rule => rule.AccessControlType == AccessControlType.Allow)
            .Any(rule => AllUsers.Any(((SecurityIdentifier)rule.IdentityReference).IsWellKnown));
}
