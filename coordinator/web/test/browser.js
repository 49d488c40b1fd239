/** The browser's side of BrowserScript.java. */
import assert from "node:assert/strict";
import { createInterface } from "node:readline";
import { chromium } from "playwright-core";

const FLAGS = [
  "--disable-gpu",
  "--disable-quic",
  "--no-first-run",
  "--disable-background-networking",
  "--disable-component-update",
  "--disable-sync",
];

function toolsFor(page, replies) {
  const tools = {
    page,
    panel: (name) => page.getByRole("region", { name, exact: true }),
    open: (name) => page.getByRole("link", { name, exact: true }).first().press("Enter"),
    headline: (name) => page.getByRole("heading", { name, level: 1, exact: true }).waitFor(),
    screenshot: (name) => page.screenshot({ path: `target/screenshots/${name}.png`, fullPage: true }),
    async signIn(token) {
      await page.getByLabel("Token").fill(token);
      await page.keyboard.press("Enter");
    },
    /** The row of a VM or host in a panel's table. */
    row: (title, name) =>
      tools
        .panel(title)
        .getByRole("row")
        .filter({ has: page.getByRole("rowheader").getByRole("link", { name, exact: true }) }),
    /** Fails if anything but a visibility matrix needs sideways scrolling at 390 pixels, or the header is tall. */
    async onPhone(name) {
      const before = page.viewportSize();
      await page.setViewportSize({ width: 390, height: 844 });
      await page.waitForFunction(
        `[...document.querySelectorAll("html, .scroll, dialog")].every((box) => box.scrollWidth <= box.clientWidth)`,
      );
      await tools.screenshot(`phone-${name}`);
      assert.ok(await page.evaluate(`document.querySelector("header").offsetHeight <= 80`), "the header has two rows");
      await page.setViewportSize(before);
    },
    /** Opens the button's dialog, fills it in, sends it, and closes it once it shows the outcome. */
    async act(name, outcome, fill = () => {}, look = () => {}) {
      const dialog = page.getByRole("dialog");
      await page.getByRole("button", { name, exact: true }).click();
      await fill();
      await dialog.getByRole("button").last().click();
      await dialog.getByRole("alert").getByText(outcome).waitFor();
      await look();
      await dialog.getByRole("button", { name: "Close" }).click();
      await page.locator("dialog").waitFor({ state: "detached" });
    },
    async step(name) {
      console.log(`step: ${name}`);
      assert.equal((await replies.next()).value, "done");
    },
  };
  return tools;
}

/** Also fails on a script error, a breach of the content security policy, or a request to another origin. */
export async function inBrowser(test, url = process.env.QF_COORDINATOR) {
  const input = createInterface({ input: process.stdin });
  const replies = input[Symbol.asyncIterator]();
  const browser = await chromium.launch({ executablePath: process.env.QF_CHROMIUM, args: FLAGS });
  // The test's own certificate authority is unknown to the browser.
  const page = await browser.newPage({ viewport: { width: 1360, height: 860 }, ignoreHTTPSErrors: true });
  page.setDefaultTimeout(60_000);
  const faults = [];
  page.on("pageerror", (error) => faults.push(error.stack));
  page.on("console", (line) => line.text().includes("Content Security Policy") && faults.push(line.text()));
  page.on("request", (request) => request.url().startsWith(url) || faults.push(request.url()));
  const tools = toolsFor(page, replies);
  try {
    await page.goto(url);
    await test(tools);
    assert.deepEqual(faults, []);
  } catch (error) {
    console.log(faults);
    await tools.screenshot("failure");
    throw error;
  } finally {
    input.close();
    await browser.close();
  }
}
