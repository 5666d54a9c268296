// Takes screenshots of a page at three widths in both themes, and puts them side by side.

import type { Page } from "playwright-core";
import { resize, THEMES } from "./browser.ts";

const WIDTHS = [390, 900, 1440];
const GAP = 16;

/** Writes the sheet to `NAME.png`, and each screenshot to `NAME-WIDTH-THEME.png`. */
export async function contactSheet(page: Page, name: string): Promise<void> {
  const images: string[] = [];
  for (const colorScheme of THEMES) {
    await page.emulateMedia({ colorScheme });
    for (const width of WIDTHS) {
      await resize(page, width);
      const png = await page.screenshot({ path: `${name}-${width}-${colorScheme}.png` });
      images.push(`<img src="data:image/png;base64,${png.toString("base64")}">`);
    }
  }
  await page.emulateMedia({ colorScheme: "light" });
  const width = WIDTHS.reduce((sum, each) => sum + each + GAP, GAP);
  const sheet = await page
    .context()
    .browser()!
    .newPage({ viewport: { width, height: 100 } });
  const style = `display: flex; flex-wrap: wrap; gap: ${GAP}px; margin: ${GAP}px; background: gray`;
  await sheet.setContent(`<body style="${style}">${images.join("")}</body>`);
  await sheet.screenshot({ path: `${name}.png`, fullPage: true });
  await sheet.close();
}
