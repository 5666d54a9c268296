// Drives the console in the `chromium` on PATH. A page's errors, its violations of the content
// security policy and its requests to other servers all fail the test.

import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { delimiter, join } from "node:path";
import axe from "axe-core";
import type { Browser, BrowserContext, Locator, Page } from "playwright-core";
import { chromium } from "playwright-core";

const executablePath = (process.env.PATH ?? "")
  .split(delimiter)
  .map((folder) => join(folder, "chromium"))
  .find((path) => existsSync(path));

/** Options for a suite that needs the browser. */
export const needsChromium = {
  skip:
    executablePath === undefined && process.env.GOFKA_REQUIRE_CHROMIUM === undefined
      ? "no `chromium` on PATH; install it with `apt-get install chromium`"
      : false,
};

export const THEMES = ["light", "dark"] as const;
const VIEWPORT = { width: 1440, height: 900 };
const TIMEOUT_MS = 30_000;

export class ConsoleBrowser {
  readonly context: BrowserContext;
  readonly #browser: Browser;
  readonly #consoleUrl: string;
  readonly #origins: readonly string[];
  readonly #problems: string[] = [];

  /** `url` is the API's. `otherOrigins` are servers that the page may visit, as for a login. */
  static async launch(url: string, otherOrigins: readonly string[] = []): Promise<ConsoleBrowser> {
    assert.ok(executablePath !== undefined, "no `chromium` on PATH");
    const browser = await chromium.launch({ executablePath, args: ["--disable-gpu"] });
    const context = await browser.newContext({
      viewport: VIEWPORT,
      locale: "en-US",
      timezoneId: "Europe/Berlin",
      permissions: ["clipboard-read", "clipboard-write"],
    });
    return new ConsoleBrowser(browser, context, url, otherOrigins);
  }

  private constructor(
    browser: Browser,
    context: BrowserContext,
    url: string,
    others: readonly string[],
  ) {
    this.#browser = browser;
    this.context = context;
    this.#consoleUrl = `${url}/console`;
    this.#origins = [url, ...others].map((each) => new URL(each).origin);
    context.setDefaultTimeout(TIMEOUT_MS);
    context.on("weberror", (error) => this.#problems.push(error.error().stack ?? "error"));
    context.on("dialog", (dialog) => {
      this.#problems.push(`a script opened a dialog: ${dialog.message()}`);
      void dialog.dismiss();
    });
    context.on("console", (message) => {
      // The browser logs each error response, but the console expects and handles those.
      const isExpected = message.text().startsWith("Failed to load resource");
      if (message.type() === "error" && !isExpected) this.#problems.push(message.text());
    });
    context.on("request", (request) => {
      const { origin, protocol } = new URL(request.url());
      const isOwn = protocol === "data:" || this.#origins.includes(origin);
      if (!isOwn) this.#problems.push(`request to ${request.url()}`);
    });
  }

  /**
   * Opens a path of the first cluster, such as `/topics?search=a`. Reuses the page of the previous
   * call. A path can also start with a cluster's name, or be a whole URL.
   */
  async open(path: string): Promise<Page> {
    const page = this.context.pages()[0] ?? (await this.context.newPage());
    await page.goto(URL.canParse(path) ? path : this.#consoleUrl + path);
    return page;
  }

  /** Checks the page as it is now: axe in both themes, no overflow at 320 pixels, and no errors. */
  async check(page: Page): Promise<void> {
    if (await page.evaluate("typeof axe === 'undefined'")) await page.evaluate(axe.source);
    for (const colorScheme of THEMES) {
      await page.emulateMedia({ colorScheme });
      // Only colors differ between the themes.
      const only = colorScheme === "dark" ? ["color-contrast", "link-in-text-block"] : undefined;
      assert.deepEqual(await violations(page, only), [], `axe in the ${colorScheme} theme`);
    }
    await page.emulateMedia({ colorScheme: "light" });
    await resize(page, 320);
    const width = await page.evaluate<number>("document.documentElement.scrollWidth");
    await resize(page, VIEWPORT.width);
    assert.ok(width <= 320, `the page is ${width} pixels wide in a window of 320`);
    assert.deepEqual(this.#problems.splice(0), []);
  }

  async close(): Promise<void> {
    await this.#browser.close();
    assert.deepEqual(this.#problems, []);
  }
}

async function violations(
  page: Page,
  runOnly: readonly string[] | undefined,
): Promise<readonly string[]> {
  const options = {
    runOnly,
    resultTypes: ["violations"],
    rules: { "target-size": { enabled: runOnly === undefined } },
  };
  const found = await page.evaluate<axe.Result[]>(
    `axe.run(${JSON.stringify(options)}).then(({ violations }) => violations)`,
  );
  return found.flatMap(({ id, nodes }) =>
    nodes.slice(0, 3).map(({ html, failureSummary }) => `${id}: ${html} ${failureSummary ?? ""}`),
  );
}

/** Resizes the window, and waits until tables and charts have adapted. */
export async function resize(page: Page, width: number): Promise<void> {
  await page.setViewportSize({ width, height: VIEWPORT.height });
  await page.evaluate(
    "new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))",
  );
}

/** Presses Tab until `target` has the focus. Fails if the keyboard can't reach it. */
export async function tabTo(target: Locator, key: "Tab" | "Shift+Tab" = "Tab"): Promise<void> {
  const element = await target.elementHandle();
  for (let presses = 0; presses < 80; presses++) {
    if (await element!.evaluate((own) => own.matches(":focus"))) return;
    await target.page().keyboard.press(key);
  }
  assert.fail(`${key} doesn't reach ${String(target)}`);
}
