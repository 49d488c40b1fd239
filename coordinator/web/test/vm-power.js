/** Starts and stops real VMs. Each step checks in libvirt what the page has said. */
import assert from "node:assert/strict";
import { inBrowser } from "./browser.js";

async function starts({ page, open, row, screenshot, onPhone, act, step }) {
  const dialog = page.getByRole("dialog");
  await open("VMs");
  await row("VMs", "shop").getByText("stopped", { exact: true }).waitFor();
  await row("VMs", "twin").getByText("definitions differ", { exact: true }).waitFor();
  await row("VMs", "scratch").getByText("transient", { exact: true }).waitFor();
  await screenshot("stopped-vms");
  await onPhone("stopped-vms");
  await act("Migrate shop", "Its definition has moved to h3", () => dialog.getByLabel("Host").selectOption("h3"));
  await row("VMs", "shop").getByRole("link", { name: "h3" }).waitFor();
  await act("Start shop", "It has started on h2.", () => dialog.getByLabel("Host").selectOption("h2"));
  await act("Start twin", "It has started on h1.", async () => {
    await dialog.getByLabel("Use the definition from").selectOption("h2");
    await dialog.getByLabel("Host").selectOption("h1");
    await screenshot("choose-definition");
  });
  await open("Overview");
  await page.getByTitle(/^twin: 48 MiB, uses \d+ MiB/).waitFor({ state: "attached" });
  await screenshot("measured-load");
  await step("both run");
}

async function stops({ page, panel, open, row, screenshot, onPhone, act, step }) {
  const dialog = page.getByRole("dialog");
  await open("VMs");
  await act("Shut down shop", "It has stopped.", () => dialog.getByText("stays off until somebody starts").waitFor());
  await row("VMs", "shop").getByText("stopped", { exact: true }).waitFor();
  await open("twin");
  await panel("VM twin").waitFor();
  await act("Force stop twin", "It has stopped.");
  await panel("VM twin").getByRole("button", { name: "Start twin" }).waitFor();
  await screenshot("stopped-vm");

  await open("VMs");
  await open("scratch");
  await act("Force stop scratch", "It has stopped.", async () => {
    await dialog.getByText("ceases to exist when it stops").waitFor();
    assert.equal(await dialog.getByText("stays off").count(), 0);
    assert.equal(await dialog.locator("form:invalid").count(), 1);
    await dialog.getByLabel("Remove this VM").check();
    await onPhone("stop-transient");
  });
  await panel("VM scratch").getByText("The cell knows no definition of it.").waitFor();
  assert.equal(await panel("VM scratch").getByRole("button").count(), 0);
  await step("all are off");
}

await inBrowser(async (tools) => {
  await tools.signIn(process.env.OPERATE_TOKEN);
  await starts(tools);
  await stops(tools);
});
