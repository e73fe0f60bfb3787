// Writes a picture of every screen, light and dark, wide and narrow, and checks each as the tests do: npm run pictures -- FOLDER

import { join } from 'node:path';
import { flawsOf, screens } from './screens.js';
import { close } from './world.js';

const [folder = '../artifacts/console'] = process.argv.slice(2);
for (const [width, height] of [[1280, 720], [390, 844]]) {
  for (const colorScheme of ['light', 'dark']) {
    for await (const [name, page] of screens({ viewport: { width, height }, colorScheme })) {
      const fullPage = await page.getByRole('dialog').count() === 0;
      await page.screenshot({ path: join(folder, `${name}-${width}-${colorScheme}.png`), fullPage });
      for (const flaw of [...await flawsOf(page), ...page.faults.splice(0)]) {
        console.error(`${name}, ${width}, ${colorScheme}: ${flaw}`);
        process.exitCode = 1;
      }
    }
  }
}

await close();
