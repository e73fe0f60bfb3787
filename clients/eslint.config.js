import js from '@eslint/js';
import stylistic from '@stylistic/eslint-plugin';
import globals from 'globals';
import typescript from 'typescript-eslint';

const html = 'Users\' text is never read as HTML.';

export default [
  { ignores: ['**/dist', 'console/openapi.d.ts'] },
  js.configs.recommended,
  ...typescript.configs.strict.map(config => ({ ...config, files: ['**/*.ts'] })),
  {
    plugins: { '@stylistic': stylistic },
    languageOptions: { globals: globals.browser },
    rules: {
      '@stylistic/max-len': ['error', { code: 140 }],
      '@stylistic/quotes': ['error', 'single'],
      '@stylistic/semi': 'error',
      '@stylistic/no-trailing-spaces': 'error',
      curly: 'error',
      eqeqeq: 'error',
      'max-lines-per-function': ['error', 70],
      'no-eval': 'error',
      'no-var': 'error',
      'prefer-const': ['error', { destructuring: 'all' }],
    },
  },
  {
    files: ['console/*.js', 'console/actions/*.js', 'console/cluster/*.js', 'console/pages/*.js'],
    rules: {
      'no-console': 'error',
      'no-restricted-globals': ['error', { name: 'parseFloat', message: 'Amounts are BigInts.' }],
      'no-restricted-properties': [
        'error', ...['innerHTML', 'outerHTML', 'insertAdjacentHTML', 'setHTMLUnsafe'].map(property => ({ property, message: html })),
      ],
    },
  },

  // The generator does not wrap lines.
  { files: ['typescript/src/{models,shapes}.ts'], rules: { '@stylistic/max-len': 'off' } },
  { files: ['*/tests/*.js', '**/*.test.js', 'conformance/**', 'generate/*', 'site/*.js'], languageOptions: { globals: globals.node } },
];
