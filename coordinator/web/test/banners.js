/** The first sentence and the advice of a real cell that is disabled, and of one whose storage hangs. */
import assert from "node:assert/strict";
import { inBrowser } from "./browser.js";

async function disabled({ page, panel, open, row, headline, step, screenshot, onPhone, act, advice }) {
  const dialog = page.getByRole("dialog");
  const actions = (name) => row("VMs", name).getByRole("button").allInnerTexts();
  await page.getByRole("button", { name: "Drain h1" }).waitFor();
  await step("disable");
  await headline(/disabled/);
  assert.match(await advice(), /qf cell enable/);
  assert.doesNotMatch(await panel("Verdict").innerText(), /shadow|enforce/i);
  assert.equal(await page.getByRole("button", { name: "Drain" }).count(), 0);
  await screenshot("disabled");
  await onPhone("disabled");
  await open("VMs");
  await page.getByRole("button", { name: "Start web2" }).waitFor();
  assert.deepEqual(await actions("web2"), ["Start", "Edit policy"]);
  assert.deepEqual(await actions("web1"), ["Shut down", "Force stop", "Edit policy"]);
  await act("Edit policy web1", "Saved.", () => dialog.getByRole("button", { name: "Remove h1" }).click());

  await step("power loss");
  await open("Hosts");
  await row("Hosts", "h1").getByText("suspected", { exact: true }).waitFor();
  await act("Confirm dead h1", /^Done\. h1 is fenced/, async () => {
    await dialog.getByLabel("Reason").fill("its plug is out");
    await dialog.getByLabel("Type the host's name").fill("h1");
  });
  await open("web1");
  await act("Start web1", /^It has started on h[23]/);
  await step("enable");
  await page.getByRole("button", { name: "Migrate web1" }).waitFor();
}

async function stalled({ open, headline, step, screenshot, onPhone, advice }) {
  await open("Overview");
  await headline(/^h1 /);
  await step("stall");
  await headline(/storage/i);
  assert.match(await advice(), /storage/i);
  assert.doesNotMatch(await advice(), /Boot h1/);
  await screenshot("storage-stall");
  await onPhone("storage-stall");
}

await inBrowser(async (tools) => {
  const all = { ...tools, advice: () => tools.panel("Verdict").locator("h1 + p").innerText() };
  await tools.signIn(process.env.OPERATE_TOKEN);
  await disabled(all);
  await stalled(all);
});
