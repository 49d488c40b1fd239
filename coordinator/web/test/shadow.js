import assert from "node:assert/strict";
import { inBrowser } from "./browser.js";

await inBrowser(async ({ page, panel, open, step, screenshot }) => {
  await panel("Verdict").getByText("Shadow mode on 3 hosts").waitFor();
  await screenshot("shadow-overview");
  const metrics = await page.request.get(`${page.url()}metrics`);
  assert.match(await metrics.text(), /quorumfence_failures_survived\S* 0/);
  await step("power loss");
  await open("Shadow mode");
  await page
    .getByRole("row", { name: /h1.*shadow/ })
    .first()
    .waitFor();
  await page.getByText("No report from h1").first().waitFor();
  await screenshot("shadow");
});
