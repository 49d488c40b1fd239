/** VMs that would not come back are named before a failure. */
import assert from "node:assert/strict";
import { inBrowser } from "./browser.js";

await inBrowser(async ({ page, panel, open, screenshot, step }) => {
  await panel("Verdict").getByText("would not recover from another host failure").waitFor();
  const row = panel("1 VM at risk").getByRole("row").filter({ hasText: process.env.MARKUP });
  assert.match(await row.innerText(), /\/local\/db\.img, is local to h1/);
  await page.getByText("Older agents describe 1 VM").waitFor();
  await screenshot("risks");

  await open("VMs");
  await page.getByLabel("Search VMs").fill("at-risk");
  await page.getByText("1 VM, page 1 of 1").waitFor();
  await page.getByText("at risk", { exact: true }).waitFor();
  await screenshot("risks-vms");

  await open("Overview");
  await step("accept");
  await page.getByText("Risk accepted for 1 VM").waitFor();
  await panel("Verdict").getByText("The cell survives").waitFor();
  assert.equal(await panel("1 VM at risk").count(), 0);
});
