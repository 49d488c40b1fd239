import assert from "node:assert/strict";
import { inBrowser } from "./browser.js";

await inBrowser(async ({ page, panel, open, step, screenshot, onPhone }) => {
  await panel("Verdict")
    .getByText(/shadow mode/i)
    .first()
    .waitFor();
  await screenshot("shadow-overview");
  const metrics = await page.request.get(`${page.url()}metrics`);
  assert.match(await metrics.text(), /quorumfence_failures_survived\S* 0/);
  await step("power loss");
  await open("Hosts");
  await panel("Hosts").getByText("suspected", { exact: true }).waitFor();
  assert.equal(await page.getByRole("button", { name: "Confirm dead" }).count(), 0);
  await open("Shadow");
  await page
    .getByRole("row", { name: /h1.*shadow/ })
    .first()
    .waitFor();
  await page.getByText("No report from h1").first().waitFor();
  await screenshot("shadow");
  await onPhone("shadow");
});
