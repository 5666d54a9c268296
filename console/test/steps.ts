// Steps that browser tests share. They use only the keyboard.

import type { Locator, Page } from "playwright-core";
import { tabTo } from "./browser.ts";

export const button = (within: Page | Locator, name: string | RegExp): Locator =>
  within.getByRole("button", { name, exact: true });
export const row = (page: Page, name: RegExp): Locator => page.getByRole("row", { name });
export const summary = (page: Page, text: RegExp) =>
  page.getByRole("region", { name: "Summary" }).filter({ hasText: text }).waitFor();

/** Reaches a control with the Tab key, and presses a key on it. */
export async function press(target: Locator, key = "Enter"): Promise<void> {
  await tabTo(target);
  await target.page().keyboard.press(key);
}

export async function type(page: Page, label: string, text: string): Promise<void> {
  await tabTo(page.getByRole("dialog").getByLabel(label, { exact: true }));
  await page.keyboard.insertText(text);
}

export async function submit(page: Page): Promise<void> {
  await page.keyboard.press("Enter");
  await page.getByRole("dialog").waitFor({ state: "detached" });
}

export async function confirm(page: Page, name: string): Promise<void> {
  await type(page, "Type the name to confirm", name);
  await submit(page);
}

export async function openFirstRow(page: Page, grid: string, name: RegExp): Promise<void> {
  await row(page, name).waitFor();
  await press(page.getByRole("grid", { name: grid, exact: true }));
}
