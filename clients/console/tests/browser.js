// Starts Chromium for the tests.

import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { chromium } from 'playwright-core';

const onPath = program => process.env.PATH.split(delimiter).map(folder => join(folder, program)).find(existsSync);

// The headless shell is the same engine without the browser's windows, and needs about half the CPU time.
const executablePath = process.env.CHROMIUM ?? onPath('chromium-headless-shell') ?? onPath('chromium')
  ?? assert.fail('These tests need Chromium: on the PATH as chromium-headless-shell or chromium, or named by the variable CHROMIUM.');

// ledger.internal is this machine under a name that is not localhost. No other name leads anywhere.
const args = ['--host-resolver-rules=MAP ledger.internal 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1', '--no-proxy-server'];

// Chromium would spend over a second on the address bar of each window. This option replaces Playwright's, hence the last line.
args.push('--disable-gpu', `--disable-features=${[
  'WebUIOmniboxPopup', 'WebUIOmniboxAimPopup', 'InitialWebUI', 'PreloadTopChromeWebUI', 'SpareRendererForSitePerProcess', 'RenderDocument',
  'AvoidUnnecessaryBeforeUnloadCheckSync', 'HttpsUpgrades', 'HttpsFirstBalancedModeAutoEnable', 'PaintHolding', 'OptimizationHints',
]}`);

export const launch = () => chromium.launch({ executablePath, args });
