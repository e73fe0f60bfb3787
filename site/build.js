// Builds the manual's site in artifacts/site/html. See site/README.md.

import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';
import { parseArgs } from 'node:util';
import { copyAssemblies, filterFor, findPromisedTypes, missingTypes } from './dotnet.js';
import { rewriteLinks } from './links.js';
import { llmsText } from './llms.js';
import { listFiles, MANUAL, navigations, tocOf } from './navigation.js';
import { html, root, work } from './paths.js';
import { findRepository } from './repository.js';
import { writeSearchIndex } from './search-index.js';

const read = path => readFileSync(join(root, path), 'utf8');

function write(path, text) {
  mkdirSync(dirname(join(work, path)), { recursive: true });
  writeFileSync(join(work, path), text);
}

// JSON is YAML too.
const writeYaml = (path, value) => write(path, JSON.stringify(value, null, 2));

function dotnet(...args) {
  const { status, error } = spawnSync('dotnet', args, { cwd: root, stdio: 'inherit' });
  if (status !== 0) {
    throw error ?? new Error(`'dotnet ${args.join(' ')}' failed.`);
  }
}

/** The output of a git command, or undefined if it fails. */
function git(...args) {
  const { status, stdout } = spawnSync('git', args, { cwd: root, encoding: 'utf8' });
  return status === 0 ? stdout.trim() : undefined;
}

/** The address under which the repository shows the files of this commit, or undefined if it is unknown. */
function findSourceAddress(option) {
  const repository = findRepository(option, process.env, git('remote', 'get-url', 'origin'));
  if (!repository) {
    console.log('The repository has no web address, so links to its files become plain text. To keep them, pass --repository URL.');
    return undefined;
  }

  return `${repository}/blob/${git('rev-parse', 'HEAD') ?? 'HEAD'}`;
}

function copyPages(files, sourceAddress) {
  for (const file of files) {
    if (file.endsWith('.md')) {
      write(`pages/${file}`, rewriteLinks(read(file), file, files, sourceAddress));
    } else {
      cpSync(join(root, file), join(work, 'pages', file));
    }
  }

  write('pages/index.md', `---\nredirect_url: ${MANUAL.replace(/md$/, 'html')}\n---\n`);
  cpSync(join(root, 'clients/console/icon.svg'), join(work, 'pages/icon.svg'));
}

function writeNavigations(parts) {
  const topBar = [];
  for (const { name, contents, items } of parts) {
    const folder = posix.dirname(contents);
    writeYaml(`pages/${folder}/toc.yml`, tocOf(items, folder));
    topBar.push({ name, href: `${folder}/` });
  }

  writeYaml('pages/toc.yml', [...topBar, { name: '.NET reference', href: 'dotnet/' }]);
}

/** Adds llms.txt to the finished site, and each page's Markdown beside its HTML. */
function writeForAgents(files, parts) {
  for (const file of files.filter(path => path.endsWith('.md'))) {
    cpSync(join(work, 'pages', file), join(html, file));
  }

  writeFileSync(join(html, 'llms.txt'), llmsText(parts, read));
}

function build(options) {
  const sourceAddress = findSourceAddress(options.repository);
  const files = listFiles(root);
  const parts = navigations(files, read);
  rmSync(work, { recursive: true, force: true });
  copyPages(files, sourceAddress);
  writeNavigations(parts);

  if (!options['no-build']) {
    dotnet('build', 'site/libraries.slnf', '--verbosity', 'quiet', '--nologo');
  }

  const types = findPromisedTypes(read('src/PromisedTypes.txt'));
  copyAssemblies(root, join(work, 'assemblies'));
  writeYaml('filter.yml', filterFor(types));
  cpSync(join(root, 'site/docfx.json'), join(work, 'docfx.json'));
  cpSync(join(root, 'site/template'), join(work, 'template'), { recursive: true });
  dotnet('tool', 'restore');
  dotnet('docfx', join(work, 'docfx.json'), '--warningsAsErrors', '--logLevel', 'warning');

  const missing = missingTypes(types, join(html, 'dotnet'));
  if (missing.length > 0) {
    throw new Error(`These promised types have no page: ${missing.join(', ')}. Check that site/libraries.slnf builds their projects.`);
  }

  writeSearchIndex(html);
  writeForAgents(files, parts);
  console.log(`The site is in ${html}. To read it, run: dotnet docfx serve artifacts/site/html`);
}

try {
  build(parseArgs({ options: { 'repository': { type: 'string' }, 'no-build': { type: 'boolean' } } }).values);
} catch (error) {
  console.error(error.message);
  process.exitCode = 1;
}
