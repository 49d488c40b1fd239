import assert from "node:assert/strict";
import { inBrowser } from "./browser.js";

await inBrowser(async ({ page, panel, open, headline, step, screenshot }) => {
  await headline("Protected");
  await page.getByRole("figure", { name: "Storage s1" }).getByText("No gap reported").waitFor();
  await step("ask too early");
  await panel("Latest events").getByText("host-alive").waitFor();
  await step("power loss");
  await page.getByRole("figure", { name: "Storage s1" }).getByText("h1 is not seen by h2, h3").waitFor();
  await panel("Latest events").getByText("it was on h1").waitFor();
  await headline("Degraded");
  assert.equal(await page.getByText("host-suspected").count(), 0);
  await screenshot("failover");

  for (const action of ["Drain", "Resume"]) {
    await page.getByRole("button", { name: `${action} h3` }).click();
    await page.getByLabel("Your name").fill("test");
    await page.getByLabel("Reason").fill("maintenance");
    await page.keyboard.press("Enter");
    await page.getByText("Accepted.").waitFor();
    await page.keyboard.press("Escape");
  }

  await open("Incidents");
  await page.getByText("1 VM moved.").waitFor();
  await page.getByText("h2 about h1").first().waitFor();
  await screenshot("incident");
  assert.match(
    (await page.locator(".timeline .badge").allInnerTexts()).join(),
    /^incident.*suspected.*fenced.*allowed.*moved/,
  );
  await page.locator(".timeline a").first().click();
  await panel("Why it was refused or moved").getByText("What would change the answer").first().waitFor();
});
