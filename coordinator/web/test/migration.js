/** A migration shows its progress, then its throttle, and after its abort the way on. */
import assert from "node:assert/strict";
import { inBrowser } from "./browser.js";

await inBrowser(async ({ panel, screenshot, onPhone, step }) => {
  await panel("Migrations").getByText("about 6 s").waitFor();
  assert.match(await panel("Migrations").innerText(), /h1 → h2\s+40 % of 1\.0 GiB\s+100\.0 MiB\/s\s+0 %/);

  await step("throttle");
  await panel("Migrations").getByText("not converging: the guest changes 150.0 MiB/s").waitFor();
  await panel("Affected VMs").getByText("less than half of its CPU time").waitFor();
  await screenshot("migration");
  await onPhone("migration");

  await step("abort");
  await panel("Affected VMs").getByText("was aborted by the agent").waitFor();
  assert.equal(await panel("Migrations").count(), 0);
  await screenshot("migration-aborted");
  await panel("Affected VMs")
    .getByRole("button", { name: /^Retry/ })
    .click();
  await panel("Affected VMs").getByText("The request is accepted.").waitFor();
});
