import assert from "node:assert/strict";
import { inBrowser } from "./browser.js";

await inBrowser(async ({ page, panel, open, headline, step, screenshot }) => {
  await headline("All 3 hosts are up. 1 VM is running.");
  await open("Hosts");
  await page.getByRole("figure", { name: "Storage s1" }).getByText("No gap reported").waitFor();
  await open("Overview");
  await step("ask too early");
  await panel("Latest events").getByText("host-alive").waitFor();
  await step("power loss");
  await headline(/^h1 failed .* ago and is fenced\. 1 VM moved\.$/);
  assert.equal(await page.getByText("host-suspected").count(), 0);
  await screenshot("failover");

  await open("Hosts");
  await page.getByRole("figure", { name: "Storage s1" }).getByText("h1 is not seen by h2, h3").waitFor();
  for (const action of ["Drain", "Resume"]) {
    await page.getByRole("button", { name: `${action} h3` }).click();
    await page.getByLabel("Your name").fill("test");
    await page.getByLabel("Reason").fill("maintenance");
    await page.keyboard.press("Enter");
    await page
      .getByRole("dialog")
      .getByText(action === "Drain" ? "h3 is drained" : "h3 takes VMs again")
      .waitFor();
    await page.keyboard.press("Escape");
  }

  await open("Incidents");
  await panel("Incidents").getByText("1 VM was running again after").waitFor();
  assert.match(await page.locator(".outages tbody").innerText(), /^[\d.]+ s\s+v1$/);
  // Either peer may be the first to suspect h1.
  await page
    .getByText(/h[23] about h1: last heartbeat on a storage/)
    .first()
    .waitFor();
  await screenshot("incident");
  assert.match(
    (await page.locator(".timeline .badge").allInnerTexts()).join(),
    /^incident.*failed.*fenced.*permit.*new host/,
  );
  await page.locator(".timeline a").first().click();
  await panel("What happened").getByText("was refused").waitFor();
  await page.getByText("All events, with their evidence").click();
  await page.getByText("What would change the answer").first().waitFor();
});
