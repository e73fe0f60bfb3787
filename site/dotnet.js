// Prepares the .NET reference, which DocFX reads from the built assemblies and their XML comments.

import { copyFileSync, existsSync, mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';

const FRAMEWORK = 'net10.0';

const readJson = path => JSON.parse(readFileSync(path, 'utf8'));

/** The names in src/PromisedTypes.txt. */
export const findPromisedTypes = text => text.split(/\r?\n/).filter(line => line !== '' && !line.startsWith('#'));

/** DocFX's filter, which excludes all other types. A name stands for its generic types too, whose ids end as in `1. */
export function filterFor(types) {
  const names = types.map(type => type.replaceAll('.', '\\.')).join('|');
  return { apiRules: [{ exclude: { type: 'Type', uidRegex: `^(?!(${names})(\`\\d+)?$)` } }] };
}

/** The types that have no page in the folder. The page of a generic type has a name as in List-1.html. */
export function missingTypes(types, folder) {
  const pages = new Set(readdirSync(folder).map(file => file.replace(/(-\d+)?\.html$/, '')));
  return types.filter(type => !pages.has(type));
}

/** Copies the libraries of site/libraries.slnf and all that they reference into one folder, where DocFX resolves them. */
export function copyAssemblies(root, folder) {
  const projects = readJson(join(root, 'site/libraries.slnf')).solution.projects.map(project => join(root, dirname(project)));
  const assemblies = projects.flatMap(project => [...ownAssembliesOf(project), ...packageAssembliesOf(project)]);

  mkdirSync(folder, { recursive: true });
  for (const assembly of new Map(assemblies.map(path => [basename(path), path])).values()) {
    for (const file of [assembly, assembly.replace(/dll$/, 'xml')].filter(existsSync)) {
      copyFileSync(file, join(folder, basename(file)));
    }
  }
}

function ownAssembliesOf(project) {
  const output = join(project, 'bin/Debug', FRAMEWORK);
  if (!existsSync(output)) {
    throw new Error(`${basename(project)} has not been built. Leave out --no-build.`);
  }

  return readdirSync(output).filter(file => file.endsWith('.dll')).map(file => join(output, file));
}

// The output of a library has no packages, so these come from the folders that NuGet restored them to.
function packageAssembliesOf(project) {
  const { targets, libraries, packageFolders } = readJson(join(project, 'obj/project.assets.json'));
  return Object.entries(targets[FRAMEWORK])
    .filter(([, library]) => library.type === 'package')
    .flatMap(([name, library]) => Object.keys(library.runtime ?? {}).map(file => join(libraries[name].path, file)))
    .filter(file => file.endsWith('.dll'))
    .flatMap(file => Object.keys(packageFolders).map(packages => join(packages, file)))
    .filter(existsSync);
}
