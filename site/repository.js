// Finds the repository's web address.

/**
 * The address from the option, else from a GitHub workflow's environment, else from the git remote.
 * Undefined if there is none, as in a clone of a local folder.
 */
export function findRepository(option, environment, remote) {
  if (option !== undefined) {
    const address = webAddressOf(option);
    if (!address) {
      throw new Error(`--repository needs the repository's web address, which begins with https://, but got '${option}'.`);
    }

    return address;
  }

  if (environment.GITHUB_SERVER_URL && environment.GITHUB_REPOSITORY) {
    return `${environment.GITHUB_SERVER_URL}/${environment.GITHUB_REPOSITORY}`;
  }

  return webAddressOf(remote ?? '');
}

// A remote may contain a user and a token, which must not reach the site.
function webAddressOf(remote) {
  const address = remote.replace(/^([\w.-]+@[\w.-]+):\/?/, 'ssh://$1/');
  if (!/^(https?|ssh):\/\//.test(address) || !URL.canParse(address)) {
    return undefined;
  }

  const url = new URL(address);
  const origin = url.protocol === 'ssh:' ? `https://${url.hostname}` : url.origin;
  return origin + url.pathname.replace(/(\.git)?\/?$/, '');
}
