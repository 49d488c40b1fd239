/** An operator's page for 56 hosts with 90 VMs each. Its size, and so its speed, must not depend on the number of VMs. */
import assert from "node:assert/strict";
import { inBrowser } from "./browser.js";

await inBrowser(async ({ page, panel, open, headline, screenshot, onPhone }) => {
  const assertSmall = async () => assert.ok((await page.locator("*").count()) < 2_500);
  await headline(/5,?040 VMs are running/);
  await open("If kvm17 fails");
  await panel("If kvm17 fails").getByRole("link", { name: "db-1700" }).waitFor();
  await page.locator(".arriving").nth(89).waitFor({ state: "attached" });
  await assertSmall();
  await screenshot("many-vms");
  await onPhone("many-vms");

  await open("VMs");
  await page.getByText("5,040 VMs, page 1 of 101").waitFor();
  await assertSmall();
  await page.getByRole("searchbox").pressSequentially("KVM42 mail-42");
  await page.getByText("13 VMs, page 1 of 1").waitFor();
  await page.getByRole("button", { name: "Shut down mail-4204" }).waitFor();
});
