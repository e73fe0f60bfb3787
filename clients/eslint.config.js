import js from '@eslint/js';
import stylistic from '@stylistic/eslint-plugin';
import globals from 'globals';

const html = 'Users\' text is never read as HTML.';

export default [
  js.configs.recommended,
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
    files: ['console/*.js', 'console/pages/*.js'],
    rules: {
      'no-console': 'error',
      'no-restricted-globals': ['error', { name: 'parseFloat', message: 'Amounts are BigInts.' }],
      'no-restricted-properties': [
        'error', ...['innerHTML', 'outerHTML', 'insertAdjacentHTML', 'setHTMLUnsafe'].map(property => ({ property, message: html })),
      ],
    },
  },
  { files: ['console/tests/*.js', '**/*.test.js'], languageOptions: { globals: globals.node } },
];
