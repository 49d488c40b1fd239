import assert from "node:assert/strict";
import { inBrowser } from "./browser.js";

const { READ_TOKEN, OPERATE_TOKEN, MARKUP } = process.env;

await inBrowser(async ({ page, panel, open, step, screenshot, onPhone }) => {
  async function signIn(token) {
    await page.locator("input:focus").waitFor();
    await page.keyboard.insertText(token);
    await page.keyboard.press("Enter");
  }
  await signIn("qf_wrong");
  await page.getByText("unknown or revoked").waitFor();
  await signIn(READ_TOKEN);
  await step("power loss");
  await open("VMs");
  await open(MARKUP);
  await panel(`VM ${MARKUP}`).waitFor();
  await open("Overview");
  const alert = await panel("Alerts").getByRole("row", { name: "storage-lost" }).innerText();
  assert.ok(alert.includes(`h2: ${MARKUP}`) && alert.includes("Next: "), alert);
  await screenshot("alerts");
  await onPhone("alerts");
  await open("Hosts");
  await page.getByText("h1 is not seen by h2, h3").first().waitFor();
  assert.equal(await panel("Hosts").getByRole("button").count(), 0);
  await page.getByRole("button", { name: "Sign out" }).press("Enter");

  await signIn(OPERATE_TOKEN);
  const dialog = page.getByRole("dialog");
  await page.getByRole("button", { name: "Confirm dead h1" }).press("Enter");
  await dialog.getByLabel("Reason").fill(MARKUP);
  await page.keyboard.press("Tab");
  assert.ok(await dialog.getByRole("button", { name: "Confirm dead" }).isDisabled());
  await page.keyboard.type("h1");
  await screenshot("confirm-dead");
  await page.keyboard.press("Enter");
  await dialog.getByText(/^Done\. h1 is fenced/).waitFor();
  await page.keyboard.press("Escape");

  await page.getByRole("button", { name: "Release h2" }).press("Enter");
  await dialog.getByLabel("Reason").fill("repaired");
  await page.keyboard.press("Enter");
  await dialog.getByRole("alert").locator("p").waitFor();
  await page.keyboard.press("Escape");

  await open("History");
  await panel("Events").getByText("an operator confirmed").waitFor();
  await panel("Operator actions").getByRole("row", { name: "operate-user" }).getByText(MARKUP).waitFor();
  assert.equal(await page.locator("img").count(), 0);
  await open("Incidents");
  await step("revoke");
  await page.getByText("Not signed in").waitFor();
});
